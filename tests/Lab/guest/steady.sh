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

  # One process for all files: to start one is slow in this kernel, and a long test leaves many files.
  python3 - "$share" "$LAB_WORK" <<'END'
import pathlib, sys
share, work = map(pathlib.Path, sys.argv[1:])
random, numbers = (work / 'random').read_bytes(), range(1, int((work / 'written').read_text()) + 1)
assert {file.name for file in share.glob('[!.]*')} == set(map(str, numbers)), 'files are missing, or too many'
for i in numbers:
    assert (share / str(i)).read_bytes() == random[:i % 4 * 70000 + 100] + b'%d\n' % i, f'{i} differs'
END
}

check mount mount_ports timeo=50
LAB_CHECK_S=1200 check write write
mark ended
check compare compare
umount "$share"
