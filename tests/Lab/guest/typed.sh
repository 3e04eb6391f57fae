#!/bin/bash
# Runs a mount line as a person would paste it.
. "$LAB_WORK/guest/common.sh"

typed() {
  bash "$LAB_WORK/line"
  echo hello > /mnt/hello
  umount /mnt
}

mark ready
await line
check typed typed
