#!/usr/bin/env bash
# smb.sh DIRECTORY ROUNDS MEGABYTES FILES: the load of `./bench smb`, inside a network namespace of its own.
#
# Samba on a local directory, unreplicated, against the product; the same client, alternating, medians and ratios.
# From the environment: PRODUCT_PORT, SAMBA_PORT, SAMBA_SHARE (its directory), ADDRESS, SMB_USER, SMB_PASSWORD, BENCH_PROGRAM.
# CLUSTER_PORT adds a cluster of the product, and GUEST=yes the kernel client.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
work=$1 rounds=$2 megabytes=$3 files=$4
results=$work/results.tsv
local=$work/client
type=$(stat -f -c %T "$work")
: >"$results"
mkdir -p "$local/small" "$local/back"
head -c "${megabytes}M" /dev/urandom >"$local/large"
for ((i = 0; i < files; i++)); do printf 'small file %d %4000d\n' "$i" 0 >"$local/small/f$i"; done
printf 'username=%s\npassword=%s\n' "$SMB_USER" "$SMB_PASSWORD" >"$work/credentials"

cluster=${CLUSTER_PORT:+cluster}

port_of() {
  case $1 in
  nasgate) echo "$PRODUCT_PORT" ;;
  cluster) echo "$CLUSTER_PORT" ;;
  *) echo "$SAMBA_PORT" ;;
  esac
}

protection_of() { # as smbclient says it
  case $1 in
  plain) echo --client-protection=off ;;
  signed) echo --client-protection=sign ;;
  sealed) echo --client-protection=encrypt ;;
  esac
}

client() { # client SERVER PROTECTION COMMANDS
  smbclient "//$ADDRESS/files" -p "$(port_of "$1")" -A "$work/credentials" "$(protection_of "$2")" -m SMB3 -c "$3" >"$work/smbclient.log" 2>&1 ||
    { cat "$work/smbclient.log" >&2; return 1; }
}

# note SERVER PHASE AMOUNT UNIT NANOSECONDS: one figure, amount per second.
note() { awk -v OFS='\t' -v s="$1" -v p="$2" -v a="$3" -v u="$4" -v t="$5" 'BEGIN { print p, s, a * 1e9 / t, u }' >>"$results"; }

# timed SERVER PHASE AMOUNT UNIT COMMAND...: also sets "took".
timed() {
  local began
  began=$(date +%s%N)
  "${@:5}"
  took=$(($(date +%s%N) - began))
  note "${@:1:4}" "$took"
}

# A virtual machine gets memory from its host at the first touch, which takes longer than copying into it. Without this, a server that
# overwrites its last file would use warm pages, and one that keeps it cold ones.
warm_memory() {
  [ "$type" = tmpfs ] || return 0
  fallocate -l "$((4 * megabytes))M" "$work/warm"
  rm "$work/warm"
}

# No server can store a copy while the client still starts and logs on. And the answer does not wait for the end of the third copy.
store_two_copies() { # store_two_copies CLIENT_PID
  local behind_max=56 third # MiB, ReplicationOptions.StragglerBytesMax
  third=$((megabytes > behind_max ? megabytes - behind_max : 0))
  while [ ! -e "$SAMBA_SHARE/large" ] && kill -0 "$1" 2>/dev/null; do sleep 0.005; done
  printf 'of=%s\ncount=%d\n' "$work/copy.1" "$megabytes" "$work/copy.2" "$third" |
    xargs -d '\n' -n 2 -P 2 dd if=/dev/zero bs=1M conv=fdatasync status=none
}

# put SERVER PROTECTION. The server "durable" is Samba, while two dd store the other two copies.
put() {
  client "$1" "$2" "put $local/large large" &
  local putting=$!
  [ "$1" != durable ] || store_two_copies "$putting"
  wait "$putting"
}

# small SERVER PHASE FLUSHES COMMANDS. A durable server waits for so many flushes of a majority for each file.
small() {
  timed "$1" "$2" "$files" files/s client "$1" signed "$4"
  [ "$1" != samba ] || note durable "$2" "$files" files/s $((took + files * $3 * flush))
}

smbclient_round() {
  local server protection flush
  for protection in plain signed sealed; do
    for server in "$@" durable; do
      client "$server" plain 'del large' 2>/dev/null || true
      warm_memory
      timed "$server" "put-$protection" "$megabytes" MiB/s put "$server" "$protection"
    done
    rm "$work"/copy.[12]
    for server in "$@"; do
      timed "$server" "get-$protection" "$megabytes" MiB/s client "$server" "$protection" "get large /dev/null"
    done
  done
  flush=$(dotnet "$BENCH_PROGRAM" flush --directory "$work")
  for server in "$@"; do
    small "$server" small-create 2 "prompt off; recurse on; lcd $local; mput small"
    small "$server" small-read 0 "prompt off; recurse on; lcd $local/back; mget small"
    small "$server" small-delete 1 "deltree small"
    rm -rf "$local/back/small"
  done
}

for ((round = 0; round <= rounds; round++)); do
  [ "$round" != 1 ] || : >"$results" # the first was to warm up
  if ((round % 2)); then smbclient_round samba nasgate $cluster; else smbclient_round $cluster nasgate samba; fi
done

if [ "${GUEST:-no}" = yes ]; then
  "$here/smb-guest.sh" "$work" "$rounds" "$((megabytes / 4))" "$files" >>"$results"
fi

# "durable" is Samba with the work of three durable copies added, against Samba alone.
report() { awk -F'\t' -v type="$type" -v product="$1" '
  function quantile(list, share, n, sorted, i, j, t, at) {
    n = split(list, sorted, " ")
    for (i = 2; i <= n; i++) { t = sorted[i] + 0; for (j = i - 1; j > 0 && sorted[j] + 0 > t; j--) sorted[j + 1] = sorted[j]; sorted[j + 1] = t }
    at = 1 + share * (n - 1); i = int(at)
    return sorted[i] + (at - i) * (sorted[i + 1] - sorted[i])
  }
  function spread(list) { return 50 * (quantile(list, 0.75) - quantile(list, 0.25)) / quantile(list, 0.5) }
  { value[$1, $2] = value[$1, $2] " " $3; unit[$1] = $4; if (!seen[$1]++) order[++count] = $1 }
  END {
    printf "%-22s %8s %13s %13s %6s %7s %6s\n", "phase", "unit", product, "samba", "ratio", "durable", "target"
    for (i = 1; i <= count; i++) {
      phase = order[i]
      ours = quantile(value[phase, product], 0.5); theirs = quantile(value[phase, "samba"], 0.5)
      target = phase ~ /get|read/ && phase !~ /small/ ? 0.8 : 0.5
      if (phase ~ /^put/ && type == "tmpfs") target = 0.8
      if (phase ~ /^small/) target = 1
      durable = (phase, "durable") in value ? sprintf("%.2f", quantile(value[phase, "durable"], 0.5) / theirs) : ""
      verdict = product == "cluster" ? "" : sprintf("%6.1f %s", target, ours / theirs >= target ? "met" : "MISSED")
      printf "%-22s %8s %8.0f ±%2.0f%% %8.0f ±%2.0f%% %6.2f %7s %s\n", phase, unit[phase], ours, spread(value[phase, product]),
        theirs, spread(value[phase, "samba"]), ours / theirs, durable, verdict
    }
  }' "$results"; }

[ -z "$cluster" ] || { report cluster; echo; }
report nasgate
