# shellcheck shell=bash
# ./dev newcomer-test and compose-test: the README's first commands, on the last commit and with nothing installed or cached.
# Sourced by ./dev.

: "${log_dir:?this file is sourced by ./dev}" "${roots:?}"

newcomer_net=127.8.89 # the root shares the machine's network, where a cluster of ./dev up may be running

# The first block of commands in the README's section "Try it", without its comments.
readme_commands() {
  sed -n '/^## Try it/,/^## /p' README.md | sed -n '/^    git clone/,/^$/p' |
    sed -E "s/^ +//; s/ +#.*//; /^$/d; s|URL|/whitewater.bundle|; s/127\.8\.90\./$newcomer_net./"
}

# The root of a system that ./dev does not know, whose user has only git and micromamba.
make_foreign() { # FOLDER
  install "$(command -v micromamba)" "$1/usr/local/bin/micromamba"
  cp /etc/ssl/certs/ca-certificates.crt "$1/etc/ssl/certs/" # a proxy of this machine may have a certificate of its own
  rm -rf "$1"/usr/bin/{apt,dpkg}* "$1"/etc/{apt,debian_version,os-release} "$1/usr/lib/os-release"
  printf 'ID=other\nVERSION_ID=1\n' >"$1/etc/os-release"
}

run_newcomer_test() {
  local release=trixie packages="git sudo" name=newcomer commands line
  local folder=$roots/$name
  case "$*" in
    conda)
      packages=git
      command -v micromamba >/dev/null || die "newcomer-test conda: needs micromamba on the PATH"
      ;;
    debian-12) release=bookworm ;;
    debian-13) ;;
    *) die "usage: ./dev newcomer-test conda|debian-12|debian-13" ;;
  esac
  commands=$(readme_commands)
  [[ $commands == *"./dev up"*" put "*"./dev test"* ]] || die "newcomer-test: the README's section \"Try it\" lacks ./dev up, a put or ./dev test"
  begin_platform_test newcomer-test
  rm -rf "$folder"
  prepare_root "$name" "$release"
  in_root "$name" -- "apt-get install -y --no-install-recommends $packages && useradd --create-home newcomer" >"$log_dir/apt-$name.log" 2>&1 ||
    die "the root could not be prepared; apt's output is in $log_dir/apt-$name.log"
  if [ "$1" = conda ]; then make_foreign "$folder"; else echo 'newcomer ALL=(ALL) NOPASSWD: ALL' >"$folder/etc/sudoers.d/newcomer"; fi
  git bundle create --quiet "$folder/whitewater.bundle" HEAD
  git config --file "$folder/etc/gitconfig" advice.detachedHead false
  {
    echo "cd; export WHITEWATER_DEV_NET=$newcomer_net"
    while IFS= read -r line; do
      printf '%s\n' "SECONDS=0" "$line" "echo \"newcomer: \$SECONDS s for $line\""
    done <<<"$commands"
    echo "./dev down"
  } >"$folder/readme.sh"
  chmod a+r "$folder/readme.sh" "$folder/whitewater.bundle"
  step "Following the README as a user without root (8 to 20 minutes on two cores)"
  in_root "$name" -- 'setpriv --reuid newcomer --regid newcomer --init-groups env HOME=/home/newcomer PATH=/usr/local/bin:/usr/bin bash -e /readme.sh' ||
    die "newcomer-test: a command of the README has failed. The clone stays in $folder/home/newcomer"
  rm -rf "$folder"
  say "OK: the README's commands work on $1"
}

run_compose_test() {
  [ $# -eq 0 ] || die "compose-test: takes no arguments"
  require_docker
  docker compose version >/dev/null 2>&1 || die "compose-test: needs Docker Compose 2.20 or later"
  compose_clone=$(mktemp -d)
  export COMPOSE_PROJECT_NAME=whitewater-compose-test WHITEWATER_IMAGE=whitewater-compose-test:1
  trap 'cd "$compose_clone" && docker compose down --volumes --rmi all --timeout 1; rm -rf "$compose_clone"' EXIT
  git clone --quiet --config core.symlinks=false --config core.autocrlf=true . "$compose_clone"
  cd "$compose_clone" || die "cannot enter $compose_clone"
  ./dev help >/dev/null || die "./dev does not run in a clone that was made with git's settings for Windows"
  # .gitattributes has kept the line ends. An older clone, or an editor, has changed them nevertheless.
  git grep -Ilz '' | xargs -0 sed -i 's/\r\?$/\r/'
  step "docker compose up (5 to 15 minutes on two cores)"
  docker compose up --detach --wait || die "docker compose up has failed"
  docker compose exec -T ww-0 whitewater put greeting hello || die "the write has failed"
  docker compose exec -T ww-2 whitewater get greeting --expect hello || die "another member does not have the value"
  [ "$(docker compose exec -T ww-1 whitewater members | grep -cE ' (leader|follower) ')" = 3 ] || die "the cluster has not three voters"
  say "OK: docker compose up has started three members"
  step "docker compose up --scale (4 minutes)"
  python3 -B "$OLDPWD/test/package/compose_scale.py" || die "docker/compose.scale.yaml has failed"
}
