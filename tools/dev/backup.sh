# shellcheck shell=bash
# ./dev backup-test: the scenarios of backup and restore that need more than CI has: three releases of etcd, an S3 server, and
# time for 100 rounds of kills. Sourced by ./dev.

# Debian 12 has etcd 3.4. The package is unpacked and not installed, so that no service starts.
fetch_etcd_3_4() {
  local folder=$1 package
  [ -x "$folder/etcd" ] && return 0
  step "Fetching Debian's etcd into $folder"
  mkdir -p "$folder"
  (cd "$folder" && apt-get download -qq etcd-server etcd-client) || die "Debian's etcd could not be fetched. Try: apt-get update"
  for package in "$folder"/*.deb; do dpkg-deb --extract "$package" "$folder/unpacked"; done
  mv "$folder"/unpacked/usr/bin/etcd* "$folder"
  rm -r "$folder"/*.deb "$folder/unpacked"
}

fetch_etcd_3_7() {
  tools/fetch_etcd "$1/etcd" || die "etcd 3.7 could not be built"
  [ -x "$1/etcdutl" ] || go build -C bench/etcd -o "$1/etcdutl" go.etcd.io/etcd/etcdutl/v3 || die "etcdutl could not be built"
}

fetch_s3_programs() {
  [ -x "$1/bin/weed" ] && return 0
  command -v micromamba >/dev/null ||
    die "rclone and SeaweedFS are missing. Put rclone and weed into $1/bin, or install micromamba, which fetches them from conda-forge"
  step "Fetching rclone and SeaweedFS into $1"
  micromamba create --yes --quiet --prefix "$1" --override-channels --channel conda-forge rclone seaweedfs || die "rclone and SeaweedFS could not be fetched"
}

run_backup_test() {
  local deps=$PWD/.deps
  local -a only=("$@")
  [ $# -gt 0 ] || only=(--only backup --only moving. --only new_cluster. --only undo_etcd.)
  install_packages
  install_go
  build_targets release whitewater whitewater-epoll etcd
  fetch_etcd_3_4 "$deps/etcd-3.4"
  fetch_etcd_3_7 "$deps/etcd-3.7"
  fetch_s3_programs "$deps/s3"
  WHITEWATER_ETCD_3_4=$deps/etcd-3.4 WHITEWATER_ETCD_3_7=$deps/etcd-3.7 WHITEWATER_S3_PROGRAMS=$deps/s3/bin \
    WHITEWATER_BACKUP_ROUNDS=${WHITEWATER_BACKUP_ROUNDS:-100} python3 test/integration/run.py "${only[@]}"
}
