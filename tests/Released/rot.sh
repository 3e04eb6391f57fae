#!/usr/bin/env bash
# rot.sh COMMIT: lets the program of a commit copy a rotten row into both checkpoints, and packs its data directory as COMMIT-rotten.bin.
# The file "order" is written as "pay 1000", and becomes "pay 9000" in the gateway's rows. Run it with "unshare --net --mount".
set -euo pipefail
here=$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")
program=$("$here/build.sh" "$1")
nasgate() { "$program" "$@" --data /mnt/data; }

start() {
  "$program" up --data /mnt/data >/mnt/output 2>&1 &
  trap 'kill $!' EXIT
  until grep -qs '^nasgate: ready' /mnt/output; do
    kill -0 $!
    sleep 1
  done
}

stop() {
  trap - EXIT
  kill $!
  wait
  rm /mnt/output
}

ip link set lo up
mount -t tmpfs -o size=400M tmpfs /mnt
start
echo 'pay 1000' | nasgate file put /order
nasgate history off
stop
LC_ALL=C sed -i 's/pay 1000/pay 9000/g' /mnt/data/gateway/rows/*/data.mdb

# So much journal that several checkpoints are written, and its beginning is trimmed.
start
token=$(nasgate token add filler --role admin --days 1)
head -c 30000 /dev/zero | tr '\0' z >/mnt/piece
for _ in $(seq 1000); do echo 'url = "http://127.0.0.1:8080/api/v1/volumes/files/content?path=/log&replace=true"'$'\n''upload-file = /mnt/piece'; done |
  curl --silent --show-error --fail --fail-early -H "Authorization: Bearer $token" --config - >/dev/null
nasgate verify
stop
python3 "$here/pack.py" /mnt/data "$here/$1-rotten.bin"
