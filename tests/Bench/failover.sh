#!/usr/bin/env bash
# failover.sh DIRECTORY NASGATE [OPTION...]: how long a client in the Linux kernel waits when the owner of a volume fails or hands over.
# Three machines and the client's network are network namespaces. The options are described in ./bench.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
work=$1 nasgate=$2
shift 2
rounds=15 rest=12 client=nfs cluster=serve events=power,leader,kill,stop,move overload=0 files=0 disks=ssd copy=0
while [ $# -gt 0 ]; do
  case $1 in
  --rounds | --rest | --client | --cluster | --events | --overload | --files | --disks | --copy) declare "${1#--}=${2:?bench: $1 needs a value}" ;;
  *) echo "bench: unknown option $1" >&2; exit 2 ;;
  esac
  shift 2
done

fail() { echo "bench failover: $*" >&2; exit 1; }
[[ $rounds =~ ^[1-9][0-9]*$ && $rest =~ ^[0-9]+$ && $overload =~ ^[0-9]+$ ]] || fail "--rounds, --rest and --overload take whole numbers"
[[ $client =~ ^(nfs|nfs4|smb)$ ]] || fail "--client is nfs, nfs4 or smb"
[[ $cluster =~ ^(serve|join)$ ]] || fail "--cluster is serve or join"
[[ $files = 0 || $cluster-$files =~ ^join-[0-9]+$ ]] || fail "--files takes a whole number, and needs --cluster join"
[[ $cluster-$disks =~ ^(.*-ssd|join-hdd)$ ]] || fail "--disks is ssd, or hdd with --cluster join"
[[ $copy =~ ^[0-9]+$ ]] || fail "--copy takes a whole number"
[[ ,$events =~ ^(,(power|leader|kill|move|stop))+$ ]] || fail "--events is a list of power, leader, kill, move and stop"
[ "$(id -u)" = 0 ] || fail "needs root, because it creates network namespaces"
tools=(linux.uml etcd curl)
[ "$overload" = 0 ] || tools+=(strace)
[ "$disks" = ssd ] || tools+=(gcc pkg-config)
for tool in "${tools[@]}"; do command -v "$tool" >/dev/null || fail "needs $tool: run ./bench peers"; done

. "$here/spinning-disks.sh"
net=ngf-$$
service=10.77.0.50
control=(--secret-file "$work/secret" --control etcd=http://10.77.0.11:2379,10.77.0.12:2379,10.77.0.13:2379)

on() { ip netns exec "$net-$1" "${@:2}"; }
end_all() { ip netns pids "$1" 2>/dev/null | xargs -r kill -KILL 2>/dev/null || true; }
is_gone() { ! kill -0 "$1" 2>/dev/null; }

clean_up() {
  end_disk_delays
  for namespace in "$net"{-1,-2,-3,}; do
    end_all "$namespace"
    ip netns del "$namespace" 2>/dev/null || true
  done
  remove_spinning_disks
}

# await WHAT COMMAND...
await() {
  local until=$((SECONDS + 180 + files / 2000))
  until "${@:2}"; do
    ((SECONDS < until)) || { tail -n 5 "$work"/*.log >&2; fail "timed out waiting for $1"; }
    sleep 0.25
  done
}

# start MACHINE NAME COMMAND...
start() {
  (
    setsid ip netns exec "$net-$1" unshare --uts sh -c 'hostname "$0" && exec "$@"' "m$1" "${@:3}" >>"$work/$2$1.log" 2>&1 </dev/null &
    echo $! >"$work/$2$1.pid"
  )
}

plug_in() {
  ip netns add "$net-$1"
  ip -n "$net" link add "v$1" type veth peer name eth0 address "02:00:00:00:00:1$1" netns "$net-$1"
  ip -n "$net" link set "v$1" master br0 up
  on "$1" sh -c "ip link set lo up; ip addr add 10.77.0.1$1/24 dev eth0; ip link set eth0 up"
}

# ask MACHINE COMMAND...
ask() {
  if [ "$cluster" = serve ]; then on "$1" "$nasgate" "${@:2}" --secret-file "$work/secret"
  else on "$1" "$nasgate" "${@:2}" --data "$work/m$1"; fi
}

start_gateway() {
  if [ "$cluster" = serve ]; then
    start "$1" gateway "$nasgate" serve --id "m$1" --data "$work/m$1" --listen 0.0.0.0 --address "files=$service/24@eth0" "${control[@]}"
  else
    start "$1" gateway "$nasgate" up --data "$work/m$1" --listen 0.0.0.0
  fi
}

boot() {
  local ip=10.77.0.1$1
  plug_in "$1"
  if [ "$cluster" = serve ]; then
    start "$1" etcd etcd --name "m$1" --data-dir "$work/etcd$1" --heartbeat-interval 50 --election-timeout 500 \
      --listen-peer-urls "http://$ip:2380" --initial-advertise-peer-urls "http://$ip:2380" \
      --listen-client-urls "http://$ip:2379" --advertise-client-urls "http://$ip:2379" \
      --initial-cluster m1=http://10.77.0.11:2380,m2=http://10.77.0.12:2380,m3=http://10.77.0.13:2380
    start "$1" node "$nasgate" node --id "n$1" --data "$work/node$1" --listen "$ip:7001" "${control[@]}"
  fi
  start_gateway "$1"
}

holders() {
  for machine in 1 2 3; do
    if ip -n "$net-$machine" -4 addr show eth0 2>/dev/null | grep " $service/" >/dev/null; then echo "$machine"; fi
  done
}

status_of() {
  [ -s "$work/viewer" ] || ask "$1" token add bench --role viewer >"$work/viewer" 2>/dev/null || return 0
  on "$1" curl -s -m 5 --oauth2-bearer "$(<"$work/viewer")" http://127.0.0.1:8080/api/v1/status | tr -d ' \n' || true
}

epoch() { status_of "$(holders)" | grep -o '"epoch":[0-9]*' | sed -n '1s/.*://p'; }
takes_part() { [[ $(status_of "$1") =~ \"role\":\"(owner|standby)\" ]]; }
is_whole() { [ "$(holders | wc -l)" = 1 ] && takes_part 1 && takes_part 2 && takes_part 3; }
has_written() { (($(wc -l <"$work/writes") > $1)); }
is_ready() { grep -qs '^nasgate: ready' "$work/gateway$1.log"; }

tolerates_failure() { [[ $(ask 1 machine list --json 2>/dev/null | tr -d ' \n') =~ \"tolerates\":1 ]]; }

has_checkpoints() { (($(cat "$work"/m1/logs/* 2>/dev/null | grep -c 'Checkpoint at entry') >= 2)); }

have_all() {
  [ "$(find "$work"/m?/gateway/rows -name data.mdb -size +$((files * 400))c | wc -l)" = 3 ] &&
    [ "$(ask 1 status | grep -c ', 0 entries behind\|no data to heal')" = 3 ]
}

# As in scale-files.sh. The machine has one node, because three would not fit beside those that join.
generate_files() {
  local process generator=$here/../../artifacts/bin/Gateway.RowsBench/release/Gateway.RowsBench.dll
  dotnet build "$here/../RowsBench" -c Release -v q -nologo -p:RunAnalyzers=false >&2
  process=$(cat "$work/gateway1.pid")
  ask 1 history off >/dev/null
  ask 1 file mkdir /many >/dev/null
  printf 'the first line of a text' | ask 1 file put /model >/dev/null
  # The journal lacks the generated files. This fills its first segment, which is then trimmed, so the standbys load a checkpoint.
  on 1 dotnet "$generator" scale small 2049 20000 >/dev/null
  kill "$process"
  await "the gateway to exit" is_gone "$process"
  rm "$work"/m1/logs/*
  dotnet "$generator" scale generate "$work"/m1/gateway/rows/*/ "$files"
  NASGATE_NODES=1 start_gateway 1
  await "two checkpoints" has_checkpoints
  ask 1 history on >/dev/null
}

create_by_join() {
  local token
  if ((files > 0)); then NASGATE_NODES=1 boot 1; else boot 1; fi
  await "the first machine" is_ready 1
  ((files == 0)) || generate_files
  token=$(ask 1 invite | grep -o 'nasgate1-[^ ]*')
  for machine in 2 3; do
    plug_in "$machine"
    start "$machine" gateway "$nasgate" join 10.77.0.11 "$token" --data "$work/m$machine"
    await "machine $machine to join" is_ready "$machine"
  done
  await "the copies" tolerates_failure
  ((files == 0)) || await "the rows and slices of the standbys" have_all
  ask 1 address add "$service" >/dev/null
}

create_by_serve() {
  (umask 077; od -An -N32 -tx1 /dev/urandom | tr -d ' \n' >"$work/secret")
  for machine in 1 2 3; do boot "$machine"; done
}

create_client() {
  local password=Bench-$RANDOM$RANDOM
  if [ "$client" = smb ]; then
    ask "$(holders)" user add bench --password-stdin <<<"$password" >/dev/null
    (umask 077; printf 'username=bench\npassword=%s\n' "$password" >"$work/credentials")
  fi
  [ "$client" != nfs4 ] || ask "$(holders)" setting set nfs4 on >/dev/null
  [ "$overload" = 0 ] || : >"$work/reads"
  : >"$work/writes"
  (setsid ip netns exec "$net" "$here/../Lab/run-uml.sh" linux.uml mem=256M root=/dev/root rootfstype=hostfs rootflags=/ rw \
    eth0=tuntap,tap0 con=null quiet "uml_dir=$work" umid=guest "init=$here/failover-guest.sh" \
    "LAB_WORK=$work" "LAB_CLIENT=$client" "LAB_SERVICE=$service" </dev/null >"$work/console.log" 2>&1 &)
  await "the client's first writes" has_written 5
}

# Another client overwrites a file of $copy MiB as fast as it can, and begins again when its connection breaks.
start_copy() {
  dotnet build "$here/Gateway.Bench.csproj" -c Release -v q -nologo -p:RunAnalyzers=false >&2
  ask "$(holders)" history off >/dev/null
  ip -n "$net" addr add 10.77.0.3/24 dev br0
  (setsid ip netns exec "$net" sh -c 'while :; do timeout 60 "$@"; done' - dotnet "$here/../../artifacts/bin/Gateway.Bench/release/Gateway.Bench.dll" \
    write --target "nasgate=$service:2049:2049:/files" --name copy --megabytes "$copy" >"$work/copies" 2>"$work/copy.log" </dev/null &)
  await "the first copy" test -s "$work/copies"
}

# etcd_field MACHINE FIELD
etcd_field() {
  on "$1" curl -s -m 5 -d '{}' "http://10.77.0.1$1:2379/v3/maintenance/status" | sed -n "s/.*\"$2\": *\"\([0-9]*\)\".*/\1/p"
}

# True when etcd's leader is on the machine. Otherwise asks the members to move it there; only the leader complies.
lead_at() {
  local member
  member=$(etcd_field "$1" member_id)
  [ -z "$member" ] || [ "$(etcd_field "$1" leader)" != "$member" ] || return 0
  for machine in 1 2 3; do
    on "$1" curl -s -m 5 -o /dev/null -d "{\"targetID\":\"$member\"}" "http://10.77.0.1$machine:2379/v3/maintenance/transfer-leadership"
  done
  return 1
}

# measure EVENT: prints the longest time between two writes, in seconds.
measure() {
  local owner before process
  await "an owner and two standbys" is_whole
  owner=$(holders)
  case $cluster-$1 in
  serve-leader) await "etcd's leader" lead_at "$owner" ;;
  serve-power) await "etcd's leader" lead_at $((owner % 3 + 1)) ;;
  esac
  sleep "$rest"
  await "an owner and two standbys" is_whole
  owner=$(holders)
  process=$(cat "$work/gateway$owner.pid")
  before=$(wc -l <"$work/writes")
  case $1 in
  power | leader) ip -n "$net" link set "v$owner" down; end_all "$net-$owner" ;;
  kill) kill -KILL "$process" ;;
  stop) kill -TERM "$process" ;;
  move) ask "$owner" volume move files --to "m$((owner % 3 + 1))" >/dev/null ;;
  esac
  await "the client to write again" has_written $(($(wc -l <"$work/writes") + 100))
  awk -v from="$before" 'NR > from && $1 - last > gap { gap = $1 - last } { last = $1 } END { printf "%.2f\n", gap }' "$work/writes"
  case $1 in
  power | leader) ip -n "$net" link del "v$owner"; ip netns del "$net-$owner"; boot "$owner" ;;
  kill | stop) await "the gateway to exit" is_gone "$process"; start_gateway "$owner" ;;
  esac
}

errors() { grep -c ' error ' "$work/writes" || true; }

run_events() {
  local failed first events_run=0
  first=$(epoch)
  printf '%s client, cluster by %s: the longest wait for a write, in seconds\n' "$client" "$cluster"
  printf '%-8s %7s %7s %7s  %s\n' event median worst errors rounds
  for event in ${events//,/ }; do
    # Members keep etcd's leader away from the owner themselves.
    [ "$cluster-$event" != join-leader ] || continue
    failed=$(errors)
    for ((round = 0; round < rounds; round++)); do measure "$event"; done >"$work/gaps"
    events_run=$((events_run + rounds))
    sort -n "$work/gaps" | awk -v event="$event" -v errors=$(($(errors) - failed)) -v all="$(xargs <"$work/gaps")" \
      '{ gap[NR] = $1 } END { printf "%-8s %7s %7s %7d  %s\n", event, gap[int(NR / 2) + 1], gap[NR], errors, all }'
  done
  await "an owner and two standbys" is_whole
  echo "$(($(epoch) - first)) new epochs for $events_run events"
  ((copy == 0)) || echo "the copy: median $(datamash median 1 <"$work/copies") MiB/s"
}

# Delays the flushes of the threads that write the journal, and leaves all other threads at full speed.
slow_down_flushes() {
  local name=gateway threads
  [ "$cluster" = join ] || name=node
  for machine in 1 2 3; do
    threads=$(grep -lx journal /proc/"$(cat "$work/$name$machine.pid")"/task/*/comm | cut -d/ -f5 | paste -sd,)
    start "$machine" strace strace -qq -o /dev/null -e trace=fdatasync -e inject=fdatasync:delay_exit=500000 -p "$threads"
  done
}

# The load comes and goes, because its onset is what meets a short lease.
run_overload() {
  local first last until=$((SECONDS + overload))
  first=$(epoch)
  slow_down_flushes
  while ((SECONDS < until)); do
    sleep 15
    for ((hog = 0; hog < 8 * $(nproc); hog++)); do ip netns exec "$net" timeout 45 sh -c 'while :; do :; done' & done
    wait
  done
  await "an owner and two standbys" is_whole
  last=$(epoch)
  echo "overload, $client client, cluster by $cluster: $((last - first)) takeovers, $(errors) errors in $(wc -l <"$work/writes") writes"
  [ "$last" = "$first" ] && [ "$(errors)" = 0 ]
}

trap clean_up EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
"$nasgate" --help >/dev/null
ip netns add "$net"
ip -n "$net" link add br0 type bridge
ip -n "$net" tuntap add tap0 mode tap
ip -n "$net" link set tap0 master br0 up
ip -n "$net" link set br0 up
# An image grows to its whole size, and three must fit on a tmpfs.
disk_size=$((4096 + 2 * copy + files / 256))M
[ "$disks" = ssd ] || for machine in 1 2 3; do add_spinning_disk "$work/disk$machine" "$work/m$machine" "$disk_size"; done
"create_by_$cluster"
await "an owner and two standbys" is_whole
create_client
((copy == 0)) || start_copy
if [ "$overload" = 0 ]; then run_events; else run_overload; fi
