# shellcheck shell=bash
# ./dev newest-test: builds as a distribution would, by plain CMake with the newest libraries that conda-forge has. Then it runs the unit
# tests and the scenarios of the first tier. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

# newest_environment PACKAGE...: environment.yml without its fixed versions, and with these packages.
newest_environment() {
  wanted_environment | sed -E '/^ *- (clang|lld|lib[a-z]*-devel)/d; s/^( *- sysroot[^=]*)=/\1>=/; s/^( *- [a-z0-9-]+)=.*/\1/'
  printf '  - %s\n' benchmark "$@"
}

run_newest_test() { # clang|gcc [PACKAGE...]
  local compiler=${1:-} prefix=$PWD/.deps/newest-${1:-} build=build/newest-${1:-}
  local -a options packages
  case "$compiler" in
    clang) export CC=clang CXX=clang++ && packages=(clang clangxx lld) ;;
    gcc) export CC=gcc CXX=g++ && packages=(gcc gxx) ;;
    *) die "usage: ./dev newest-test clang|gcc [PACKAGE...]. A package such as gxx=14 names another version than the newest" ;;
  esac
  create_environment "$prefix" "$(newest_environment "${packages[@]}" "${@:2}")"
  export PATH=$prefix/bin:$PATH
  step "The versions"
  find "$prefix/conda-meta" -name '*.json' -printf '  %f\n' | sed 's/-[^-]*$//' |
    grep -E "^  (clangxx|gxx|rocksdb|libprotobuf|libabseil|libboost-headers|fmt|openssl|cmake)-[0-9]" | sort
  step "Building in $build (8 to 25 minutes on two cores)"
  mapfile -t options < <(conda_cmake_options "$prefix")
  rm -rf "$build"
  cmake -S . -B "$build" -G Ninja -DCMAKE_UNITY_BUILD=ON -DCMAKE_UNITY_BUILD_BATCH_SIZE=20 "${options[@]}" || die "CMake failed"
  cmake --build "$build" -- -k 0 | every_tenth_step || die "the build failed"
  ctest --test-dir "$build" --parallel "$((2 * $(nproc)))" --output-on-failure --label-exclude second_tier || die "a unit test failed"
  python3 test/integration/run.py --build-dir "$build" --jobs "$(scenario_jobs)" -m first_tier || die "a scenario failed"
  rm -rf "$build" "$prefix"
}
