#!/bin/bash
# Writes files, overwrites some after a snapshot, and then compares both states again and again until the host has had enough.
. "$LAB_WORK/guest/common.sh"

timed() {
  local began
  began=$(date +%s%3N)
  "$@"
  echo $(($(date +%s%3N) - began)) >> "$LAB_WORK/times"
}

work() {
  mount_ports 'timeo=50'
  mkdir /tmp/before "$share/data"
  for file in 1 2 3 4 5 6; do head -c $((6 * 1048576 + file)) /dev/urandom > "/tmp/before/$file"; done
  cp /tmp/before/* "$share/data"
  sync -f "$share"
  mark written
  until [ -e "$LAB_WORK/go.change" ]; do sleep 0.1; done
  cp -r /tmp/before /tmp/after
  head -c 4194304 /dev/urandom > /tmp/after/1
  cp /tmp/after/1 "$share/data"
  sync -f "$share"
  mark changed
  until [ -e "$LAB_WORK/go.compare" ]; do sleep 0.1; done
  round=0
  until [ -e "$LAB_WORK/go.stop" ] && [ $round -gt 1 ]; do
    echo 3 > /proc/sys/vm/drop_caches
    for file in 1 2 3 4 5 6; do
      timed cmp "/tmp/after/$file" "$share/data/$file"
      timed cmp "/tmp/before/$file" "$share/.snapshots/before/data/$file"
    done
    round=$((round + 1))
    [ $round != 1 ] || mark compared
  done
  umount "$share"
}

check spread work
measured "the slowest comparison of a file took $(sort -n "$LAB_WORK/times" | tail -1) ms"
