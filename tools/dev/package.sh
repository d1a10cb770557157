# shellcheck shell=bash
# ./dev package: the Debian package, the archive and the packaged chart, and the check that installs them. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

package_dir=build/package

package_usage="usage: ./dev package [FORM...] [--check [--earlier DIR] [--image NAME] [--archive-on IMAGE]]

Builds into $package_dir. Without a FORM, all of them:
  deb       a Debian package, for this release of Debian
  archive   the programs with all their libraries, for any Linux
  chart     the Helm chart

--check then installs each form into bare containers. It runs three members there, uses them with etcdctl, restores a backup and
upgrades them in place. It needs Docker with Compose, and for the chart the cluster of \`./dev kind up\` or of KUBECONFIG.
It also has two forms that Docker compiles from a git URL of the last commit, in ten to fifteen minutes:
  image     under docker/compose.yaml
  source    installed by \`cmake --install\`

  --earlier DIR       upgrade from the packages in DIR; otherwise from this build under a lower version
  --image NAME        check this image and the chart with it, instead of compiling one
  --archive-on IMAGE  run the archive on this distribution, such as alpine:3; otherwise on a root with a static busybox alone"

# normalize FILE: packs a .tar.gz again without the order, owners, umask and times of this machine, so that two builds are equal.
normalize() {
  local folder time=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
  folder=$(mktemp -d)
  tar -xzf "$1" -C "$folder"
  (cd "$folder" && tar -c --format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mode=u=rwX,go=rX --mtime="@$time" -- *) | gzip -9n >"$1"
  rm -rf "$folder"
}

# pack deb|archive DIR: replaces the earlier package of this form there.
pack() {
  local generator=TGZ pattern='whitewater-*.tar.gz' log=$log_dir/package-$1.log
  if [ "$1" = deb ]; then
    command -v dpkg >/dev/null || die "package: a Debian package is built on Debian. Here: ./dev package archive"
    require_packages dpkg-dev file
    generator=DEB pattern='whitewater_*.deb'
  fi
  mkdir -p "$2" "$log_dir"
  find "$2" -maxdepth 1 -name "$pattern" -delete
  step "Packing the form $1 into $2"
  (umask 022 && cpack --config build/release/CPackConfig.cmake -G "$generator" -B "$2") >"$log" 2>&1 || {
    tail -n 25 "$log" >&2
    die "cpack failed; all of its output is in $log"
  }
  grep '^bundle:' "$log" >&2 || true
  rm -rf "$2/_CPack_Packages"
  [ "$1" = deb ] || normalize "$2"/whitewater-*-linux-*.tar.gz
}

pack_chart() {
  local helm=.deps/helm
  [ -x "$helm" ] || helm=$(command -v helm) || {
    install_go
    tools/fetch_helm .deps
    helm=.deps/helm
  }
  mkdir -p "$package_dir"
  rm -f "$package_dir"/whitewater-*.tgz
  step "Packing the form chart into $package_dir"
  "$helm" package helm/whitewater --destination "$package_dir" >/dev/null
  normalize "$package_dir"/whitewater-*.tgz
}

package_command() {
  local check=0 earlier="" form
  local -a forms=() options=()
  while [ $# -gt 0 ]; do
    case "$1" in
      deb | archive | chart | image | source) forms+=("$1") ;;
      --check) check=1 ;;
      --earlier | --image | --archive-on)
        [ -n "${2:-}" ] || die "package: $1 needs a value"
        [ "$1" != --earlier ] || earlier=$2
        options+=("$1" "$2")
        shift
        ;;
      -h | --help) say "$package_usage" && return ;;
      *) die "package: unknown argument \"$1\"; ./dev package --help lists them" ;;
    esac
    shift
  done
  if [ "$check" = 0 ]; then
    [ ${#options[@]} -eq 0 ] || die "package: ${options[0]} needs --check"
    [[ " ${forms[*]} " != *" image "* && " ${forms[*]} " != *" source "* ]] ||
      die "package: image and source are forms of --check. \`./dev image\` builds the image, \`cmake --install build/release\` installs"
    [ ${#forms[@]} -gt 0 ] || forms=(deb archive chart)
  else
    [ ${#forms[@]} -gt 0 ] || forms=(deb archive image source chart)
    require_docker
    [[ " ${forms[*]} " != *" chart "* ]] || use_cluster
  fi
  for form in "${forms[@]}"; do
    case "$form" in
      deb | archive)
        install_packages --minimal
        build_product product
        pack "$form" "$package_dir"
        [ "$check" = 0 ] || [ -n "$earlier" ] || SOURCE_DATE_EPOCH=1000000000 pack "$form" "$package_dir/earlier"
        ;;
      chart) pack_chart ;;
    esac
  done
  [ ! -d "$package_dir" ] || find "$package_dir" -maxdepth 1 -type f -exec du -h {} +
  [ "$check" = 0 ] || python3 -B test/package/run.py "${options[@]}" "${forms[@]}"
}
