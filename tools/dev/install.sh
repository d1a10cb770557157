# shellcheck shell=bash
# ./dev install: chooses where the packages of the build, of ./dev up and of the tests come from, and installs those of Debian.
# Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}"

debian_version() {
  local id="" version=""
  [ -r /etc/os-release ] || return 0
  # shellcheck disable=SC1091
  id=$(. /etc/os-release && echo "${ID:-}")
  # shellcheck disable=SC1091
  version=$(. /etc/os-release && echo "${VERSION_ID:-}")
  [ "$id" = debian ] && echo "$version"
  return 0
}

# Lines "package: why": what the build needs.
build_packages() {
  cat <<'LIST'
ca-certificates: downloads over https
clang-19: the compiler (GCC 12 of Debian 12 miscompiles coroutines)
lld-19: a linker that is fast enough for many small test programs
libstdc++-12-dev: the C++ library's headers
cmake: the build
ninja-build: the build
pkg-config: finds liburing and c-ares
liburing-dev: writing the log by io_uring
libc-ares-dev: DNS SRV queries
libnghttp2-dev: HTTP/2, which gRPC needs
zlib1g-dev: gRPC requests that are compressed with gzip
liblz4-dev: compresses the chunks of snapshots
libyaml-cpp-dev: the --config-file of the etcd program, and whitewater import
libprotobuf-dev: the messages of etcd's API
protobuf-compiler: makes code of them
librocksdb-dev: the key-value store on disk
libjemalloc-dev: the members' allocator
libssl-dev: TLS, tokens, hashes for the cluster's identity
libcrypt-dev: bcrypt, for passwords
libcli11-dev: command lines
libfmt-dev: formatting
libspdlog-dev: log lines
LIST
}

# The same for running a cluster from the clone. CMake uses ccache if it finds it, so it belongs here: installed later, it would
# change every command, and all would be built again.
cluster_packages() {
  cat <<'LIST'
ccache: a second build takes seconds
dnsmasq-base: a real DNS server for ./dev up and the tests (the program alone, no service)
curl: readiness checks and examples
etcd-client: etcdctl, for the README's tour and the compatibility tests
LIST
}

# The same for ./dev test.
first_tier_packages() {
  cat <<'LIST'
git: the files that the checks read, and the commit that the simulator reports
clang-format-19: check of the formatting
catch2: unit tests
python3: checks and integration tests
python3-pytest: runs the integration tests
python3-pytest-xdist: several at a time
python3-pytest-timeout: each within a time limit
openssl: certificates for the integration tests
LIST
}

# The same for ./dev check and the benchmarks.
second_tier_packages() {
  cat <<'LIST'
libclang-rt-19-dev: sanitizers and libFuzzer, for the presets asan, tsan and fuzz
strace: kills an import at each of its steps
llvm-19: names the functions in a sanitizer's report, and merges the counts of tools/record_profile
clang-tidy-19: static analysis
libbenchmark-dev: benchmarks
nsd: a real authoritative DNS server for the tests of discovery (the program; its service is kept off)
unbound: a real DNS cache in front of it, with its negative caching (the program; its service is kept off)
iproute2: network namespaces whose links fail, for the integration tests
nftables: links between them that lose packets, or only large ones
e2fsprogs: a file system on a disk that can stop answering, for the integration tests
btrfs-progs: a copy-on-write file system that is full, for the tests of the log
mount: mounts that disk
bindfs: a folder that another program serves, for the tests of the data directory
libgoogle-perftools-dev: an allocator for members under libfaketime
libfaketime: steps the wall clock of one member in the integration tests
python3-yaml: the tests of the Helm chart read what it renders
libseccomp2: members under the seccomp profiles of containers, without containers, in the integration tests
prometheus: promtool, which tests the chart's alerts (the program; its service is kept off)
python3-etcd3: a client of etcd over gRPC that users have, for the compatibility tests
python3-etcd3gw: the same over JSON
shellcheck: check of the scripts
flake8: check of the Python files
mypy: check of the types in Python files that are no tests
procps: ps
jq: the commands of the runbooks, which the integration tests run
chromium: the browser in which the cluster page is tested
chromium-driver: drives it
fonts-dejavu-core: the text of that page
dpkg-dev: finds the dependencies of the Debian package
file: the same
lintian: check of the Debian package and its man page
openssh-client: ssh-keygen signs a release
mkdocs: builds the manual as a site
mkdocs-material: its theme
LIST
}

# release_packages build|minimal|test|all. Boost >= 1.86 comes from the release itself on Debian 13, from tools/fetch_boost on Debian 12.
release_packages() {
  case "$(debian_version)" in
    13*)
      build_packages | sed 's/^libstdc++-12-dev:/libstdc++-14-dev:/; s/(GCC 12 of Debian 12 miscompiles coroutines)/(the release'\''s own)/'
      echo "libboost1.88-dev: Asio, Beast and JSON"
      ;;
    *) build_packages ;;
  esac
  [ "$1" = build ] || cluster_packages
  [ "$1" = build ] || [ "$1" = minimal ] || first_tier_packages
  [ "$1" != all ] || second_tier_packages
}

is_installed() { [ "$(dpkg-query -W -f='${db:Status-Status}' "$1" 2>/dev/null || true)" = installed ]; }

missing_packages() { # build|minimal|test|all
  local package
  while IFS=: read -r package _; do
    is_installed "$package" || echo "$package"
  done < <(release_packages "$1")
}

as_root() {
  if [ "$(id -u)" = 0 ]; then
    "$@"
  else
    sudo "$@"
  fi
}

# Runs apt-get, shows one line for each package that is done, keeps the rest in a file. A new machine is often installing its updates:
# their lock is waited for.
apt_install() {
  local log=$log_dir/apt.log
  mkdir -p "$log_dir"
  as_root env DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=600 install -y --no-install-recommends "$@" 2>&1 |
    tee "$log" | show_apt_progress
}

# A line for each package that is set up. Not awk: some buffer what they read.
show_apt_progress() {
  local line total="?" count=0 waits=0
  while IFS= read -r line; do
    case "$line" in
      *" newly installed"*) [[ ! $line =~ ([0-9]+)\ upgraded,\ ([0-9]+)\ newly ]] || total=$((BASH_REMATCH[1] + BASH_REMATCH[2])) ;;
      "Need to get "*) say "  $line" ;;
      *"Waiting for cache lock"*)
        [ "$waits" = 1 ] || say "  another program installs packages; waiting for it, at most 10 minutes"
        waits=1
        ;;
      "Setting up "*)
        count=$((count + 1))
        line=${line#Setting up }
        say "  [$count/$total] ${line%% *}"
        ;;
    esac
  done
}

# The tests run these servers themselves, on ports of their own, or not at all. As services they would take ports of this machine.
keep_services_off() {
  local package
  [ -d /run/systemd/system ] || return 0
  for package in "$@"; do
    case "$package" in
      nsd | unbound | prometheus | postgresql | patroni) as_root systemctl mask "$package.service" >/dev/null 2>&1 || warn "cannot keep the service $package off" ;;
    esac
  done
}

check_machine() {
  local kernel major minor
  [ "$(uname -s)" = Linux ] || die "Whitewater runs only on Linux. Here, this builds the image and starts three members: docker compose up"
  kernel=$(uname -r)
  major=${kernel%%.*}
  minor=${kernel#*.}
  minor=${minor%%.*}
  minor=${minor%%[!0-9]*}
  if [ "$major" -lt 5 ] || { [ "$major" -eq 5 ] && [ "${minor:-0}" -lt 13 ]; }; then
    warn "kernel $kernel: io_uring of kernels before 5.13 is not used; members will run on epoll, and say so"
  fi
  case "$(uname -m)" in
    x86_64 | aarch64) ;;
    *) warn "$(uname -m): only x86_64 and aarch64 are tried" ;;
  esac
}

add_packages() {
  can_become_root || die "not root, and sudo is missing. Run as root, then try again:
  apt-get update && apt-get install -y --no-install-recommends $*
  ./dev up and ./dev test need no root if micromamba, mamba or conda is on the PATH."
  keep_services_off "$@"
  if [ -z "$(apt-cache policy "$@" 2>/dev/null | grep -v '(none)' | grep Candidate || true)" ] || ! apt_install "$@"; then
    say "  the package lists are missing or old; updating them"
    as_root apt-get update -qq || die "apt-get update failed. Is there a network? Behind a proxy, set http_proxy. Then try again.
  If you may not use sudo, ./dev up and ./dev test can take their packages from conda-forge: export WHITEWATER_DEV_PACKAGES=conda"
    apt_install "$@" || die "apt-get could not install the packages; its output is in $log_dir/apt.log.
  No network: connect, or set http_proxy. Held or broken packages: \`apt-get -f install\` shows them."
  fi
}

is_known_debian() { [[ $(debian_version) == 1[23]* ]]; }

can_become_root() { [ "$(id -u)" = 0 ] || command -v sudo >/dev/null; }

# package_source SCOPE: debian, conda, or system for the packages that the user has installed. A clone that has once used conda stays with it.
package_source() {
  if [ -n "${WHITEWATER_DEV_PACKAGES:-}" ]; then
    echo "$WHITEWATER_DEV_PACKAGES"
  elif uses_conda; then
    echo conda
  elif is_known_debian && { can_become_root || ! conda_program >/dev/null || [ -z "$(missing_packages "$1")" ]; }; then
    echo debian
  elif conda_program >/dev/null; then
    echo conda
  else
    echo system
  fi
}

ways_without_debian() {
  cat <<'TEXT'
  There are two ways on:
  - Install micromamba (https://mamba.readthedocs.io), mamba or conda, and run this command again. It then takes the compiler and
    the libraries from conda-forge into .deps/conda, without root.
  - Or let Docker build the image and start three members: docker compose up
TEXT
}

advice_for_missing_packages() {
  if [ "$(package_source build)" = system ]; then
    say "  ./dev install --print lists what is needed, by Debian's names. If you do not want to install that yourself:"
    ways_without_debian | tail -n +2
  else
    say "  If a package is missing: ./dev install"
  fi
}

check_own_packages() {
  local program
  for program in cmake ninja pkg-config; do
    command -v "$program" >/dev/null || die "$program is missing, and ./dev installs the system's packages only on Debian 12 and 13.
$(ways_without_debian)"
  done
  say "Nothing is installed: the build takes this machine's own compiler and libraries."
}

install_packages() { # [--test | --minimal | --build] [--print]
  local only_print=0 scope=all argument
  for argument in "$@"; do
    case "$argument" in
      --test) scope="test" ;;
      --minimal) scope=minimal ;;
      --build) scope=build ;;
      --print) only_print=1 ;;
      *) die "install: unknown argument \"$argument\" (--test, --minimal or --build installs less, and --print only lists the packages)" ;;
    esac
  done
  if [ "$only_print" = 1 ]; then
    release_packages "$scope"
    return
  fi
  check_machine
  case "$(package_source "$scope")" in
    debian) install_from_debian "$scope" ;;
    conda) install_from_conda ;;
    system) check_own_packages ;;
    *) die "WHITEWATER_DEV_PACKAGES is \"${WHITEWATER_DEV_PACKAGES:-}\"; it may be debian, conda or system" ;;
  esac
}

install_from_debian() { # SCOPE
  local scope=$1
  is_known_debian || die "WHITEWATER_DEV_PACKAGES=debian needs Debian 12 or 13"
  local -a missing
  mapfile -t missing < <(missing_packages "$scope")
  if [ ${#missing[@]} -gt 0 ]; then
    step "Installing ${#missing[@]} Debian packages (1 to 5 minutes)"
    release_packages "$scope" | while IFS=: read -r package why; do
      is_installed "$package" || printf '  %-24s%s\n' "$package" "$why"
    done
    add_packages "${missing[@]}"
  fi
  case "$(debian_version)" in
    12*) [ -f .deps/boost/usr/include/boost/version.hpp ] || fetch_boost ;;
  esac
}

require_packages() { # PACKAGE...
  local package
  local -a missing=()
  for package in "$@"; do is_installed "$package" || missing+=("$package"); done
  [ ${#missing[@]} -gt 0 ] || return 0
  step "Installing ${missing[*]}"
  add_packages "${missing[@]}"
}

# Only tests and the chart's tools need Go, so it is no part of install_packages. Debian's Go is too old for them, but can download a newer one.
install_go() {
  local needed present
  needed=$(sed -n 's/^go //p' {bench,test,tools}/*/go.mod | sort -V | tail -n 1)
  if ! command -v go >/dev/null; then
    [ -n "$(debian_version)" ] || die "the tests need Go. Install any version of it, then try again."
    step "Installing Debian's Go"
    add_packages golang-go
  fi
  # Without debug information Go builds faster.
  GOFLAGS="$(go env GOFLAGS) -gcflags=all=-dwarf=false -ldflags=-w"
  export GOFLAGS
  present=$(go env GOVERSION)
  printf '%s\n' "$needed" "${present#go}" | sort -V -C && return 0
  step "Fetching Go into .deps/go (about a minute; the tests need $needed, this machine has ${present#go})"
  tools/fetch_go .deps/go || die "Go could not be fetched. Or install Go $needed or later yourself."
  hash -r
}

fetch_boost() {
  step "Fetching the headers of Boost 1.88 into .deps/boost (half a minute; Debian 12's Boost 1.81 corrupts data on io_uring)"
  tools/fetch_boost .deps/boost || die "the Boost headers could not be fetched. Is there a network? Then try again.
  Or give CMake a Boost >= 1.86 of your own: -DWHITEWATER_BOOST_INCLUDE_DIR=/path/to/include"
}
