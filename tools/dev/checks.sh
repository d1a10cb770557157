# shellcheck shell=bash
# ./dev test: every check and every test, each timed, with a summary at the end. A failed step does not hide the later ones.
# Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

failed_steps=()
step_times=()
beside=""
# ./dev install gives Debian's Python its modules. It is also a fifth faster than one that a version manager has compiled.
python=python3
[ -z "$(debian_version)" ] || python=/usr/bin/python3

run_step() { # NAME COMMAND...
  local name=$1 started
  shift
  [ -z "$only_step" ] || [ "$only_step" = "$name" ] || return 0
  step "$name"
  started=$(now_ms)
  if "$@"; then
    step_times+=("$name $(seconds_since "$started") s")
  else
    step_times+=("$name $(seconds_since "$started") s FAILED")
    failed_steps+=("$name")
  fi
}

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

# With the commands of the preset dev, which compiles each file for itself.
check_with_commands() {
  (configure_preset dev) && cmake --build build/dev --target generated_sources >/dev/null && python3 "$1" --build-dir build/dev --new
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

unit_tests() {
  ctest --test-dir build/release -j"$((2 * $(nproc)))" --output-on-failure --timeout 300 &&
    test/integration/skips.py build/release/Testing/Temporary/LastTest.log
}

# A scenario needs about a fifth of a core. Each takes one of 29 ranges of addresses, and some take a second.
scenario_jobs() { echo $(($(nproc) < 3 ? 4 * $(nproc) : 12)); }

# etcd's programs are built first, so that no scenario's members wait for the compiler.
integration_tests() { tools/fetch_compat .deps/compat && "$python" test/integration/run.py "$@"; }

# These may get no CPU for many minutes. A test that measures time, or has a short time limit, does not belong here.
patient_checks() {
  run_step shellcheck check_scripts
  run_step python check_python
  run_step layers check_layering
  run_step format check_formatting
  run_step seccomp tools/seccomp/generate --check
  run_step headers check_with_commands tools/check_headers
  [ "$quick" = 1 ] || run_step tidy check_with_commands tools/check_tidy
  run_step package check_packages
  run_step chart check_chart
  run_step workflows check_workflows
  run_step go tools/check_go # by now the scenarios have compiled what it needs
}

# All that does not depend on time runs at the lowest priority, on the CPU that the scenarios leave. The build comes last,
# because it can use every core when they have ended. If it fails here, it fails again in its own step.
beside_scenarios() {
  patient_checks
  [ "$quick" = 1 ] || (CMAKE_BUILD_PARALLEL_LEVEL=$(nproc) build_targets fuzz fuzz) || true
}

# shellcheck disable=SC2030,SC2031 # what the steps in the background were is read from the file
start_beside() { # COMMAND, a function that runs steps
  mkdir -p "$log_dir"
  : >"$log_dir/beside.times"
  say "beside the next steps, with its output in $log_dir/beside.log: $1"
  set -m # a process group of its own, to end all of it
  (
    renice -n 19 -p "$BASHPID" >/dev/null
    failed_steps=() step_times=()
    "$1"
    printf '%s\n' "${step_times[@]}" >"$log_dir/beside.times"
  ) >"$log_dir/beside.log" 2>&1 &
  beside=$!
  set +m
  trap 'kill -- "-$beside" 2>/dev/null || true' EXIT
}

# shellcheck disable=SC2031
await_beside() {
  local line
  step "what ran beside the tests"
  wait "$beside" || true
  trap - EXIT
  cat "$log_dir/beside.log"
  [ -s "$log_dir/beside.times" ] || failed_steps+=("patient_checks")
  while IFS= read -r line; do
    step_times+=("$line")
    [[ $line != *FAILED ]] || failed_steps+=("${line%% *}")
  done <"$log_dir/beside.times"
}

run_tests() {
  local quick=0 only_step="" started
  while [ $# -gt 0 ]; do
    case "$1" in
      --quick) quick=1 ;;
      --only)
        [ $# -ge 2 ] || die "test: --only needs the name of a step"
        only_step=$2
        shift
        ;;
      *) die "test: unknown argument \"$1\" (--quick, --only STEP)" ;;
    esac
    shift
  done
  started=$(now_ms)
  install_packages
  case "$only_step" in
    "" | integration)
      install_go
      build_targets release
      ;;
    unit) build_targets release ;;
    package) build_product product ;;
    go | workflows | tools | chart | seccomp) install_go ;;
    shellcheck | python | layers | format | kind | headers | tidy | fuzz) ;;
    *) die "test: no step \"$only_step\"; ./dev help lists them" ;;
  esac
  [ -n "$only_step" ] || start_beside beside_scenarios
  run_step kind check_kind
  run_step tools python_tests -m unittest discover -s test/tools
  run_step unit unit_tests
  [ -z "$only_step" ] || patient_checks
  run_step integration integration_tests --build-dir build/release --jobs "$(scenario_jobs)"
  [ -n "$only_step" ] || await_beside
  [ "$quick" = 1 ] || run_step fuzz run_fuzz
  say ""
  printf '  %s\n' "${step_times[@]}"
  if [ ${#failed_steps[@]} -gt 0 ]; then
    die "FAILED after $(seconds_since "$started") s: ${failed_steps[*]}. One step alone: ./dev test --only ${failed_steps[0]}"
  fi
  say "OK: every step passed in $(seconds_since "$started") s"
}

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
