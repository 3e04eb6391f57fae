# ./bench layout: spread and coded volumes. Sourced by ./bench, whose variables and functions it uses.
# shellcheck shell=bash disable=SC2154

layout_parts=(coding writes disks reads rebuild gluster nodes)
declare -A node_pids gateway_pids
groups=()
mounts=()

clean_up_layout() {
  local one
  for one in ${groups[@]+"${groups[@]}"}; do rmdir "$one" || true; done
  for one in ${mounts[@]+"${mounts[@]}"}; do umount "$one" || true; done
  groups=() mounts=()
}

median() { sort -n | awk '{ all[NR] = $1 } END { print all[int((NR + 1) / 2)] }'; }
ratio() { awk -v a="$1" -v b="$2" 'BEGIN { printf "%.2f", a / b }'; }

# Clusters have the numbers 1 to 9, from which their directories and ports follow.
ask() { NASGATE_SECRET_FILE=$work/secret "${inside[@]}" "$nasgate" "${@:2}" --http-port $((18100 + $1)); }
target() { echo "$2=$address:$((12100 + $1)):$((12100 + $1)):/files"; }
load() { "${inside[@]}" dotnet "$program" "$2" --target "$(target "$1" nasgate)" "${@:3}"; }

status_of() {
  [ -s "$work/c$1/viewer" ] || ask "$1" token add "bench$1" --role viewer >"$work/c$1/viewer" 2>/dev/null || return
  "${inside[@]}" curl -fs --oauth2-bearer "$(<"$work/c$1/viewer")" "http://127.0.0.1:$((18100 + $1))/api/v1/status"
}

until_status() { until status_of "$1" | jq -e ".volumes[0] | $2" >/dev/null; do sleep 0.2; done; }

start_node() { # CLUSTER NODE
  local log=$work/c$1/n$2.log
  mkdir -p "$work/c$1"
  NASGATE_SECRET_FILE=$work/secret "${inside[@]}" "$nasgate" node --id "n$2" --data "$work/c$1/n$2/data" \
    --listen "127.0.0.1:$((20000 + $1 * 1000 + $2))" >"$log" 2>&1 &
  node_pids[$1.$2]=$!
  processes+=($!)
  until grep -qs '^nasgate: ready' "$log"; do kill -0 $! || { cat "$log" >&2; exit 1; }; sleep 0.05; done
}

serve() { # CLUSTER [OPTION...]
  local node list=
  for node in 1 2 3; do list+=${list:+,}n$node=127.0.0.1:$((20000 + ${nodes_of:-$1} * 1000 + node)); done
  rm -f "$work/c$1/gateway.log"
  data=c$1/gateway nfs_port=$((12100 + $1)) http_port=$((18100 + $1)) start_gateway serve --nodes "$list" --smb-port none "${@:2}"
  gateway_pids[$1]=$product
}

start_spread() { # CLUSTER NODES [OPTION OF THE GATEWAY...]
  local node
  for ((node = 1; node <= $2; node++)); do start_node "$1" $node; done
  serve "$1" "${@:3}"
  until_status "$1" '.state == "serving"'
  for ((node = 4; node <= $2; node++)); do
    ask "$1" node add "n$node=127.0.0.1:$((20000 + $1 * 1000 + node))" --for space --yes >/dev/null
  done
}

# code CLUSTER MEBIBYTES: waits until that much is coded. Newer content stays in copies, as it does in use.
code() {
  ask "$1" volume set files --protect 4+2 --cold-after 1s --yes >/dev/null
  until_status "$1" ".layout | .work == null and .codedBytes >= $(($2 << 20))"
  ask "$1" volume set files --cold-after 1d >/dev/null
}

kill_process() { { kill -KILL "$1"; wait "$1" || true; } 2>/dev/null; }
end_processes() { [ $# = 0 ] || { kill "$@" || true; wait "$@" || true; } 2>/dev/null; }

end_clusters() {
  end_processes "${gateway_pids[@]}"
  end_processes "${node_pids[@]}"
  node_pids=() gateway_pids=() processes=()
  clean_up_layout
  rm -rf --one-file-system "$work"/c?
}

layout_coding() { dotnet run -c Release --project "$root/tests/RowsBench" -p:RunAnalyzers=false -- coding; }

layout_writes() {
  echo "Nine nodes beside a volume on three that is not spread:"
  start_spread 1 9
  start_spread 2 3
  load 1 nfs --target "$(target 2 'three nodes')" --rounds "$rounds" --rest 7 --files 1000 2>/dev/null
}

layout_disks() {
  local device cluster node group round
  device=$(findmnt -no MAJ:MIN -T "$work" | tr -d ' ')
  [ -w /sys/fs/cgroup/blkio ] || { echo "disks: left out, as it needs the blkio controller of cgroup v1"; return; }
  for cluster in 3 6 9; do
    start_spread $cluster $cluster
    for ((node = 1; node <= cluster; node++)); do
      group=/sys/fs/cgroup/blkio/ngb-$$-$node
      mkdir "$group"
      groups+=("$group")
      echo "$device $((20 << 20))" >"$group/blkio.throttle.write_bps_device"
      echo "${node_pids[$cluster.$node]}" >"$group/cgroup.procs"
    done
    echo "$cluster nodes, each limited to 20 MiB/s: sequential writes at" \
      "$(for round in 1 2 3; do load $cluster write --megabytes $((cluster * 32)); done | median) MiB/s"
    end_clusters
  done
}

layout_reads() {
  local cluster round copies coded missing
  # The file is larger than the gateway's cache, and is in the page cache of the nodes.
  for cluster in 1 2 3; do
    start_spread $cluster 6 --memory 600M
    load $cluster write --megabytes 512 >/dev/null
    [ $cluster = 1 ] || code $cluster 512
  done
  kill_process "${node_pids[3.5]}"
  for ((round = -2; round < rounds; round++)); do
    for cluster in 1 2 3; do
      [ $round != 0 ] || rm "$work/c$cluster/rates"
      load $cluster read --megabytes 512 >>"$work/c$cluster/rates"
    done
  done
  copies=$(median <"$work/c1/rates") coded=$(median <"$work/c2/rates") missing=$(median <"$work/c3/rates")
  echo "Sequential reads: copies $copies MiB/s; 4+2 $coded MiB/s ($(ratio "$coded" "$copies"), target 0.8);" \
    "with a node missing $missing MiB/s ($(ratio "$missing" "$copies"), target 0.5)"
}

layout_rebuild() {
  local node whole during work_left
  start_spread 1 9
  load 1 write --megabytes 2048 >/dev/null
  code 1 2048
  coproc clients { load 1 durable; }
  turn() { echo >&"${clients[1]}"; read -r "$1" <&"${clients[0]}"; }
  turn whole
  for node in 9 8 7; do
    turn whole
    turn whole
    kill_process "${node_pids[1.$node]}"
    ask 1 node lost "n$node" >/dev/null
    turn during
    work_left=$(status_of 1 | jq -r '.volumes[0].layout.work | if . then "\(.bytesPerSecond / 1048576 | floor) MiB/s" else "ended" end')
    echo "Rebuild of n$node ($work_left): clients $during/s, before $whole/s ($(ratio "$during" "$whole"), target 0.7)"
    until_status 1 ".layout.nodes | length < $node"
  done
  eval "exec ${clients[1]}>&-"
}

layout_gluster() {
  local peer size totals=()
  used() { sync; du -scm "$@" | tail -1 | cut -f1; }
  start_spread 1 6
  ask 1 history on >/dev/null
  ask 1 quota set directory / --hard 1T >/dev/null
  # Each node has a journal and an open segment, whatever it stores. So content costs what the nodes grow by between two sizes.
  for size in 2048 4096; do
    head -c 2G /dev/urandom | ask 1 file put "/content$size" >/dev/null
    code 1 $size
    totals[size]=$(used "$work"/c1/n?)
    while sleep 12 && [ "$(used "$work"/c1/n?)" -lt "${totals[size]}" ]; do totals[size]=$(used "$work"/c1/n?); done
  done
  echo "Disk for a byte of content: nasgate $(ratio $((totals[4096] - totals[2048])) 2048); all of it for 4 GiB: ${totals[4096]} MiB"
  read -r -a peer <<<"$("${inside[@]}" "$root/tests/Bench/peers.sh" disperse "$work" "$address")"
  [ ${#peer[@]} -gt 0 ] || return 0
  "${inside[@]}" dotnet "$program" write "${peer[@]}" --megabytes 512 >/dev/null
  echo "Disk for a byte of content: GlusterFS $(ratio "$(used "$work"/brick?)" 512)"
  load 1 nfs "${peer[@]}" --rounds "$rounds" --rest 7 --files 500 --megabytes 128 2>/dev/null
}

# The gateways have the numbers of two clusters, and the nodes that of the first.
layout_nodes() {
  local count node round owner options
  for count in 3 100; do
    mkdir -p "$work/c1" "$work/c2"
    "${inside[@]}" etcd --data-dir "$work/c1/etcd" >"$work/c1/etcd.log" 2>&1 &
    node_pids[etcd]=$!
    for ((node = 1; node <= count; node++)); do
      mkdir "$work/c1/n$node"
      mount -t tmpfs -o "size=$((count == 3 ? 1024 : 160))m" tmpfs "$work/c1/n$node"
      mounts+=("$work/c1/n$node")
    done
    options=(--memory 600M --control etcd=http://127.0.0.1:2379)
    start_spread 1 $count "${options[@]}" --id g1
    load 1 write --megabytes 512 >/dev/null
    [ $count = 3 ] || code 1 512
    load 1 read --megabytes 512 >/dev/null
    echo "$count nodes: the owner has $(awk '/RssAnon/ { print int($2 / 1024) }' "/proc/$product/status") MiB of its own"
    for ((round = 0, owner = 1; round < rounds; round++, owner = 3 - owner)); do
      nodes_of=1 serve $((3 - owner)) "${options[@]}" --id g$((3 - owner))
      sleep 12 # until the lease is short
      kill_process "${gateway_pids[$owner]}"
      until_status $((3 - owner)) '.role == "owner" and .state == "serving"'
      load $((3 - owner)) read --megabytes 16 >/dev/null
      status_of $((3 - owner)) | jq -c '.volumes[0] | .. | objects | select(has("fenceMilliseconds"))'
      ask $((3 - owner)) status | sed -n 's/.*last takeover.* \([0-9]*\) ms.*/\1/p' >>"$work/c1/takeovers"
    done
    echo "$count nodes: a standby takes over in $(median <"$work/c1/takeovers") ms"
    end_clusters
  done
}

bench_layout() {
  local part parts=()
  rounds=5 nasgate=${NASGATE_COMMAND:-$root/nasgate}
  while [ $# -gt 0 ]; do
    case " ${layout_parts[*]} --rounds " in *" $1 "*) ;; *) echo "bench: $1 is none of ${layout_parts[*]}" >&2; exit 2 ;; esac
    if [ "$1" = --rounds ]; then rounds=$2; shift; else parts+=("$1"); fi
    shift
  done
  [ ${#parts[@]} -gt 0 ] || parts=("${layout_parts[@]}")
  [ "${parts[*]}" = coding ] || [ ${#inside[@]} -gt 0 ] || { echo "bench layout needs root, except for coding" >&2; exit 1; }
  trap 'end_clusters; report_steal || true; clean_up' EXIT
  for part in "${parts[@]}"; do
    "layout_$part"
    end_clusters
  done
}
