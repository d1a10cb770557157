# shellcheck shell=bash
# ./dev compat: tests that others wrote for etcd, and real applications, against Whitewater. No part of CI, because they
# take long and need Go's module proxy and npm's registry. Sourced by ./dev.

# What test/compat/deployments runs.
install_applications() {
  local package
  local -a missing=()
  # Any version will do. The service of a PostgreSQL that is already here must stay on.
  compgen -G '/usr/lib/postgresql/*/bin/pg_ctl' >/dev/null || missing+=(postgresql)
  for package in patroni python3-etcd python3-etcd3gw; do
    is_installed "$package" || missing+=("$package")
  done
  command -v npm >/dev/null || missing+=(npm)
  if [ ${#missing[@]} -gt 0 ] && [ -z "$(debian_version)" ]; then
    warn "this is not Debian: nothing is installed. The applications need these, by Debian's names: ${missing[*]}"
    command -v npm >/dev/null || return 0
  elif [ ${#missing[@]} -gt 0 ]; then
    step "Installing the applications: ${missing[*]} (the programs; their services are kept off)"
    add_packages "${missing[@]}"
  fi
  fetch_npm_etcd3
}

fetch_npm_etcd3() {
  local pins=test/compat/deployments/testdata/npm
  cmp -s "$pins/package-lock.json" .deps/npm/installed && return 0
  step "Fetching npm's etcd3 into .deps/npm"
  mkdir -p .deps/npm
  cp "$pins"/package{,-lock}.json .deps/npm/
  npm ci --prefix .deps/npm --ignore-scripts --no-audit --no-fund ||
    die "compat: etcd3 could not be fetched. Is npm's registry reachable (npm config get registry)?"
  cp "$pins/package-lock.json" .deps/npm/installed
}

run_compat() {
  install_packages
  install_go
  install_applications
  build_targets release whitewater whitewater-epoll etcd
  tools/fetch_compat .deps/compat || die "compat: etcd's programs could not be built"
  python3 test/compat/suites/run.py "$@"
}
