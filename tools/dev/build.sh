# shellcheck shell=bash
# ./dev build: CMake presets with visible progress. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}" "${conda_prefix:?}" "${conda_stamp:?}"

# A build folder remembers the conda environment that it was made with. The files of a package keep their old times, so ninja would not
# notice that another one has taken their place.
remove_build_of_other_packages() { # FOLDER
  local wanted=""
  ! uses_conda || wanted=$(<"$conda_stamp")
  if [ -d "$1" ] && [ "$(cat "$1/environment.yml" 2>/dev/null)" != "$wanted" ]; then
    say "$1 was built with other packages, so it is built anew."
    rm -rf "$1"
  fi
  [ -z "$wanted" ] || { mkdir -p "$1" && cp "$conda_stamp" "$1/environment.yml"; }
}

# configure_preset PRESET [CMAKE ARGUMENT...]. A folder that exists is configured again only if it lacks the tests or the benchmarks, and
# no argument turns those off. Adding them changes no command of the product, so nothing is built again.
configure_preset() {
  local preset=$1 log=$log_dir/configure-$1.log part lacks=0
  local -a options=()
  shift
  remove_build_of_other_packages "build/$preset"
  if [ -f "build/$preset/build.ninja" ]; then
    for part in TESTS BENCH; do
      if [[ " $* " != *" -DWHITEWATER_$part=OFF "* ]] && grep -q "^WHITEWATER_$part:BOOL=OFF" "build/$preset/CMakeCache.txt"; then lacks=1; fi
    done
    [ "$lacks" = 1 ] || return 0
  fi
  ! uses_conda || mapfile -t options < <(conda_cmake_options "$conda_prefix")
  mkdir -p "$log_dir"
  step "Configuring the preset $preset"
  cmake --preset "$preset" "${options[@]}" "$@" >"$log" 2>&1 || {
    tail -n 25 "$log" >&2
    die "CMake failed; all of its output is in $log. To start over: rm -r build/$preset
$(advice_for_missing_packages)"
  }
}

usual_build_time() { # PRESET TARGET...
  case "$*" in
    "release product") echo "4 to 8" ;;
    "release first_tier") echo "2 to 4" ;; # after the product
    release*) echo "up to 15" ;;
    *) echo "up to 25" ;;
  esac
}

build_targets() { # PRESET TARGET...
  configure_preset "$1"
  run_ninja "$@"
}

# run_ninja PRESET TARGET...: ninja's own counter on a terminal, every tenth line of it elsewhere.
run_ninja() {
  local preset=$1
  shift
  export NINJA_STATUS='[%f/%t] '
  local started
  started=$(now_ms)
  step "Building $preset: ${*:-everything} (the first time $(usual_build_time "$preset" "$@") minutes on two cores)"
  if [ -t 1 ]; then
    cmake --build "build/$preset" ${1:+--target "$@"} || build_failed "$preset"
  else
    mkdir -p "$log_dir"
    cmake --build "build/$preset" ${1:+--target "$@"} 2>&1 | tee "$log_dir/build-$preset.log" | every_tenth_step ||
      build_failed "$preset"
  fi
  say "built in $(seconds_since "$started") s"
}

build_failed() {
  die "the build failed. The first error above is the one to read; if it names a missing header, run ./dev install.
  Killed without an error: too little memory; build with fewer jobs: ninja -C build/$1 -j1"
}

# build_product TARGET...: in build/release, with the packages of a cluster alone. Silent when there is nothing to do.
build_product() {
  configure_preset release -DWHITEWATER_TESTS=OFF -DWHITEWATER_BENCH=OFF
  [[ $(ninja -C build/release -n "$@" 2>/dev/null) == *'no work to do'* ]] || run_ninja release "$@"
}

build_first_tier() {
  configure_preset release -DWHITEWATER_BENCH=OFF
  run_ninja release first_tier
}

build_preset() {
  local preset=${1:-release}
  [ $# -eq 0 ] || shift
  install_packages
  cmake --list-presets 2>/dev/null | grep -q "\"$preset\"" || die "no preset \"$preset\"; cmake --list-presets shows them"
  build_targets "$preset" "$@"
}
