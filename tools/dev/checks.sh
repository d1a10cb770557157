# shellcheck shell=bash
# What each step of ./dev test and ./dev check does, and the longer runs of the same tests. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

# ./dev install gives Debian's Python its modules. It is also a fifth faster than one that a version manager has compiled.
python=python3
[ -z "$(debian_version)" ] || uses_conda || python=/usr/bin/python3

shell_files() {
  local file first
  while IFS= read -r -d '' file; do
    [ -f "$file" ] || continue
    first=""
    IFS= read -r first <"$file" 2>/dev/null || true
    if [[ $file == *.sh ]] || [[ $first == '#!'*sh ]]; then echo "$file"; fi
  done < <(git ls-files -z --cached --others --exclude-standard)
}

check_scripts() {
  local -a files
  mapfile -t files < <(shell_files)
  shellcheck --external-sources "${files[@]}" && say "shellcheck: ${#files[@]} files"
}

python_files() {
  local file first
  while IFS= read -r -d '' file; do
    [ -f "$file" ] || continue
    first=""
    IFS= read -r first <"$file" 2>/dev/null || true
    if [[ $file == *.py ]] || [[ $first == '#!'*python* ]]; then echo "$file"; fi
  done < <(git ls-files -z --cached --others --exclude-standard) | grep -vxF -f tools/lint_exempt.txt
}

# Tests need no types.
check_python() {
  local -a files typed
  mapfile -t files < <(python_files)
  mapfile -t typed < <(printf '%s\n' "${files[@]}" | grep -v '^test/')
  [ ${#files[@]} -eq 0 ] || flake8 --max-line-length 150 "${files[@]}" || return 1
  [ ${#typed[@]} -eq 0 ] || mypy --strict --scripts-are-modules "${typed[@]}" || return 1
  say "flake8: ${#files[@]} files, mypy: ${#typed[@]}"
}

check_layering() { python3 tools/check_layers_test.py 2>&1 | tail -n 3 && python3 tools/check_layers.py; }

check_formatting() {
  local -a files
  mapfile -t files < <(git ls-files 'src/*.hpp' 'src/*.cpp' 'test/*.hpp' 'test/*.cpp' 'bench/*.hpp' 'bench/*.cpp' 'tools/*.cpp')
  clang-format-19 --dry-run -Werror "${files[@]}" || {
    say "To fix it: clang-format-19 -i FILE"
    return 1
  }
  say "clang-format: ${#files[@]} files"
}

# Prints the newest commit at which all files are known to have passed the linters: that of the last version, or a later one at which the
# row `lint` has passed. After a change that touches most files, recording that row makes CI short again.
last_linted_commit() {
  local released linted
  released=$(last_version_commit)
  linted=$(sed -nE 's/^lint +([0-9a-f]+) .*/\1/p' test/nightly.txt)
  if git merge-base --is-ancestor "$released" "$linted" 2>/dev/null; then echo "$linted"; else echo "$released"; fi
}

# With the commands of the preset dev, which compiles each file for itself.
check_with_commands() {
  (configure_preset dev) && cmake --build build/dev --target generated_sources >/dev/null && python3 "$1" --build-dir build/dev --since "$(last_linted_commit)"
}

# python_tests ARGUMENT...: runs Python's unittest. With CI=true a skipped test fails.
python_tests() {
  mkdir -p "$log_dir"
  "$python" -B "$@" 2>&1 | tee "$log_dir/unittest.log" && test/integration/skips.py "$log_dir/unittest.log"
}

# What these decide without a cluster.
check_kind() { python_tests test/kind/test_kind.py; }

check_chart() { tools/fetch_helm .deps && python_tests test/chart/run.py; }

check_workflows() { go tool -C tools/actionlint actionlint && say "actionlint: no findings"; }

# What can be told without Docker. `./dev package --check` installs them.
check_packages() { (pack deb build/package-test && pack archive build/package-test) && python_tests test/package/test_contents.py; }

# In a shell of its own, since a build that fails ends it.
run_fuzz() { (build_targets fuzz fuzz && fuzz_tests); }

unit_tests() { # CTEST ARGUMENT...
  ctest --test-dir build/release -j"$((2 * $(nproc)))" --output-on-failure --timeout 300 --no-tests=error "$@" &&
    test/integration/skips.py build/release/Testing/Temporary/LastTest.log
}

# A scenario needs about a fifth of a core. Each takes one of 29 ranges of addresses, and some take a second.
scenario_jobs() { echo $(($(nproc) < 3 ? 4 * $(nproc) : 12)); }

# etcd's programs are built first, so that no scenario's members wait for the compiler.
integration_tests() { tools/fetch_compat .deps/compat && test/integration/run.py "$@"; }

# run_sanitized_test PRESET ARGUMENT...: the arguments are those of test/integration/run.py.
run_sanitized_test() {
  local preset=$1
  shift
  python3 test/integration/run.py --list "$@" >/dev/null # refuses a wrong argument before the long build
  install_packages
  install_go
  build_targets "$preset" whitewater whitewater-epoll etcd whitewater-load ww_linearizability ww_test_api_server
  integration_tests --build-dir "build/$preset" "$@"
}

# Beyond what `test` has time for. The seeds are drawn by the clock, so that every soak sees others; a failure prints its own.
run_soak() {
  local seeds=10000 start
  start=$(($(now_ms) % 1000000000 * 1000))
  while [ $# -gt 0 ]; do
    case "$1" in
      --seeds | --start)
        [ $# -ge 2 ] || die "soak: $1 needs a number"
        require_number "soak $1" "$2" 1 1000000000000000
        if [ "$1" = --seeds ]; then seeds=$2; else start=$2; fi
        shift
        ;;
      *) die "soak: unknown argument \"$1\" (--seeds N, --start S)" ;;
    esac
    shift
  done
  install_packages
  build_targets release ww_sim
  build/release/bin/ww_sim --start "$start" --seeds "$seeds" --jobs "$(nproc)"
}
