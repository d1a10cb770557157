#!/usr/bin/env bash
# The steps of ./dev arm64-test that run inside a root.    usage: test/platforms/arm64.sh FUNCTION [ARGUMENT...]
set -euo pipefail
# shellcheck source=tools/dev/common.sh
source tools/dev/common.sh
# shellcheck source=tools/dev/conda.sh
source tools/dev/conda.sh
# shellcheck source=tools/dev/install.sh
source tools/dev/install.sh
# shellcheck source=tools/dev/build.sh
source tools/dev/build.sh
# shellcheck source=tools/dev/package.sh
source tools/dev/package.sh

install_emulator() {
  dpkg --add-architecture arm64
  apt-get update -qq
  require_packages qemu-user
}

# The tools of `./dev install --build` for this processor, and its libraries for arm64. The unit tests start the DNS servers.
install_toolchain() {
  local -a packages
  install_emulator
  mapfile -t packages < <(release_packages build | sed -E 's/:.*//; s/-dev$/&:arm64/; s/^(libcli11-dev):arm64/\1/')
  require_packages "${packages[@]}" binutils-aarch64-linux-gnu ccache libcatch2-dev:arm64 dnsmasq-base nsd unbound
}

build_package() {
  install_toolchain
  configure_preset release --toolchain cmake/arm64.cmake -DWHITEWATER_BENCH=OFF
  run_ninja release product
  DEB_HOST_ARCH=arm64 pack deb "$package_dir"
}

build_tests() { run_ninja release; }

# emulate COMMAND...: programs for arm64 can start each other meanwhile. The emulator is registered in a user namespace, and so not
# for the machine. That namespace has all users, because some tests become another one.
emulate() {
  # shellcheck disable=SC2016 # the inner shell expands it
  unshare --map-users=all --map-groups=all --mount --net sh -ec '
    mount -t binfmt_misc binfmt_misc /proc/sys/fs/binfmt_misc
    cat /usr/share/qemu/binfmt.d/qemu-aarch64.conf >/proc/sys/fs/binfmt_misc/register
    exec "$@"' sh "$@"
}

# qemu-user has no io_uring. It is slow, so the simulator runs fewer seeds.
run_unit_tests() {
  ip link set lo up
  ctest --test-dir build/release --parallel "$(nproc)" --output-on-failure --exclude-regex 'uring(_system)?$' --label-exclude seeds
  build/release/bin/ww_sim --seeds 100 --jobs "$(nproc)"
}

"$@"
