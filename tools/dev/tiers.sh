# shellcheck shell=bash
# ./dev test and ./dev check: which steps belong to which tier. The first tier is what a contributor waits for. The second has
# everything else that CI runs. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

first_tier_steps() {
  run_step layers check_layering
  run_step format check_formatting
  run_step unit-1 unit_tests --label-exclude second_tier
  run_step integration-1 test/integration/run.py --jobs "$(scenario_jobs)" -m first_tier
}

# These may get no CPU for many minutes. A test that measures time, or has a short time limit, does not belong here.
patient_checks() {
  run_step shellcheck check_scripts
  run_step python check_python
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

second_tier_steps() {
  [ -n "$only_step" ] || start_beside beside_scenarios
  run_step kind check_kind
  run_step tools python_tests -m unittest discover -s test/tools
  run_step unit-2 unit_tests --label-regex second_tier
  [ -z "$only_step" ] || patient_checks
  run_step integration-2 integration_tests --jobs "$(scenario_jobs)" -m "not first_tier"
  [ -n "$only_step" ] || await_beside
  [ "$quick" = 1 ] || run_step fuzz run_fuzz
}

# prepare test|check|STEP: installs and builds what that needs.
prepare() {
  case "$1" in
    test | unit-1 | integration-1 | layers | format) install_packages --test ;;
    check | unit | unit-2 | integration | integration-2 | package | go | workflows | tools | chart | seccomp | shellcheck | python | kind | headers | tidy | fuzz)
      install_packages
      [ "$(package_source all)" = debian ] ||
        warn "the second tier needs further programs, which ./dev installs only on Debian 12 and 13. ./dev install --print lists them"
      ;;
    *) die "no step \"$1\"; ./dev help all lists them" ;;
  esac
  case "$1" in check | integration | integration-2 | go | workflows | tools | chart | seccomp) install_go ;; esac
  case "$1" in
    test | unit-1 | integration-1) build_first_tier ;;
    check | unit | unit-2 | integration | integration-2) build_targets release ;;
    package) build_product product ;;
  esac
}

say_what_was_left_out() { # test|check
  local all first
  if [ "$1" = check ]; then
    say "Left out: the first tier (./dev test), and the checks outside CI (./dev nightly --list)."
    return
  fi
  all=$(test/integration/run.py --list | wc -l)
  first=$(grep -c '^[a-z]' test/integration/first_tier.txt)
  say "Left out: what is marked as skipped above, $((all - first)) of $all scenarios, more seeds, the unit tests that need root or further servers,"
  say "the linters, the packages, the chart and fuzzing. ./dev check runs these. ./dev nightly --list shows the checks outside CI."
}

run_tier() { # test|check ARGUMENT...
  local tier=$1 quick=0 started
  shift
  while [ $# -gt 0 ]; do
    case "$1" in
      --quick) quick=1 ;;
      --only)
        [ -n "${2:-}" ] || die "$tier: --only needs the name of a step"
        [[ $2 != test && $2 != check ]] || die "no step \"$2\"; ./dev help all lists them"
        only_step=$2
        shift
        ;;
      *) die "$tier: unknown argument \"$1\" (--quick, --only STEP)" ;;
    esac
    shift
  done
  started=$(now_ms)
  prepare "${only_step:-$tier}"
  if [ -n "$only_step" ] || [ "$tier" = test ]; then first_tier_steps; fi
  if [ -n "$only_step" ] || [ "$tier" = check ]; then second_tier_steps; fi
  summarize_steps "$tier" "$started"
  [ -n "$only_step" ] || say_what_was_left_out "$tier"
}
