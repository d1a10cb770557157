#!/usr/bin/env bash
# Runs three members of the installed package, with TLS between them, as docs/install.md describes. It writes through each member,
# kills all of them, and reads through another one after their restart. It needs namespaces of its own, whose end ends the members.
set -euo pipefail
# shellcheck source=tools/dev/common.sh
source tools/dev/common.sh

folder=$(mktemp -d)
pids=()

start_members() {
  local i
  for i in 1 2 3; do
    whitewater serve --name "ww-$i" --listen "127.0.0.$i:8090" --data-dir "$folder/$i" --peer-secret-file "$folder/secret" \
      --peers ww-1=127.0.0.1:8090,ww-2=127.0.0.2:8090,ww-3=127.0.0.3:8090 >>"$folder/$i.log" 2>&1 &
    pids[i]=$!
  done
  for i in 1 2 3; do
    SECONDS=0
    until whitewater put ready yes --endpoints "127.0.0.$i:8090" >/dev/null 2>&1; do
      [ "$SECONDS" -lt 120 ] || die "ww-$i does not answer after 120 s. The members' last lines: $(tail -n 5 "$folder"/*.log)"
      sleep 0.5
    done
  done
}

ip link set lo up
whitewater version
(umask 077 && openssl rand -hex 32 >"$folder/secret")
start_members
for i in 1 2 3; do whitewater put "key-$i" "välue $i" --endpoints "127.0.0.$i:8090"; done
disown -a # or bash reports each of them
kill -KILL "${pids[@]}"
for pid in "${pids[@]}"; do timeout 30 tail --pid "$pid" -f /dev/null; done
start_members
for i in 1 2 3; do
  value=$(whitewater get "key-$i" --value-only --endpoints "127.0.0.$((i % 3 + 1)):8090")
  [ "$value" = "välue $i" ] || die "key-$i is \"$value\" after the restart"
done
whitewater members --endpoints 127.0.0.1:8090
