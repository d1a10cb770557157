# shellcheck shell=bash
# Runs the steps of ./dev test and ./dev check, each timed, some of them in the background. A failed step does not hide the later ones.
# Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

failed_steps=()
step_times=()
beside=""
only_step=""

# The usual time of the steps that take more than some seconds, on two cores.
usual_step_time() {
  case "$1" in
    unit-1 | integration-1 | fuzz) echo "1 to 2 minutes" ;;
    unit-2) echo "2 to 4 minutes" ;;
    integration-2) echo "10 to 18 minutes" ;;
    tools) echo "half a minute" ;;
    tidy | headers) echo "up to 15 minutes, by how many files have changed" ;;
    package | chart) echo "1 to 4 minutes" ;;
  esac
}

run_step() { # NAME COMMAND...
  local name=$1 started usual
  shift
  [ -z "$only_step" ] || [ "$only_step" = "$name" ] || [ "$only_step" = "${name%-[12]}" ] || return 0
  usual=$(usual_step_time "$name")
  step "$name${usual:+ ($usual)}"
  started=$(now_ms)
  if "$@"; then
    step_times+=("$name $(seconds_since "$started") s")
  else
    step_times+=("$name $(seconds_since "$started") s FAILED")
    failed_steps+=("$name")
  fi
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

# summarize_steps COMMAND START: ends the script if a step has failed.
summarize_steps() {
  say ""
  printf '  %s\n' "${step_times[@]}"
  [ ${#failed_steps[@]} -eq 0 ] ||
    die "FAILED after $(seconds_since "$2") s: ${failed_steps[*]}. One step alone: ./dev $1 --only ${failed_steps[0]}"
  say "OK: every step passed in $(seconds_since "$2") s"
}
