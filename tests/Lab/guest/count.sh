#!/bin/bash
# Runs count.py until the host says stop, and then compares what it has made. Any error ends the check.
. "$LAB_WORK/guest/common.sh"

work() { python3 "$LAB_WORK/guest/count.py" "$1" "$share" "$LAB_WORK" "$LAB_GUEST"; }

compare() {
  umount "$share"
  mount_ports
  work compare
}

# "lost N locks" proves nothing: Linux also counts the processes that only wait for one. A lock that is lost fails count.py.
no_recovery_failed() { ! dmesg | grep -iE 'NFS.*(unhandled error|reclaim failed|state manager.* failed)'; }

require mount mount_ports timeo=50
LAB_CHECK_S=86400 check work work run
mark ended
await compare
check locks no_recovery_failed
check compare compare
umount "$share"
