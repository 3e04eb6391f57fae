#!/bin/bash
# Writes one durable file after another until the host says stop, and then compares them all. Any error ends the check.
. "$LAB_WORK/guest/common.sh"

content() { head -c $((($1 % 4) * 70000 + 100)) "$LAB_WORK/random"; echo "$1"; }

write() {
  set +x
  head -c 300000 /dev/urandom > "$LAB_WORK/random"
  for ((i = 1; ; i++)); do
    content $i | dd of="$share/$i.new" bs=1M iflag=fullblock conv=fsync,excl status=none
    mv "$share/$i.new" "$share/$i"
    echo $i > "$LAB_WORK/written.new"
    mv "$LAB_WORK/written.new" "$LAB_WORK/written"
    [ ! -e "$LAB_WORK/go.stop" ] || break
    sleep 0.2
  done
}

compare() {
  set +x
  umount "$share"
  mount_ports
  [ "$(ls "$share" | wc -l)" = "$(cat "$LAB_WORK/written")" ]
  for i in $(ls "$share"); do content "$i" | cmp - "$share/$i"; done
}

check mount mount_ports timeo=50
LAB_CHECK_S=1200 check write write
mark ended
check compare compare
umount "$share"
