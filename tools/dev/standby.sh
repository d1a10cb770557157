# shellcheck shell=bash
# ./dev standby-test: the scenarios of a standby that need more than CI has: four releases of etcd, kube-apiserver, a machine
# to themselves for their figures, and time for 100 rounds of faults. Sourced by ./dev.

fetch_etcd_3_5() {
  [ -x "$1/etcd" ] && return 0
  step "Building etcd 3.5 into $1"
  go build -C tools/etcd35 -o "$1/etcd" go.etcd.io/etcd/server/v3 || die "etcd 3.5 could not be built"
}

fetch_kube_apiserver() {
  [ -x "$1/bin/kube-apiserver" ] && return 0
  command -v micromamba >/dev/null ||
    die "kube-apiserver is missing. Put it into $1/bin, or install micromamba, which fetches it from conda-forge"
  step "Fetching kube-apiserver into $1"
  micromamba create --yes --quiet --prefix "$1" --override-channels --channel conda-forge kubernetes-server=1.34 ||
    die "kube-apiserver could not be fetched"
}

run_standby_test() {
  local deps=$PWD/.deps
  local -a only=("$@")
  [ $# -gt 0 ] || only=(--only standby. --only standby_ --only takeover.)
  install_packages
  install_go
  build_targets release whitewater whitewater-epoll etcd test_sim_standby
  [ $# -gt 0 ] || WHITEWATER_STANDBY_SEEDS=1-300 build/release/test/sim/test_sim_standby || die "the simulation of a standby has failed"
  fetch_etcd_3_4 "$deps/etcd-3.4"
  fetch_etcd_3_5 "$deps/etcd-3.5"
  fetch_etcd_3_7 "$deps/etcd-3.7"
  fetch_kube_apiserver "$deps/kubernetes"
  WHITEWATER_ETCD_3_4=$deps/etcd-3.4 WHITEWATER_ETCD_3_5=$deps/etcd-3.5 WHITEWATER_ETCD_3_7=$deps/etcd-3.7 \
    WHITEWATER_KUBE_APISERVER=$deps/kubernetes/bin/kube-apiserver WHITEWATER_TAKEOVER_RATE=${WHITEWATER_TAKEOVER_RATE:-2000} \
    WHITEWATER_TAKEOVER_KEYS=${WHITEWATER_TAKEOVER_KEYS:-500000} WHITEWATER_TAKEOVER_ROUNDS=${WHITEWATER_TAKEOVER_ROUNDS:-100} \
    python3 test/integration/run.py --jobs 1 "${only[@]}"
}
