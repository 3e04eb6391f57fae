#!/bin/bash
# Runs a mount line as a person would paste it.
. "$LAB_WORK/guest/common.sh"

typed() {
  bash "$LAB_WORK/line"
  if touch /mnt/by-root; then return 1; fi
  setpriv --reuid 1000 --regid 100 --clear-groups sh -c 'echo hello > /mnt/hello'
  umount /mnt
}

# The guest has no init, which starts these on a real client.
start_locking
mark ready
await line
check typed typed
