# The loads. They go to $server, and use names that begin with $round. report.awk has the titles of their figures.
# shellcheck disable=SC2154 # run.sh sets the variables of a round.
declare -A machine_of=([nasgate]=1 [ganesha]=4 [gluster]=5 [samba]=8)

# note FIGURE EXPRESSION. The first rounds only warm up.
note() { [[ $round = warm* ]] || printf '%s\t%s\t%s\t%s\n' "$disks" "$1" "$server" "$(awk "BEGIN { print $2 }")" | tee -a "$results" >&2; }

nfs() { # COMMAND NAME [OPTION...]
  local mount_port=20048
  [ "$server" != nasgate ] || mount_port=2049
  client dotnet "$program" "$1" --target "$server=10.78.0.${machine_of[$server]}:2049:$mount_port:/files" \
    --name "$round-$2" --megabytes "$megabytes" "${@:3}"
}

# smbclient exits with 0 after most failed commands.
smb() {
  local machine=${machine_of[$server]} log=$site/smbclient.log
  if ! client smbclient "//10.78.0.$machine/files" -A "$site/$machine/credentials" --client-protection=off -t 120 \
    -c "prompt off; recurse on; $1" >"$log" 2>&1 || grep -q NT_STATUS_ "$log"; then
    grep -vE '^(put|get)ting file' "$log" >&2
    return 1
  fi
}

await_copies() { [ "$server" != nasgate ] || await "the third copy" has_all_copies; }

timed() { # FIGURE AMOUNT COMMAND...
  local began=$EPOCHREALTIME
  "${@:3}"
  note "$1" "$2 / ($EPOCHREALTIME - $began)"
}

measure_flushes() {
  local server=disk file=$site/1/${disks/mixed/ssd}/flushes count=300
  dd if=/dev/zero of="$file" bs=4k count=$count conv=fsync status=none
  timed flushes $count dd if=/dev/zero of="$file" bs=4k count=$count conv=notrunc oflag=dsync status=none
}

nfs_write() {
  local sent rate answered machine=${machine_of[$server]}
  sent=$(sent_bytes "$machine")
  read -r rate < <(nfs write large)
  answered=$EPOCHREALTIME
  await_copies
  note nfs-write "$megabytes / ($megabytes / $rate + $EPOCHREALTIME - $answered)"
  note sent "($(sent_bytes "$machine") - $sent) / $megabytes / 2 ^ 20"
}

put_large() {
  smb "put \"$source/large\" $round-put"
  await_copies
}

smb_write() { timed smb-write "$megabytes" put_large; }

nfs_creates() {
  local alone beside
  read -r alone beside < <(nfs creates creates)
  note creates "$alone"
  note creates-beside "$beside"
}

put_directory() { smb "mkdir $round-$1; cd $round-$1; lcd \"$2\"; mput *"; }

smb_small() { timed small "$small_files" put_directory small "$source/small"; }

nfs_tree() {
  local rate
  rate=$(nfs tree nfs-tree --directory "$source/tree")
  note nfs-tree "$rate"
}

smb_tree() {
  timed smb-tree "$tree_files" put_directory tree "$source/tree"
  await_copies
  drop_caches
  mkdir "$source/back"
  timed cold-tree "$tree_files" smb "cd $round-tree; lcd \"$source/back\"; mget *"
  diff -rq "$source/tree" "$source/back"
  rm -r "$source/back"
}

# Nasgate caches only content that was read.
nfs_cold() {
  local name writers=() writer rate
  for name in first second third; do
    nfs write "$name" >/dev/null &
    writers+=($!)
  done
  for writer in "${writers[@]}"; do wait "$writer"; done
  await_copies
  drop_caches
  rate=$(nfs read second)
  note cold-read "$rate"
}

# It needs both protocols on one volume, which only Nasgate has here.
both_churn() {
  local churn began times=() median longest
  nfs churn churn --files "$files" --depth 64 &
  churn=$!
  while kill -0 "$churn" 2>/dev/null; do
    began=${EPOCHREALTIME/./}
    smb "mkdir probe; rmdir probe"
    times+=($((${EPOCHREALTIME/./} - began)))
  done
  wait "$churn"
  read -r median longest < <(printf '%s\n' "${times[@]}" | datamash median 1 max 1)
  note mkdir-median "$median / 1e6"
  note mkdir-longest "$longest / 1e6"
}

has_received() { (($(received_bytes 3) >= $1)); }

# Without the open segment, which may be empty.
stored_bytes() { echo $(($(du -scB1 "$site/3/$data"/node*/volumes/*/slices-* | tail -n 1 | cut -f1) - (128 << 20))); }

# The rate counts from the first to the last tenth of the content, so it leaves out the start of the machine. Its disk has the rest
# within one window of heal.
refill_alone() {
  local bytes before sent began
  bytes=$(stored_bytes)
  lose_machine
  drop_caches
  before=$(received_bytes 3)
  join_machine 3 &
  await "the refill to begin" has_received $((before + bytes / 10))
  began=$EPOCHREALTIME sent=$(sent_bytes 1)
  await "the refill to end" has_received $((before + bytes * 9 / 10))
  note refill "0.8 * $bytes / 2 ^ 20 / ($EPOCHREALTIME - $began)"
  note refill-sent "($(sent_bytes 1) - $sent) / 0.8 / $bytes"
  wait $!
  await_copies
}

refill_beside_client() {
  local alone beside refilled
  alone=$(nfs write before-refill)
  await_copies
  refilled=$(($(received_bytes 3) + $(stored_bytes)))
  lose_machine
  join_machine 3
  await "the refill to begin" has_received $(($(received_bytes 3) + (16 << 20)))
  beside=$(nfs write during-refill)
  if has_received $((refilled + (megabytes << 20))); then
    echo "bench: the refill ended before the client's write, so that has no figure" >&2
  else
    note refill-client "$beside / $alone"
  fi
}

# It needs content, and with an added disk the reinstalled machine would keep most of it.
both_refill() {
  [[ $disks != mixed && $round != warm* ]] || return 0
  [ "$round" != 1 ] || megabytes=$((5 * megabytes)) nfs write content >/dev/null
  await_copies
  refill_alone
  refill_beside_client
}

run_phase() {
  local load
  declare -A protocols=([nasgate]="nfs smb both" [ganesha]=nfs [gluster]=nfs [samba]=smb)
  for load in ${protocols[$server]}; do
    declare -F "${load}_$1" >/dev/null || continue
    "${load}_$1"
    await_copies
    flush_disks
  done
}
