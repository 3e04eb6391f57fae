#!/bin/bash
# Makes a private folder with all that a file can have, and deletes it when the host has a backup. Then compares what the host has restored.
. "$LAB_WORK/guest/common.sh"

over_smb() { smbclient "//$LAB_HOST/files" -A "$LAB_CREDENTIALS" -D team -c "$1"; }

describe() {
  cd "$share/team"
  find . -printf '%p %y %m %U %G %n %T@ %l\n' | sort
  find . -type f -printf '%p %s %b\n' | sort
  find . -type f -print0 | sort -z | xargs -0 md5sum
  getfacl -n . plan
  over_smb 'geteas plan'
  over_smb 'get plan:notes /tmp/read' > /dev/null
  cmp /tmp/notes /tmp/read
  rm /tmp/read
  cd /
}

begin() {
  mount_ports
  mkdir -m 750 "$share/team"
  cd "$share/team"
  head -c 3M /dev/urandom > plan
  dd if=plan of=sparse bs=1M seek=20 status=none
  for i in $(seq 100); do head -c 100K plan > "small-$i"; done
  ln plan hard
  ln -s plan soft
  chown 1234:200 sparse
  setfacl -m "u:$LAB_UID:rwx,d:g:200:r-x" .
  setfacl -m "u:$LAB_UID:rw,u:1235:r" plan
  head -c 200K /dev/urandom > /tmp/notes
  over_smb 'put /tmp/notes plan:notes; setea plan color red'
  touch -d 2020-02-02 sparse
  cd /
  umount "$share"
  mount_ports
  describe > /tmp/before
  grep -i color /tmp/before
  mark written
  await delete
  rm -r "$share/team"
  umount "$share"
  mark deleted
}

compare() {
  await compare
  LAB_HOST=$(cat "$LAB_WORK/owner")
  mount_ports
  describe > /tmp/after
  diff /tmp/before /tmp/after
  umount "$share"
}

require begin begin
check compare compare
