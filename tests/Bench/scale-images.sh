#!/usr/bin/env bash
# scale-images.sh DIRECTORY BENCH-PROGRAM NASGATE fio|pgbench on|off MINUTES: the space of one copy of 500 MiB that a kernel client overwrites,
# with the history on or off. Needs root, and a network namespace of its own.
set -euo pipefail
work=$1 program=$2 nasgate=$3 load=$4 history=$5 minutes=$6 pids=()
data=$work/data

ask() { "$nasgate" "$@" --data "$data"; }
# A segment may be deleted while it is counted.
mebibytes() { { du -scm "$@" 2>/dev/null || true; } | tail -n 1 | cut -f1; }

used() {
  ask status --json | jq '.volumes[0] | (.totalBytes - .availableBytes) / 1048576'
}

await() {
  until "$@"; do
    kill -0 "${pids[-1]}" || { tail "$work"/*.log >&2; exit 1; }
    sleep 2
  done
}

sample() {
  [ ! -e "$work/result" ] || return 0
  echo "$(mebibytes "$data"/node1/volumes/*/slices-*) $(mebibytes "$data/node1") $(used)" >>"$work/samples"
  return 1
}

mkdir -p "$work"
trap 'kill "${pids[@]}" 2>/dev/null || true; wait' EXIT
ip link set lo up
ip tuntap add tap0 mode tap
ip addr add 10.77.0.1/24 dev tap0
ip link set tap0 up
# The read cache is too small for the file.
"$nasgate" up --nodes 1 --data "$data" --listen 0.0.0.0 --smb-port none --memory 600M >"$work/gateway.log" 2>&1 &
pids+=($!)
await grep -qs '^nasgate: ready' "$work/gateway.log"
ask history "$history" >/dev/null
setsid timeout -k 5 $((minutes + 15))m "$(dirname "$0")/../Lab/run-uml.sh" linux.uml mem=1G root=/dev/root rootfstype=hostfs \
  rootflags=/ rw eth0=tuntap,tap0 con=null quiet "uml_dir=$work" umid=guest \
  "init=$(dirname "$0")/scale-images-guest.sh" "LAB_WORK=$work" "LAB_LOAD=$load" "LAB_SECONDS=$((minutes * 60))" </dev/null >"$work/console.log" 2>&1 &
pids+=($!)
await test -e "$work/begun"
await sample
read -r size written <"$work/result"
reads=$(dotnet "$program" scale read 2049)
ask verify >"$work/verify.log" || { cat "$work/verify.log" >&2; exit 1; }
awk -v name="$load, history $history" -v size="$size" -v written="$written" -v reads="$reads" '
  NR == 1 { first = $2 }
  { if ($1 > slices) slices = $1; if ($2 > node) node = $2; if ($3 > used) used = $3 }
  END {
    printf "%s: %d MiB written over %d MiB\n", name, written, size
    printf "  most space, times the size: df %.2f, slice segments %.2f, with the journal %.2f\n", used / size, slices / size, node / size
    printf "  growth, times what was written: %.2f\n  %s\n", (node - first) / written, reads
  }' "$work/samples"
