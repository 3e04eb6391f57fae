#!/bin/bash
# On a hard mount, reading a file whose content is lost must end with an error.
# shellcheck source=/dev/null
. "$LAB_WORK/guest/common.sh"

read_lost() {
  mount_ports
  if cat "${share:?}/large" > /dev/null 2> /tmp/error; then return 1; fi
  grep 'Input/output error' /tmp/error
}

LAB_CHECK_S=60 check read read_lost
