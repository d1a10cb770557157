# shellcheck shell=bash
# ./dev debian13-test and arm64-test: build the Debian package for another platform, install it and run it. Both work in roots of
# Debian 13 below .deps/roots, which later runs reuse. The machine itself gets debootstrap and nothing else. Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

roots=$PWD/.deps/roots

# in_root NAME [UNSHARE OPTION...] -- SCRIPT: runs the script in the root's copy of the sources. Its mounts and processes live in
# namespaces that end with it. No folder of the machine is mounted, so it is always safe to remove a root.
in_root() {
  local folder=$roots/$1 variable
  local -a options=() environment=(PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 DEBIAN_FRONTEND=noninteractive)
  environment+=("WHITEWATER_COMMIT=$(git describe --exclude='*' --always --dirty --abbrev=12)")
  while shift && [ "$1" != -- ]; do options+=("$1"); done
  for variable in http_proxy https_proxy no_proxy CMAKE_BUILD_PARALLEL_LEVEL; do
    [ -z "${!variable:-}" ] || environment+=("$variable=${!variable}")
  done
  # shellcheck disable=SC2016 # the inner shell expands them
  env -i "${environment[@]}" unshare --mount --pid --fork --kill-child "${options[@]}" sh -ec '
    mount --bind "$1" "$1"
    mount -t proc proc "$1/proc"
    mount -t tmpfs tmpfs "$1/dev/shm"
    cd "$1"
    pivot_root . mnt # after chroot, no user namespace could be made
    umount --lazy /mnt
    cd /whitewater
    exec bash -euo pipefail -c "$2"' sh "$folder" "$2"
}

bootstrap_root() { # RELEASE
  local base=$roots/base-$1 mirror proxy="" log=$log_dir/debootstrap.log
  require_packages debootstrap
  # shellcheck disable=SC2016 # apt expands it
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' 'Identifier: Packages' | sed -n 1p)
  [ -n "$mirror" ] || die "apt knows no mirror of Debian here. Try: apt-get update"
  eval "$(apt-config shell proxy Acquire::http::Proxy)"
  step "Installing a minimal Debian $1 into $base (1 to 2 minutes)"
  rm -rf "$base.new"
  http_proxy=${proxy:-${http_proxy:-}} unshare --mount --pid --fork --kill-child \
    debootstrap --variant=minbase --include=ca-certificates,iproute2 "$1" "$base.new" "$mirror" >"$log" 2>&1 ||
    die "debootstrap failed; its output is in $log"
  printf '#!/bin/sh\nexit 101\n' | install /dev/stdin "$base.new/usr/sbin/policy-rc.d" # packages start no services
  echo force-unsafe-io >"$base.new/etc/dpkg/dpkg.cfg.d/unsafe-io"
  rm -f "$base.new"/var/cache/apt/archives/*.deb
  mv "$base.new" "$base"
}

# prepare_root NAME [RELEASE]: makes the root if it is missing, and gives it today's sources and the machine's way to the mirror.
prepare_root() {
  local folder=$roots/$1 release=${2:-trixie} proxy=""
  [ -d "$roots/base-$release" ] || bootstrap_root "$release"
  if [ ! -d "$folder" ]; then
    rm -rf "$folder.new"
    cp -a "$roots/base-$release" "$folder.new"
    mv "$folder.new" "$folder"
  fi
  cp --remove-destination /etc/resolv.conf /etc/hosts "$folder/etc/"
  eval "$(apt-config shell proxy Acquire::http::Proxy)"
  echo "APT::Keep-Downloaded-Packages false; ${proxy:+Acquire::http::Proxy \"$proxy\";}" >"$folder/etc/apt/apt.conf.d/90whitewater"
  copy_sources "$folder/whitewater"
  in_root "$1" -- 'dpkg --configure --pending && apt-get update -qq' || die "apt does not work in $folder. To start over: rm -r $roots"
}

# run_package NAME ARCHITECTURE: installs the package that the root NAME has built into a new root, which lacks the packages of the
# build. So the members fail there if the package does not declare a dependency.
run_package() {
  rm -rf "$roots/bare"
  prepare_root bare
  cp "$roots/$1"/whitewater/build/package/whitewater_*_"$2".deb "$roots/bare/whitewater/"
  step "Installing the package into a bare Debian 13"
  [ "$1" != arm64 ] || in_root bare -- 'test/platforms/arm64.sh install_emulator'
  in_root bare -- 'apt-get install -y --no-install-recommends ./whitewater_*.deb' >"$log_dir/apt-$1.log" 2>&1 ||
    die "the package does not install; apt's output is in $log_dir/apt-$1.log"
  step "Running three members"
  if [ "$1" = arm64 ]; then
    in_root bare -- 'test/platforms/arm64.sh emulate test/platforms/three_members.sh'
  else
    in_root bare --net -- test/platforms/three_members.sh
  fi
  mkdir -p "build/package/$1"
  rm -f "build/package/$1"/*.deb
  mv "$roots"/bare/whitewater/*.deb "build/package/$1/"
  rm -rf "$roots/bare"
  say "OK: $(echo "build/package/$1"/*.deb)"
}

begin_platform_test() { # COMMAND ARGUMENT...
  [ $# -eq 1 ] || die "$1: takes no arguments"
  { [ "$(id -u)" = 0 ] && unshare --mount --pid --fork true; } || die "$1: needs root with the right to make namespaces. Try: sudo ./dev $1"
  [ -n "$(debian_version)" ] || die "$1: needs a Debian, whose mirror it uses"
  mkdir -p "$roots" "$log_dir"
  exec 9>"$roots/lock"
  flock --nonblock 9 || die "$1: another test uses $roots. Try again when it has ended"
}

run_debian13_test() {
  begin_platform_test debian13-test "$@"
  prepare_root debian-13
  step "Checking that Debian 13 has every package of ./dev install"
  in_root debian-13 -- './dev install --print | cut -d: -f1 | xargs apt-get install --simulate --no-install-recommends >/dev/null'
  in_root debian-13 -- './dev package deb'
  run_package debian-13 "$(dpkg --print-architecture)"
}

run_arm64_test() {
  begin_platform_test arm64-test "$@"
  [ "$(uname -m)" != aarch64 ] || die "arm64-test: this machine is an arm64. Run ./dev test and ./dev package instead"
  unshare --map-root-user --mount mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc ||
    die "arm64-test: needs Linux 6.7 or later, where a user namespace can have an emulator of its own (binfmt_misc)"
  prepare_root arm64
  in_root arm64 -- 'test/platforms/arm64.sh build_package'
  run_package arm64 arm64
  in_root arm64 -- 'test/platforms/arm64.sh build_tests'
  in_root arm64 -- 'test/platforms/arm64.sh emulate test/platforms/arm64.sh run_unit_tests'
}

# copy_sources DIR: the files of the work tree, with their times, so that a build in DIR/build goes on.
copy_sources() {
  mkdir -p "$1"
  find "$1" -mindepth 1 -maxdepth 1 ! -name build -exec rm -rf {} +
  git ls-files -z --cached --others --exclude-standard | tar --create --null --files-from - --ignore-failed-read | tar --extract -C "$1"
  touch "$1/cmake/write_version.cmake" # the copy has no .git, by which the build would notice another commit
}
