#!/usr/bin/env bash
# scale-files.sh DIRECTORY BENCH-PROGRAM NASGATE FILES: `up` with one node and so many files, in 2 GiB of memory with its page cache.
# Needs root, and a network namespace of its own.
set -euo pipefail
data=$1/data log=$1/log program=$2 nasgate=$3 files=$4 pid=
group=/sys/fs/cgroup/ngb-$$ limit=memory.max
[ ! -d /sys/fs/cgroup/memory ] || group=/sys/fs/cgroup/memory/ngb-$$ limit=memory.limit_in_bytes

ask() { "$nasgate" "$@" --data "$data"; }
now() { date +%s%3N; }
timed() { local began; began=$(now); "${@:2}" >/dev/null; echo "  $1: $(($(now) - began)) ms"; }
change() { printf '  %s: ' "$1"; "${@:2}" | dotnet "$program" scale change 12049 "$files"; }

await_lines() { # COUNT PATTERN FILE...
  until (($(cat "${@:3}" | grep -c "$2") >= $1)); do
    kill -0 "$pid" || { cat "$log" >&2; exit 1; }
    sleep 0.1
  done
}

start() {
  : >"$log"
  (echo "$BASHPID" >"$group/cgroup.procs"; exec "$nasgate" up --nodes 1 --data "$data" --nfs-port 12049 --smb-port none) >>"$log" 2>&1 &
  pid=$!
  await_lines 1 '^nasgate: ready' "$log"
}

stop() { [ -z "$pid" ] || { kill "$1" "$pid"; wait "$pid" 2>/dev/null || true; }; pid=; }
drop_cache() { sync -f "$data"; find "$data" -type f -exec dd if={} iflag=nocache count=0 status=none \;; }

ip link set lo up
mkdir -p "$1" "$group"
trap 'stop -KILL; rmdir "$group"' EXIT
echo $((2 << 30)) >"$group/$limit"
"$nasgate" --version >/dev/null

start
ask history off >/dev/null
ask file mkdir /many >/dev/null
printf 'the first line of a text' | ask file put /model >/dev/null
stop -TERM
dotnet "$program" scale generate "$data"/gateway/rows/*/ "$files"
drop_cache
start
ask history on >/dev/null
SECONDS=0
change "during two checkpoints of all rows" await_lines 2 'Checkpoint at entry' "$data"/logs/*
echo "  they took $SECONDS s"
change "afterwards" sleep 50

# For the rows this equals a power cut, because nothing is written to their file between two flushes.
stop -KILL
drop_cache
timed "start after a kill, without page cache" start
if grep 'ebuilding' "$data"/logs/*; then exit 1; fi
timed "a command that asks nothing" "$nasgate" --version
timed status ask status
timed snapshot ask snapshot add one
change "after the start" sleep 5
echo "  memory: $(awk '/RssAnon/ { print int($2 / 1024) }' "/proc/$pid/status") MiB of its own; node: $(du -sm "$data/node1" | cut -f1) MiB"
