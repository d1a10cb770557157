# shellcheck shell=bash
# ./dev image: the container images, compiled inside or from executables that a build folder holds, and their tests. Sourced by ./dev,
# also in bash 3.2.

: "${log_dir:?this file is sourced by ./dev}"

image_name=whitewater:1 # the major version: the name in the example manifests
# kubeadm 1.34.3 asks for this name with `imageRepository: localhost/whitewater`. A node that lacks it pulls no stranger's image.
kubeadm_image_name=localhost/whitewater/etcd:3.6.5-0

image_usage="image: builds $image_name (with a busybox to look around with), $image_name-minimal (without a shell)
  and $image_name-etcd (in the place of etcd's image; for kubeadm also named $kubeadm_image_name).
  Each is also tagged with the full version in the place of the major one
  --from-build DIR    takes the executables of a build folder (build/release) instead of compiling in the image
  --base IMAGE        another Debian 12 or 13 to compile in (debian:bookworm-slim)
  --tag NAME          another name ($image_name); the others are NAME-minimal and NAME-etcd
  --target TARGET     only one of them: default, minimal or etcd
  --check             builds nothing and tries the images in containers (test/image)"

require_docker() {
  command -v docker >/dev/null || die "docker is missing. On Debian: apt-get install docker.io; elsewhere: https://docs.docker.com/engine/install/"
  docker info >/dev/null 2>&1 || die "docker does not answer: start its engine (systemctl start docker), and be in the group docker or root"
}

# Debian's Docker comes without buildx, which BuildKit needs there; the classic builder is as good here.
docker_build() {
  if docker buildx version >/dev/null 2>&1; then docker build "$@"; else DOCKER_BUILDKIT=0 docker build "$@"; fi
}

# docker_build_shown LOG ARGUMENT...: the builder's steps and ninja's counter, everything else into the file.
docker_build_shown() {
  local log=$1
  shift
  mkdir -p "$log_dir"
  docker_build "$@" 2>&1 | tee "$log" | every_tenth_step |
    { grep --line-buffered -E '^(Step |#[0-9]+ \[|==>|  \[[0-9]+/|\[[0-9]+/)' || true; } || {
    tail -n 25 "$log" >&2
    die "docker build failed; all of its output is in $log"
  }
}

# Where the sources are, for the label: the clone's origin if that is a web address or one of ssh's short ones.
source_url() {
  git config --get remote.origin.url 2>/dev/null |
    sed -nE 's#^git@([^:/]+):(.+)$#https://\1/\2#; s#\.git$##; \#^https://#p' | grep . || echo unknown
}

version_in() { sed -n 's/^project(whitewater VERSION \([0-9.]*\).*/\1/p'; } # of the CMakeLists.txt on standard input
product_version() { version_in <CMakeLists.txt; }

# make_context BUILD FOLDER TARGET...: what the build in the image would have made, and no sources.
make_context() {
  local etcd=""
  [[ " ${*:3} " != *" etcd "* ]] || etcd=$1/compat/etcd
  docker/collect_root "$1/bin" "$2/collected" "$etcd"
  cp -r dev tools Dockerfile "$2"
}

tag_of() { # TAG TARGET
  if [ "$2" = default ]; then echo "$1"; else echo "$1-$2"; fi
}

build_image() { # TAG TARGET BUILD BASE
  local tag target=$2 build=$3 context=. started
  local -a arguments=("--build-arg=VERSION=$(product_version)" "--build-arg=SOURCE=$(source_url)"
    "--build-arg=REVISION=$(git describe --exclude='*' --always --dirty --abbrev=12 2>/dev/null || echo unknown)")
  tag=$(tag_of "$1" "$target")
  started=$(now_ms)
  [ -z "$4" ] || arguments+=(--build-arg "BASE_IMAGE=$4")
  [ "$1" != "$image_name" ] || arguments+=(--tag "$(tag_of "whitewater:$(product_version)" "$target")")
  [ "$tag" != "$image_name-etcd" ] || arguments+=(--tag "$kubeadm_image_name")
  if [ -n "$build" ]; then
    step "Image $tag from the executables of $build"
    context=$image_context
    arguments+=(--build-arg PREBUILT=yes)
  else
    step "Image $tag, compiled inside (5 to 15 minutes on two cores; ./dev image --from-build build/release takes seconds)"
  fi
  docker_build_shown "$log_dir/image.log" --tag "$tag" --target "$target" "${arguments[@]}" "$context"
  say "built in $(seconds_since "$started") s: $(docker image inspect --format '{{.Size}}' "$tag" | awk '{printf "%.1f", $1 / 1000000}') MB"
}

image_command() {
  local build="" base="" tag=$image_name check=0 target
  local -a targets=(minimal default etcd)
  while [ $# -gt 0 ]; do
    case "$1" in
      --check) check=1 ;;
      --from-build | --base | --tag | --target)
        [ $# -ge 2 ] || die "$image_usage"
        case "$1" in
          --from-build) build=$2 ;;
          --base) base=$2 ;;
          --tag) tag=$2 ;;
          --target) targets=("$2") ;;
        esac
        shift
        ;;
      *) die "unknown argument \"$1\"
$image_usage" ;;
    esac
    shift
  done
  case "${targets[*]}" in minimal | default | etcd | "minimal default etcd") ;; *) die "no target \"${targets[*]}\"
$image_usage" ;; esac
  require_docker
  if [ "$check" = 1 ]; then
    [ ${#targets[@]} -gt 1 ] || die "image: --check tries all images; leave --target out"
    for target in "${targets[@]}"; do
      docker image inspect "$(tag_of "$tag" "$target")" >/dev/null 2>&1 || die "there is no image $(tag_of "$tag" "$target"): ./dev image builds it"
    done
    python3 test/image/run.py --tag "$tag"
    return
  fi
  if [ -n "$build" ]; then
    # An image holds both reactors, and ./dev up builds one.
    if [ "$build" -ef build/release ] && { [ -L "$build/bin/whitewater" ] || [ ! -x "$build/bin/whitewater-epoll" ]; }; then
      build_product whitewater whitewater-epoll
    fi
    if [ ${#targets[@]} -gt 1 ] && [ ! -x "$build/compat/etcd" ]; then
      say "$tag-etcd is left out, because $build/compat/etcd is missing: ./dev build release etcd"
      targets=(minimal default)
    fi
    image_context=$(mktemp -d)
    trap 'rm -rf "$image_context"' EXIT
    make_context "$build" "$image_context" "${targets[@]}"
  fi
  for target in "${targets[@]}"; do build_image "$tag" "$target" "$build" "$base"; done
}
