# shellcheck shell=bash
# ./dev upgrade-test: members of an earlier commit and of this one in one cluster. No part of CI, because it needs a second
# build. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

upgrade_from_default=cf8a4a8
last_unrecorded_version=8f6e1e2d # 1.4.0, the last version of which test/nightly.txt has no row `release`

# The newest commit of another version than this one at which the row `release` has passed, by the history of its record.
last_version_commit() {
  local commit version
  for commit in $(git log --patch --no-color --format= -- test/nightly.txt | sed -nE 's/^\+release +([0-9a-f]+) .*/\1/p'); do
    version=$(git show "$commit:CMakeLists.txt" 2>/dev/null | version_in) || continue # a rebase has replaced that commit
    if [ "$version" != "$(product_version)" ]; then
      echo "$commit"
      return
    fi
  done
  echo "$last_unrecorded_version"
}

# build_earlier COMMIT FILE, with the commit's own CMake files. Only the executable for epoll, which runs on every machine, and without
# optimisation, which takes most of a build's time. A build that was interrupted goes on.
build_earlier() {
  local commit=$1 file=$2 source=$2.source log=$log_dir/configure-earlier.log
  step "Building $(git log -1 --format='%h (%s)' "$commit"): some minutes, once"
  mkdir -p "$source" "$log_dir"
  git archive "$commit" | tar -x -C "$source"
  cmake -S "$source" --preset release -DWHITEWATER_REACTORS=epoll -DWHITEWATER_TESTS=OFF -DWHITEWATER_BENCH=OFF -DWHITEWATER_WERROR=OFF \
    -DCMAKE_BUILD_TYPE=Plain "-DCMAKE_CXX_FLAGS_PLAIN=-O0 -DNDEBUG" "-DWHITEWATER_BOOST_INCLUDE_DIR=$PWD/.deps/boost/usr/include" >"$log" 2>&1 ||
    die "upgrade-test: CMake failed on $commit; its output is in $log. Choose another commit, or name an executable with --binary"
  NINJA_STATUS='[%f/%t] ' cmake --build "$source/build/release" --target whitewater-epoll | every_tenth_step ||
    die "upgrade-test: $commit does not build. Choose another commit, or name an executable with --binary"
  mv "$source/build/release/bin/whitewater-epoll" "$file"
  rm -rf "$source"
}

# earlier_commit COMMAND COMMIT|last prints the full hash.
earlier_commit() {
  local from=$2
  [ "$from" != last ] || from=$(last_version_commit)
  git rev-parse --quiet --verify --end-of-options "$from^{commit}" ||
    die "$1: this clone has no commit \"$from\". A shallow clone needs: git fetch --unshallow"
}

run_upgrade_test() {
  local from="" binary="" build_dir="" jobs=1 build_only=0 commit
  while [ $# -gt 0 ]; do
    case "$1" in
      --from) from=${2:-} ;;
      --binary) binary=${2:-} ;;
      --build-dir) build_dir=${2:-} ;;
      --jobs) jobs=${2:-} ;;
      --build-only)
        build_only=1
        shift
        continue
        ;;
      *) die "upgrade-test: unknown argument \"$1\" (--from COMMIT|last, --binary FILE, --build-dir DIR, --jobs N, --build-only)" ;;
    esac
    [ -n "${2:-}" ] || die "upgrade-test: $1 needs a value"
    shift 2
  done
  require_number "upgrade-test --jobs" "$jobs" 1 12
  if [ -n "$binary" ]; then
    [ -z "$from" ] || die "upgrade-test: give --from or --binary, not both"
    { [ -f "$binary" ] && [ -x "$binary" ]; } || die "upgrade-test: $binary is no executable; name the earlier version's whitewater"
  else
    commit=$(earlier_commit upgrade-test "${from:-$upgrade_from_default}")
    binary=.deps/earlier/whitewater-$commit
    say "The earlier version is $(git show "$commit:CMakeLists.txt" | version_in), at ${commit:0:12}."
  fi
  install_packages
  [ -x "$binary" ] || build_earlier "$commit" "$binary"
  [ "$build_only" = 0 ] || return 0
  [ -n "$build_dir" ] || build_targets release whitewater whitewater-epoll ww_linearizability
  WHITEWATER_EARLIER_BINARY=$(realpath "$binary") python3 test/integration/run.py --build-dir "${build_dir:-build/release}" --jobs "$jobs" --only upgrade.
}
