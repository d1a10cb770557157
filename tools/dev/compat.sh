# shellcheck shell=bash
# ./dev compat: tests that others wrote for etcd, against Whitewater. No part of ./dev test, because they take long and need Go's
# module proxy. Sourced by ./dev.

run_compat() {
  install_packages
  install_go
  build_targets release whitewater whitewater-epoll etcd
  tools/fetch_compat .deps/compat || die "compat: etcd's programs could not be built"
  python3 test/compat/suites/run.py "$@"
}
