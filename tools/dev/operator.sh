# shellcheck shell=bash
# ./dev operator-test: builds what the random operator needs, and runs test/integration/run_operator.py. Sourced by ./dev.

run_operator_test() {
  local from="" has_earlier=0 builds=1 commit
  local -a options=()
  while [ $# -gt 0 ]; do
    case "$1" in
      -h | --help) exec python3 -B test/integration/run_operator.py --help ;;
      --from)
        from=${2:-}
        [ -n "$from" ] || die "operator-test: --from needs a value"
        shift 2
        continue
        ;;
      --binary | --binary=*) builds=0 ;;
      --earlier | --earlier=*) has_earlier=1 ;;
    esac
    options+=("$1")
    shift
  done
  if [ -n "$from" ]; then
    [ "$has_earlier" = 0 ] || die "operator-test: give --from or --earlier, not both"
    commit=$(earlier_commit operator-test "$from")
    run_upgrade_test --from "$commit" --build-only
    options+=(--earlier ".deps/earlier/whitewater-$commit")
  fi
  if [ "$builds" = 1 ]; then
    install_packages
    build_targets release whitewater whitewater-epoll
  fi
  exec python3 -B test/integration/run_operator.py "${options[@]}"
}
