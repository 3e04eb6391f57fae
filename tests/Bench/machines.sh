#!/usr/bin/env bash
# machines.sh DIRECTORY NASGATE ADDRESS NFS_PORT SMB_PORT HTTP_PORT PREFIX: a cluster made by `up`, `invite` and `join`, inside the network
# namespace of the caller, who ends its processes. The machines have the local addresses PREFIX1 to PREFIX3. The first one serves clients on
# ADDRESS and the given ports, and the others on the next ports.
# Prints the process id of the first when each machine has one copy of the volume.
set -euo pipefail
directory=$1 nasgate=$2 address=$3 nfs_port=$4 smb_port=$5 http_port=$6 prefix=$7
seconds_max=180

fail() {
  tail -n 20 "$directory"/m?.log >&2
  echo "bench: $1" >&2
  exit 1
}

on() { "$nasgate" "${@:2}" --data "$directory/m$1" --http-port $((http_port + $1 - 1)); }

# start NUMBER: sets "started".
start() {
  local number=$1 smb=none
  [ "$smb_port" = none ] || smb=$((smb_port + number - 1))
  NASGATE_SMB_SIGNING=enabled "$nasgate" up --data "$directory/m$number" --listen "$address" --nfs-port $((nfs_port + number - 1)) \
    --smb-port "$smb" --http-port $((http_port + number - 1)) --https-port none >"$directory/m$number.log" 2>&1 </dev/null &
  started=$!
  SECONDS=0
  until grep -qs '^nasgate: ready' "$directory/m$number.log"; do
    if ((SECONDS > seconds_max)) || ! kill -0 "$started" 2>/dev/null; then fail "machine $number did not start"; fi
    sleep 0.1
  done
}

# The first machine deletes its two extra copies when the others have theirs.
is_spread() {
  local copies=("$directory"/m?/node?/volumes/*/superblock)
  [ "${#copies[@]}" = 3 ] && [[ ${copies[1]} == "$directory"/m2/* && ${copies[2]} == "$directory"/m3/* ]]
}

mkdir -p "$directory"
start 1
first=$started
token=$(on 1 invite --name m1 --address "${prefix}1" | grep -o 'nasgate1-[^ ]*') || fail "invite failed"
for number in 2 3; do
  on "$number" join "${prefix}1" "$token" --name "m$number" --address "$prefix$number" --no-start >/dev/null || fail "join failed"
  start "$number"
done
SECONDS=0
until is_spread; do
  ((SECONDS < seconds_max)) || fail "the volume was not spread over the machines"
  sleep 0.5
done
echo "$first"
