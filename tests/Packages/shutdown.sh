#!/usr/bin/env bash
# Boots systemd with the units of the package in User-Mode Linux, powers it off, and checks the order in which they start and stop.
# The guest has no network, cannot write to this machine's files outside one directory, and sees only the units that are made here.
# A script stands in for the program, and a tmpfs with the option _netdev for each network file system.
set -uo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
work=$(mktemp -d "/var/tmp/nasgate-lab-${LAB_RUN:-$$}-shutdown.XXXXXX") || exit
trap 'rm -rf "$work"' EXIT
chmod 755 "$work"
passed=0 failed=0

# The guest's init: mounts what systemd writes to, and the directory of the machine at /mnt.
cat >"$work/init" <<'END'
#!/bin/sh
mount -t hostfs -o "$MACHINE" none /mnt
for directory in /run /tmp /var /etc/systemd /lib/systemd/system-generators; do mount -t tmpfs tmpfs $directory; done
mkdir /var/tmp /var/lib
export SYSTEMD_UNIT_PATH=/mnt/units
exec /lib/systemd/systemd --unit=test.target --log-target=console --log-level=notice --show-status=no
END

# note EVENT: appends it to the events of the machine.
cat >"$work/note" <<'END'
#!/bin/sh
echo "$*" >>/mnt/events
END

# program NAME: is ready only when logins are allowed, or after a minute, as during a long recovery. systemd signals the other processes
# of a service after the main one, and so may also reach the one that writes the last note.
cat >"$work/program" <<'END'
#!/bin/sh
trap 'trap "" TERM; /mnt/note "$1 stopped"; exit' TERM
for _ in $(seq 600); do grep -qx 'logins allowed' /mnt/events && break; sleep 0.1; done
/mnt/note "$1 ready"
systemd-notify --ready
while :; do sleep 1 & wait; done
END
chmod 755 "$work"/{init,note,program}

# unit NAME LINE...
unit() { printf '%s\n' "${@:2}" >>"$machine/units/$1"; }

remote_mount() { unit "$1.mount" '[Mount]' What=tmpfs "Where=/${1//-//}" Type=tmpfs Options=_netdev; }

# prepare NAME SERVICE...: a machine on which a program uses a network file system, and needs a while to save when it is stopped.
prepare() {
  local service
  machine=$work/$1
  shift
  mkdir -p "$machine/units" && cp "$work"/{note,program} "$machine" && install -m 666 /dev/null "$machine/events"
  cp /lib/systemd/system/{basic,sysinit,local-fs,local-fs-pre,remote-fs,remote-fs-pre,network,network-online,shutdown,umount,final,poweroff}.target \
    /lib/systemd/system/systemd-poweroff.service "$root"/packaging/deb/*.service "$machine/units"
  unit etcd.service '[Service]' Type=notify
  for service in "$@"; do
    # The guest has no user nasgate. The rest of the sandbox stays.
    unit "$service.service" '[Service]' ExecStart= "ExecStart=/mnt/program $service" NotifyAccess=all User= PrivateDevices=no
    unit poweroff.service '[Unit]' "After=$service.service"
    unit test.target '[Unit]' "Wants=$service.service"
  done
  remote_mount var-files
  unit user.service '[Unit]' RequiresMountsFor=/var/files '[Service]' Type=oneshot RemainAfterExit=yes ExecStart=/bin/true \
    'ExecStop=/bin/sleep 3' 'ExecStop=/mnt/note saved'
  unit logins.service '[Unit]' After=remote-fs.target '[Service]' Type=oneshot 'ExecStart=/mnt/note logins allowed'
  unit poweroff.service '[Unit]' After=user.service '[Service]' \
    "ExecStart=/bin/sh -c 'while systemctl list-jobs | grep -F .service; do sleep 0.2; done; systemctl start --no-block --job-mode=replace-irreversibly poweroff.target'"
  unit test.target '[Unit]' 'Wants=basic.target remote-fs.target remote-fs-pre.target logins.service user.service poweroff.service'
}

boot() {
  HOME=$machine timeout -s KILL 300 "$root/tests/Lab/run-uml.sh" linux.uml mem=256M root=/dev/root rootfstype=hostfs rootflags=/ ro \
    "init=$work/init" "MACHINE=$machine" con=null con0=null,fd:1 quiet </dev/null 2>&1 | cat >"$machine/console"
  ! grep -i 'ordering cycle' "$machine/console"
}

# in_order EVENT...
in_order() { [ "$(printf '%s\n' "$@" | grep -xFf - "$machine/events")" = "$(printf '%s\n' "$@")" ]; }

outlast_mounts() {
  local service
  prepare "$1" "$@" && boot || return
  for service in "$@"; do in_order 'logins allowed' "$service ready" saved "$service stopped" || return; done
}

starts_with_data_on_a_network_disk() {
  prepare network-disk nasgate && remote_mount var-lib-nasgate && boot && in_order 'nasgate ready' 'nasgate stopped'
}

check() {
  if "${@:2}"; then
    passed=$((passed + 1))
    echo "$1: passed"
  else
    failed=$((failed + 1))
    tail -n 30 "$machine/console" "$machine/events"
    echo "$1: FAILED"
  fi
}

check 'one service outlasts the mounts, and delays no login' outlast_mounts nasgate
check 'separate services outlast the mounts, and delay no login' outlast_mounts nasgate-gateway nasgate-node etcd
check 'a data directory on a network disk makes no cycle' starts_with_data_on_a_network_disk
echo "$passed passed, $failed failed"
[ "$failed" = 0 ]
