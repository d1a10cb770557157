# shellcheck shell=bash
# ./dev clients-test: one table of faults and clients, on Whitewater and on etcd 3.7. Sourced by ./dev.

run_clients_test() {
  local -a run=(python3 -B test/clients/run.py "$@")
  case " $* " in *" --help "* | *" -h "* | *" --list "*) exec "${run[@]}" ;; esac
  "${run[@]}" --list >/dev/null # refuses a wrong argument before the long build
  [ "$(id -u)" = 0 ] || exec "${run[@]}" # says that it needs root, and builds nothing
  if [ -n "$(debian_version)" ]; then
    require_packages iproute2 nftables e2fsprogs mount python3-etcd3
    command -v npm >/dev/null || add_packages npm
  fi
  command -v npm >/dev/null || die "clients-test needs Node.js and npm. Install them, then try again."
  install_go
  if [[ " $* " != *" --build-dir"* ]]; then
    install_packages --minimal
    build_targets release whitewater whitewater-epoll etcd
  fi
  fetch_npm_etcd3
  tools/fetch_etcd .deps/etcd-3.7/etcd || die "etcd 3.7 could not be built"
  exec "${run[@]}"
}
