#!/bin/sh
# Runs in the load's pod, and prints each JSON result below a mark. With "check", it reads every acknowledged write back after the puts.
#   puts.sh ENDPOINTS check|- ARGUMENT...
exec 2>&1 # one stream, so that no line of the other one comes between a mark and its result
endpoints=$1 mode=$2
shift 2
[ "$mode" != check ] || set -- "$@" --record /files/writes
whitewater-load put --endpoints "$endpoints" "$@" --quiet --json - >/files/1.json &
echo $! >/files/pid
wait
if [ "$mode" = check ]; then
  sleep 1
  whitewater-load check --endpoints "$endpoints" --record /files/writes --json - >/files/2.json
fi
for result in /files/*.json; do
  echo "== result"
  cat "$result"
done
