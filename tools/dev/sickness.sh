# shellcheck shell=bash
# ./dev sickness-test: the scenarios of sick members, with those that need kube-apiserver and npm's etcd3. They run one at a time,
# for their figures. Sourced by ./dev.

run_sickness_test() {
  local deps=$PWD/.deps
  local -a only=("$@")
  [ $# -gt 0 ] || only=(--only sickness. --only outside. --only memory.smallest_control_plane --only split.)
  install_packages
  install_go
  command -v npm >/dev/null || add_packages npm
  build_targets release whitewater whitewater-epoll
  fetch_npm_etcd3
  python3 -B test/compat/suites/kube_apiserver.py "$deps/kube-apiserver-1.37"
  NODE_PATH=$deps/npm/node_modules WHITEWATER_KUBE_APISERVER=$deps/kube-apiserver-1.37 \
    python3 test/integration/run.py --jobs 1 "${only[@]}"
}
