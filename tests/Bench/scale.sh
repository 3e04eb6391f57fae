#!/usr/bin/env bash
# ./bench scale: counts what an event costs, at two sizes ten times apart.
#   scale.sh WORK-DIRECTORY PROGRAM NASGATE [OPTION...] [PART...]
set -euo pipefail
data=$1/scale program=$2 nasgate=$3
shift 3
segments=150000 slices=300000 files=20000000 minutes=20 parts=()
while [ $# -gt 0 ]; do
  case $1 in
  --segments) segments=$2; shift ;;
  --slices) slices=$2; shift ;;
  --files) files=$2; shift ;;
  --minutes) minutes=$2; shift ;;
  node | sparse | refill | rebuild | small | files | generations | images) parts+=("$1") ;;
  *) echo "bench: unknown option $1" >&2; exit 2 ;;
  esac
  shift
done
[ ${#parts[@]} -gt 0 ] || parts=(node sparse refill rebuild small files generations images)
ulimit -n 1024

step() { dotnet "$program" scale "$1" "$data" "${@:2}"; }

alone() { unshare --net "$(dirname "$0")/scale-$1.sh" "$data" "$program" "$nasgate" "${@:2}"; }

overwrite_images() {
  local run
  for run in {fio,pgbench}/{off,on}; do
    alone images "${run%/*}" "${run#*/}" "$minutes"
    rm -rf --one-file-system "$data"
  done
}

start_twice() { # PART SEGMENTS STRIDE
  local start
  step hollow "$2" "$3"
  sync -f "$data"
  for start in first second; do
    printf '%-22s' "$1, $start start"
    step start
  done
}

for part in "${parts[@]}"; do
  [ "$part" != images ] || { overwrite_images; continue; }
  for divisor in 10 1; do
    case $part in
    node) start_twice node $((segments / divisor)) 1 ;;
    sparse) start_twice sparse $((segments / divisor)) 20 ;;
    refill | rebuild) printf '%-22s' "$part"; step "$part" $((slices / divisor)) ;;
    small) alone small $((slices / divisor)) ;;
    files) alone files $((files / divisor)) ;;
    generations) step generations $((files / 1000 / divisor)) ;;
    esac
    rm -rf --one-file-system "$data"
  done
done
