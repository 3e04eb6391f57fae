#!/bin/bash
# The first process of the client of scale-images.sh (User-Mode Linux). From the kernel's command line: LAB_WORK, LAB_LOAD, LAB_SECONDS.
# At the end, $LAB_WORK/result has the size of its files and what it wrote, in MiB.
programs=(/usr/lib/postgresql/*/bin)
export PATH=${programs[-1]}:/usr/sbin:/usr/bin:/sbin:/bin HOME=/root LC_ALL=C PGHOST=/run/sockets PGDATA=/run/nas/database PGUSER=postgres
mount -t proc proc /proc
mount -t tmpfs tmpfs /run
exec >"$LAB_WORK/guest.log" 2>&1
trap 'sync; halt -f -p' EXIT
set -e

written() { awk '$1 == "bytes:" { print int($7 / 1048576) }' /proc/self/mountstats; }
as_server() { setpriv --reuid postgres --regid users --clear-groups "$@"; }

# Each unit of 4 KiB has a checksum and its offset, so that writes of different sizes may overlap.
image=(--name image --filename aged --size 500M --direct 1 --verify crc32c --verify_interval 4k --verify_fatal 1 --verify_state_save 0 --thread)
prepare_fio() { fio "${image[@]}" --rw write --bs 1M --do_verify 0; }

run_fio() {
  fio "${image[@]}" --rw randwrite --bssplit 4k/40:16k/30:64k/30 --norandommap --rate ,5m --time_based --runtime "$LAB_SECONDS" --verify_backlog 4096
  fio "${image[@]}" --rw read --bs 1M
}

prepare_pgbench() {
  install -d -m 777 "$PGHOST"
  as_server initdb --data-checksums --no-sync
  as_server pg_ctl start -o "-k $PGHOST -c listen_addresses= -c dynamic_shared_memory_type=sysv -c max_wal_size=128MB"
  pgbench --initialize --init-steps dtGvp --scale 25
}

run_pgbench() {
  pgbench --client 4 --rate 150 --protocol prepared --time "$LAB_SECONDS"
  ln "$PGDATA/$(psql -Atc "select pg_relation_filepath('pgbench_accounts')")" aged
  as_server pg_ctl stop --timeout 300
  echo 3 >/proc/sys/vm/drop_caches
  pg_checksums --check
}

ip addr add 10.77.0.2/24 dev eth0
ip link set eth0 up
mkdir /run/nas
modprobe nfsv3
mount -t nfs -o vers=3,proto=tcp,port=2049,mountport=2049,nolock 10.77.0.1:/files /run/nas
cd /run/nas
"prepare_$LAB_LOAD"
sync
before=$(written)
: >"$LAB_WORK/begun"
"run_$LAB_LOAD"
echo "$(du -sm . | cut -f1) $(($(written) - before))" >"$LAB_WORK/result.new"
mv "$LAB_WORK/result.new" "$LAB_WORK/result"
