#!/usr/bin/env bash
# ./bench hardware: joined machines and their peers on links with a rate, and on a model of a spinning disk.
#   run.sh WORK-DIRECTORY PROGRAM NASGATE [OPTION...] [DISKS...] [PHASE...]
set -euo pipefail
export LC_ALL=C.UTF-8
here=$(dirname "$(readlink -f "$0")")
site=$1/site source=$1/source results=$1/results.tsv program=$2 nasgate=$3
shift 3
mbit=1000 queues=fifo rounds=3 warm_up=1 megabytes=200 files=60000 small_files=200 tree='' setups=() phases=() peers=(ganesha gluster samba)

refuse() { echo "bench: $1" >&2; exit 2; }

while [ $# -gt 0 ]; do
  case $1 in
  --mbit | --rounds | --warm-up | --megabytes | --files)
    [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || refuse "$1 takes a positive number"
    option=${1#--}
    declare "${option/-/_}=$2"
    shift ;;
  --tree) tree=${2:-}; [ -d "$tree" ] || refuse "--tree takes a directory"; shift ;;
  --fair-ports) queues=fair ;;
  --no-peers) peers=() ;;
  ssd | hdd | mixed) setups+=("$1") ;;
  write | creates | small | tree | cold | churn | refill) phases+=("$1") ;;
  *) refuse "unknown option $1" ;;
  esac
  shift
done
[ ${#setups[@]} -gt 0 ] || setups=(ssd hdd mixed)
[ ${#phases[@]} -gt 0 ] || phases=(write creates small tree cold churn refill)
[ "$(id -u)" = 0 ] || refuse "hardware needs root"
for tool in etcd smbclient jq curl datamash vmtouch gcc pkg-config ${peers[0]+ganesha.nfsd glusterd smbd}; do
  command -v "$tool" >/dev/null || refuse "$tool is missing: run ./bench peers"
done
pkg-config fuse3 || refuse "libfuse3-dev is missing: run ./bench peers"

. "$here/../spinning-disks.sh"
. "$here/machines.sh"
. "$here/servers.sh"
. "$here/phases.sh"

make_source() {
  local runtime
  mkdir -p "$source"/{small,tree}
  head -c "${megabytes}M" /dev/urandom >"$source/large"
  head -c $((small_files * 4096)) /dev/urandom | split -b 4096 - "$source/small/"
  if [ -n "$tree" ]; then
    cp -rLT "$tree" "$source/tree"
  else
    runtime=$(dotnet --list-runtimes | sed -nE 's/^Microsoft.NETCore.App (\S+) \[(.*)\]/\2\/\1/p' | tail -n 1)
    cp -rL "$runtime" "$here/../../../docs" "$source/tree"
  fi
  tree_files=$(find "$source/tree" -type f | wc -l)
  echo "The tree has $tree_files files and $(du -sm --apparent-size "$source/tree" | cut -f1) MiB."
}

measure() {
  local servers=(nasgate) server round phase
  [ "$disks" = mixed ] || servers+=("${peers[@]}")
  add_switch
  for server in "${servers[@]}"; do "start_$server" "$disks"; done
  # Only Nasgate compiles its code while it runs.
  for round in $(seq -f 'warm%g' "$warm_up"); do
    for phase in "${phases[@]}"; do server=nasgate files=5000 run_phase "$phase"; done
  done
  for ((round = 1; round <= rounds; round++)); do
    measure_flushes
    for phase in "${phases[@]}"; do
      for server in "${servers[@]}"; do run_phase "$phase"; done
    done
    servers=("${servers[@]:1}" "${servers[0]}")
  done
  remove_machines
}

trap remove_machines EXIT
trap 'exit 130' INT
trap 'exit 143' TERM
"$nasgate" --version
make_source
for disks in "${setups[@]}"; do measure; done
datamash -s -g 1,2,3 median 4 iqr 4 <"$results" | awk -F '\t' -v mbit="$mbit" -v setups="${setups[*]}" -f "$here/report.awk"
