# Machines with a network port of $mbit Mbit/s, an SSD and a spinning disk. Machine N has the address 10.78.0.N and the directory $site/N.
# Namespace 0 is the switch and the client.
: "${site:?}" "${mbit:?}" "${queues:?}"
namespace=ngh-$$ machines=()

# await WHAT COMMAND...
await() {
  local end=$((SECONDS + 300))
  until "${@:2}" >/dev/null 2>&1; do
    ((SECONDS < end)) || { tail -n 20 "$site"/*/*.log >&2; echo "bench: timed out waiting for $1" >&2; return 1; }
    sleep 0.02
  done
}

client() { ip netns exec "$namespace-0" "$@"; }

# on MACHINE COMMAND...: with its own /run and host name, so that each machine can have its rpcbind and glusterd.
on() {
  # shellcheck disable=SC2016
  ip netns exec "$namespace-$1" unshare --uts sh -ec 'mount -n --bind "$1" /run; hostname "$2"; shift 2; exec "$@"' - \
    "$site/$1/run" "m$1" "${@:2}"
}

# daemon MACHINE NAME COMMAND...
daemon() { on "$1" setsid --fork "${@:3}" >>"$site/$1/$2.log" 2>&1 </dev/null; }

listens() { [ -n "$(on "$1" ss -Hltn "sport = :$2")" ]; }

sent_bytes() { client cat "/sys/class/net/port$1/statistics/rx_bytes"; }

received_bytes() { client cat "/sys/class/net/port$1/statistics/tx_bytes"; }

# shape_port MACHINE DEVICE. The kernel may lack fq_codel, so a fair port is modelled by a second queue for packets below 2 KiB.
shape_port() {
  local rate="rate ${mbit}mbit burst 256k"
  if [ "$queues" = fifo ]; then
    echo "qdisc add dev $2 root tbf $rate latency 20ms"
  else
    echo "qdisc add dev $2 root handle 1: htb default 2"
    printf "class add dev $2 parent 1: classid 1:%s htb $rate cburst 256k quantum 65536\n" 1 2
    echo "filter add dev $2 parent 1: protocol ip u32 match u16 0 0xf800 at 2 flowid 1:1"
  fi | tc -n "$namespace-$1" -batch -
}

add_switch() {
  ip netns add "$namespace-0"
  machines+=(0)
  client sh -ec 'ip link set lo up; ip link add switch up type bridge; ip addr add 10.78.0.9/24 dev switch'
}

add_machine() {
  mkdir -p "$site/$1"/{run,ssd,hdd}
  ip netns add "$namespace-$1"
  machines+=("$1")
  client ip link add "port$1" up master switch type veth peer name eth0 netns "$namespace-$1"
  on "$1" sh -ec "ip link set lo up; ip addr add 10.78.0.$1/24 dev eth0; ip link set eth0 up"
  shape_port 0 "port$1"
  shape_port "$1" eth0
}

# Writes what a server has left in memory, so that the next phase does not pay for it.
flush_disks() { sync -f "$site"/*/hdd "$site"; }

drop_caches() {
  flush_disks
  vmtouch -qe "$site"/*/{ssd,hdd}
}

is_off() {
  local pids
  mapfile -t pids < <(ip netns pids "$namespace-$1")
  [ ${#pids[@]} = 0 ] || { kill -KILL "${pids[@]}"; return 1; }
}

remove_machines() {
  local machine
  end_disk_delays
  for machine in "${machines[@]}"; do
    [ -e "/run/netns/$namespace-$machine" ] || continue
    await "the end of machine $machine" is_off "$machine"
    ip netns del "$namespace-$machine"
  done
  machines=()
  remove_spinning_disks
  rm -rf --one-file-system "$site"
}
