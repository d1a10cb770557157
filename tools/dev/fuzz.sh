# shellcheck shell=bash
# The targets of test/fuzz: the step `fuzz` of ./dev check runs each for seconds with a fixed random seed, and ./dev fuzz for minutes.
# Sourced by ./dev.

# The same inputs everywhere, fewer of them on a slow machine: what nobody has seen yet is for ./dev fuzz.
fuzz_runs=300000
fuzz_seconds_all=80 # of processor time, divided among the targets
fuzz_rss_mb=1024
fuzz_malloc_mb=32 # one allocation: a frame or a chunk at its bound is 5 MiB

# fuzz_target NAME FOLDER OPTION...: one line, and how to replay it when it fails.
fuzz_target() {
  local name=$1 folder=$2 program=build/fuzz/test/fuzz/$1 log=$2/$1.log runs
  mkdir -p "$folder/$name"
  "$program" "--write-seeds=$folder/$name" || return 1
  if "$program" "${@:3}" -max_len=4096 -timeout=60 -rss_limit_mb="$fuzz_rss_mb" \
    -malloc_limit_mb="$fuzz_malloc_mb" -print_final_stats=1 "-artifact_prefix=$folder/$name-" "$folder/$name" >"$log" 2>&1; then
    runs=$(sed -n 's/^stat::number_of_executed_units: *//p' "$log")
    say "$name: $runs inputs"
    return 0
  fi
  grep -m1 -E 'assertion failed|ERROR: |runtime error' "$log" || tail -n 5 "$log"
  say "$name: FAILED, everything is in $log"
  say "  to replay it: $program $(sed -n 's/.*Test unit written to //p' "$log" | tail -n 1)"
  return 1
}

# fuzz_each FOLDER SECONDS 'OPTION...' NAME...: as many at once as there are processors.
fuzz_each() {
  local name pid failed=0
  local -a pids=()
  for name in "${@:4}"; do
    if [ ${#pids[@]} -ge "$(nproc)" ]; then
      wait "${pids[0]}" || failed=1
      pids=("${pids[@]:1}")
    fi
    # shellcheck disable=SC2086 # several options
    fuzz_target "fuzz_$name" "$1" -max_total_time="$2" $3 &
    pids+=($!)
  done
  for pid in "${pids[@]}"; do wait "$pid" || failed=1; done
  return "$failed"
}

fuzz_names() { find test/fuzz -name '*_fuzz.cpp' | sed 's|.*/||; s|_fuzz.cpp$||' | sort; }

fuzz_tests() {
  local -a names
  mapfile -t names < <(fuzz_names)
  rm -rf build/fuzz/runs
  fuzz_each build/fuzz/runs $((fuzz_seconds_all / ${#names[@]})) "-seed=1 -runs=$fuzz_runs" "${names[@]}"
}

fuzz_command() {
  local minutes=10
  local -a names=()
  while [ $# -gt 0 ]; do
    if [ "$1" = --minutes ]; then
      require_number "fuzz --minutes" "${2:-}" 1 10000
      minutes=$2
      shift
    else
      [ -f "test/fuzz/$1_fuzz.cpp" ] || die "usage: ./dev fuzz [--minutes N] [TARGET...]. The targets: $(fuzz_names | xargs)"
      names+=("$1")
    fi
    shift
  done
  [ ${#names[@]} -gt 0 ] || mapfile -t names < <(fuzz_names)
  install_packages
  build_targets fuzz "${names[@]/#/fuzz_}"
  step "Fuzzing for $minutes min each: ${names[*]}"
  fuzz_each build/fuzz/corpus $((60 * minutes)) "" "${names[@]}"
}
