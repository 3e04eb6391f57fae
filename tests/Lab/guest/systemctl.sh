#!/bin/bash
# Stands in for systemd in the guides: starts the command of a unit, as root and with its environment file.
set -eu

# The process holds the unit's lock until it exits.
start() {
  : > "$LAB_WORK/$1.log"
  exec 8> "/run/$1.lock"
  flock 8
  NASGATE_LOG_OUTPUT=stderr $(sed -n 's|^ExecStart=/usr/bin/||p' "$LAB_REPOSITORY/packaging/deb/$1.service") >> "$LAB_WORK/$1.log" 2>&1 &
  echo $! > "/run/$1.pid"
  exec 8>&-
}

case "$*" in
  daemon-reload) ;;
  'restart autofs')
    modprobe autofs4
    # The kernel recognizes the daemon by its process group, and children of the first process have none.
    setsid --wait automount
    ;;
  'enable --now --no-block etcd')
    set -a
    . /etc/default/etcd
    etcd > "$LAB_WORK/etcd.log" 2>&1 &
    ;;
  'enable --now nasgate'*) start "$3" ;;
  'start nasgate') start nasgate ;;
  'stop nasgate')
    kill "$(< /run/nasgate.pid)"
    flock /run/nasgate.lock true
    ;;
  'restart nasgate'*)
    for unit in "${@:2}"; do
      kill "$(< "/run/$unit.pid")"
      start "$unit"
    done
    ;;
  *)
    echo "the lab cannot run: systemctl $*" >&2
    exit 1
    ;;
esac
