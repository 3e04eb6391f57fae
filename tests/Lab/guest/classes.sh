#!/bin/bash
# Writes files in and beside a directory with its own protection, and reads them on the same mount after a stop of the volume.
. "$LAB_WORK/guest/common.sh"

work() {
  mount_ports 'timeo=20'
  head -c 4194304 /dev/urandom > /tmp/random
  mkdir -p "$share/old/before" "$share/new"
  mark made
  await write
  mv "$share/old" "$share/archive"
  cp /tmp/random "$share/archive/before/buffered"
  dd if=/tmp/random of="$share/archive/direct" bs=1M oflag=direct,sync status=none
  mv "$share/archive/direct" "$share/new/moved"
  cp /tmp/random "$share/new/plain"
  sync -f "$share"
  mark written
  await stopped
  echo 3 > /proc/sys/vm/drop_caches
  if cat "$share/new/plain" > /dev/null; then false; fi
  mark refused
  await started
  for file in archive/before/buffered new/moved new/plain; do cmp /tmp/random "$share/$file"; done
  umount "$share"
}

check classes work
