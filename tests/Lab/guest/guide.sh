#!/bin/bash
# A computer on which the commands of the manual are typed: a guest kernel, or namespaces of the host.
# Runs the script go.N, and returns its output in out.N and its exit code in mark.N.
set -eu

# The guides write to system directories. Those of the host must not change.
mount -t tmpfs tmpfs /run
cp -a /etc /run/etc
mount --bind /run/etc /etc
mount -t tmpfs tmpfs /usr/local/sbin
if [ -n "${LAB_HOST:-}" ]; then
  mount -t tmpfs tmpfs /srv
  mount -t tmpfs tmpfs /var/lib
else
  mkdir "$LAB_WORK/disk"
  mount --bind "$LAB_WORK/disk" /var/lib
fi
mkdir -p /run/rpcbind /run/lock /run/home /var/lib/nfs/sm /var/lib/nfs/sm.bak /etc/nasgate /etc/auto.master.d
: > /etc/fstab
grep -q '^nasgate:' /etc/passwd || echo 'nasgate:x:64001:64001::/var/lib/nasgate:/usr/sbin/nologin' >> /etc/passwd
export HOME=/run/home PATH=/usr/local/sbin:$PATH
cd "$HOME"

install -m 755 "$LAB_WORK/guest/systemctl.sh" /usr/local/sbin/systemctl
if [ -n "${LAB_HOST:-}" ]; then
  rpcbind
  rpc.statd --no-notify -n "$LAB_ADDRESS"
else
  ln -s "$LAB_PROGRAM" /usr/local/sbin/nasgate
fi

# Reading from a silent pipe pauses without starting a process, which is slow in a guest.
mkfifo /run/silent
touch "$LAB_WORK/mark.ready"
for ((next = 1; ; next++)); do
  until [ -e "$LAB_WORK/go.$next" ]; do read -rt 0.02 <> /run/silent || true; done
  code=0
  bash -e -o pipefail "$LAB_WORK/go.$next" > "$LAB_WORK/out.$next" 2>&1 < /dev/null || code=$?
  echo $code > "$LAB_WORK/code"
  mv "$LAB_WORK/code" "$LAB_WORK/mark.$next"
done
