#!/bin/bash
# Stands in for systemd in the guides: starts the command of a unit, as root and with its environment file.
set -eu
unit=${*: -1}
case "$*" in
  daemon-reload) ;;
  'restart autofs')
    modprobe autofs4
    automount
    ;;
  'enable --now --no-block etcd')
    set -a
    . /etc/default/etcd
    etcd > "$LAB_WORK/etcd.log" 2>&1 &
    ;;
  'enable --now nasgate-'*)
    $(sed -n 's|^ExecStart=/usr/bin/||p' "$LAB_REPOSITORY/packaging/deb/$unit.service") > "$LAB_WORK/$unit.log" 2>&1 &
    ;;
  *)
    echo "the lab cannot run: systemctl $*" >&2
    exit 1
    ;;
esac
