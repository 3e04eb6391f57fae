#!/bin/bash
# Writes on while nodes join a nearly full volume, until it has written more than was free before. Then it compares everything.
. "$LAB_WORK/guest/common.sh"

free_mib() { df -m --output=avail "$share" | tail -1; }

put() { { echo "$1"; cat /tmp/random; } | dd of="$share/more$1" bs=1M iflag=fullblock conv=fsync status=none; }

work() {
  mount_ports 'timeo=50'
  head -c 1048576 /dev/urandom > /tmp/random
  before=$(free_mib)
  put 0
  mark working
  for ((i = 1; i <= before + 20; i++)); do
    put $i
    # Slowly, so that the old space lasts while the nodes start.
    [ -e "$LAB_WORK/go.joined" ] || sleep 1
  done
  echo "$before MiB were free, $i MiB were written, and $(free_mib) MiB are free" > "$LAB_WORK/result"
  echo 3 > /proc/sys/vm/drop_caches
  for ((i = 0; i <= before + 20; i++)); do { echo $i; cat /tmp/random; } | cmp - "$share/more$i"; done
  umount "$share"
}

check fill work
measured "$(cat "$LAB_WORK/result")"
