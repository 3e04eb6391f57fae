#!/usr/bin/env bash
# scale-small.sh DIRECTORY BENCH-PROGRAM NASGATE FILES: the space of files of 1 to 4 KB on three nodes, in copies and then coded, without history.
# Needs a network namespace of its own.
set -euo pipefail
data=$1/data log=$1/log program=$2 nasgate=$3 files=$4

ask() { "$nasgate" "$@" --data "$data"; }

# What is allocated ahead reads as zeros.
measure() { cat "$data"/node?/volumes/*/slices-* | perl -e '$/ = \4096; $bytes += 4096 * /[^\0]/ while <STDIN>; print $bytes'; }

# report NAME BYTES-FOR-EACH-BYTE: waits until nothing is written for longer than the pause before a checkpoint.
report() {
  while [ -n "$(find "$data"/node? -name 'slices-*' -newermt '45 seconds ago')" ]; do sleep 5; done
  awk -v name="$files files, $1" -v ideal="$2" -v content="$content" -v stored="$(measure)" \
    'BEGIN { printf "%s: slices and checkpoints take %.2f times what large files would\n", name, stored / content / ideal }'
}

ip link set lo up
mkdir -p "$1"
"$nasgate" up --data "$data" --nfs-port 12049 --smb-port none >"$log" 2>&1 &
pid=$!
trap 'kill "$pid"; wait' EXIT
until grep -qs '^nasgate: ready' "$log"; do
  kill -0 "$pid" || { cat "$log" >&2; exit 1; }
  sleep 0.1
done
ask history off >/dev/null
content=$(dotnet "$program" scale small 12049 "$files")
report "three copies" 3
ask volume set files --protect 2+1 --cold-after 1s --yes --wait >/dev/null
report 2+1 1.5
