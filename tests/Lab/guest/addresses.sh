#!/bin/bash
# Mounts three addresses of one gateway: its own, the cluster's, and that of the volume "more". Then the host moves the volumes apart.
# If the kernel took two addresses for one server, it would send the requests of both to the first.
. "$LAB_WORK/guest/common.sh"

mount_all() {
  mkdir /mnt/own /mnt/more
  LAB_HOST=$LAB_OWN mount_ports timeo=50 /mnt/own
  mount_ports timeo=50
  mount -t nfs -o "vers=$nfs_version,timeo=50" "$LAB_MORE:/more" /mnt/more
  umount /mnt/own
}

write_under_locks() {
  exec 7> "$share/file" 8> /mnt/more/file
  flock 7
  flock 8
  mark locked
  await moved
  echo one | dd conv=fsync >&7
  echo two | dd conv=fsync >&8
  [ "$(cat "$share/file" /mnt/more/file)" = $'one\ntwo' ]
}

require mount mount_all
LAB_CHECK_S=240 check write write_under_locks
