# shellcheck shell=bash
# ./dev release-test: what every version must pass. tools/nightly/release.py has the parts. Sourced by ./dev.

run_release_test() {
  case " $* " in
    *" --help "* | *" -h "* | *" --list "*) exec python3 -B -m tools.nightly.release "$@" ;;
  esac
  python3 -B -m tools.nightly.release --list "$@" >/dev/null # refuses a wrong argument before anything is installed
  # Here, because parts that run side by side would both install what is missing.
  install_packages
  install_go
  exec python3 -B -m tools.nightly.release "$@"
}
