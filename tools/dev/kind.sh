# shellcheck shell=bash
# ./dev kind: the example manifests, failures and the benchmark on a real Kubernetes cluster. It works on the cluster that KUBECONFIG names, or on one
# of its own, made by kind. It never takes the cluster of ~/.kube/config. Sourced by ./dev.

: "${run_dir:?this file is sourced by ./dev}" "${image_name:?}"

kind_name=whitewater
kind_config=$run_dir/kind/kubeconfig # of the cluster that is ours; its presence says that there is one

kind_usage="kind: up, down, test readme, test discovery, test chart, test tls, test backup, test control-plane, test move, test takeover-chart, test takeover-kubeadm, test undo-chart, test undo-kubeadm, or bench (each test and bench tell more with --help)"

require_tool() { # NAME WHERE
  command -v "$1" >/dev/null || die "$1 is missing: $2"
}

require_kubectl() { require_tool kubectl "https://kubernetes.io/docs/tasks/tools/"; }

has_other_cluster() { [ "${KUBECONFIG:-$kind_config}" != "$kind_config" ]; }

use_cluster() {
  require_kubectl
  if ! has_other_cluster; then
    [ -f "$kind_config" ] || die "no cluster: \`./dev kind up\` makes one with kind, or set KUBECONFIG to one that exists"
    export KUBECONFIG=$kind_config
  fi
  kubectl get --raw /readyz --request-timeout=10s >/dev/null 2>&1 ||
    die "the cluster of KUBECONFIG=$KUBECONFIG does not answer. See: kubectl get --raw /readyz"
}

# What judges the clients' history; it goes into the image of the load pod.
build_judge() { build_preset release ww_linearizability; }

kind_up() {
  [ $# -eq 0 ] || die "kind up: takes no arguments"
  # What the last step needs is looked for first: a cluster takes a minute to make.
  require_docker
  require_kubectl
  docker image inspect "$image_name" >/dev/null 2>&1 || die "there is no image $image_name: ./dev image builds it"
  if ! has_other_cluster && [ ! -f "$kind_config" ]; then
    require_tool kind "https://kind.sigs.k8s.io/docs/user/quick-start/#installation"
    kind get clusters 2>/dev/null | grep -qx "$kind_name" &&
      die "there is a kind cluster \"$kind_name\" that ./dev did not make; set KUBECONFIG to use it"
    mkdir -p "$run_dir/kind"
    printf 'kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{role: control-plane}, {role: worker}, {role: worker}, {role: worker}]\n' \
      >"$run_dir/kind/cluster.yaml"
    step "Making the kind cluster \"$kind_name\" with three workers"
    kind create cluster --name "$kind_name" --config "$run_dir/kind/cluster.yaml" --kubeconfig "$kind_config" --wait 180s \
      ${WHITEWATER_KIND_NODE_IMAGE:+--image "$WHITEWATER_KIND_NODE_IMAGE"} || {
      rm -f "$kind_config"
      die "kind could not make the cluster. Without a registry, name a node image that Docker holds: WHITEWATER_KIND_NODE_IMAGE"
    }
  fi
  use_cluster
  python3 test/kind/run.py prepare
  say "use it with: export KUBECONFIG=$KUBECONFIG"
}

# kind_run SUITE ARGUMENT...
kind_run() {
  case " $* " in
    *" --help "* | *" -h "* | *" --list "*) exec python3 test/kind/run.py "$@" ;;
  esac
  require_docker
  [ "$1" = readme ] || [ "$1" = control-plane ] || [ "$1" = move ] || [[ $1 = *-kubeadm ]] || use_cluster
  [ "$1" != discovery ] || build_judge
  [[ $1 != bench || " $* " = *" --build-dir"* || " $* " = *" --clean "* ]] || build_preset release whitewater-load latency_profile
  if [ "$1" = backup ] && command -v micromamba >/dev/null; then fetch_s3_programs "$PWD/.deps/s3"; fi
  python3 test/kind/run.py "$@"
}

kind_test() {
  case "${1:-}" in
    readme | discovery | chart | tls | backup | control-plane | move | takeover-chart | takeover-kubeadm | undo-chart | undo-kubeadm) kind_run "$@" ;;
    *) die "$kind_usage" ;;
  esac
}

# Removes what the tests left in the cluster, and the cluster itself if `kind up` made it.
kind_down() {
  [ $# -eq 0 ] || die "kind down: takes no arguments"
  if has_other_cluster; then
    use_cluster
    python3 test/kind/run.py clean
  elif [ -f "$kind_config" ]; then
    kind delete cluster --name "$kind_name" --kubeconfig "$kind_config"
    rm -f "$kind_config" "$run_dir/kind/cluster.yaml" # what failed steps left stays
  else
    say "there is no cluster of ./dev"
  fi
}

kind_command() {
  local command=${1:-}
  [ $# -gt 0 ] && shift
  case "$command" in
    up) kind_up "$@" ;;
    test) kind_test "$@" ;;
    bench) kind_run bench "$@" ;;
    down) kind_down "$@" ;;
    *) die "$kind_usage" ;;
  esac
}
