#!/bin/bash
# Runs count.py until the host says stop, and then compares what it has made. Any error ends the check.
. "$LAB_WORK/guest/common.sh"

work() { python3 "$LAB_WORK/guest/count.py" "$1" "$share" "$LAB_WORK" "$LAB_GUEST"; }

compare() {
  umount "$share"
  mount_ports
  work compare
}

no_lock_lost() { ! dmesg | grep -iE 'NFS.*(lost [0-9]+ locks|reclaim failed)'; }

require mount mount_ports timeo=50
LAB_CHECK_S=86400 check work work run
mark ended
await compare
check locks no_lock_lost
check compare compare
umount "$share"
