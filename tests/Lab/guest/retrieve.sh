#!/bin/bash
# Makes a private folder with all that a file can have, and deletes it when the host has a backup. Then compares what the host has restored.
. "$LAB_WORK/guest/common.sh"

smb=/mnt/smb

describe() {
  cd "$share/team"
  find . -printf '%p %y %m %U %G %n %T@ %l\n' | sort
  find . -type f -printf '%p %s %b\n' | sort
  find . -type f -print0 | sort -z | xargs -0 md5sum
  getfacl -n . plan
  getfattr -d "$smb/team/plan"
  md5sum "$smb/team/plan:notes"
  cd /
}

mount_both() {
  mkdir -p $smb
  mount_ports timeo=50
  mount -t cifs "//$LAB_HOST/files" $smb -o "credentials=$LAB_CREDENTIALS,vers=3.1.1,nomapposix"
}

begin() {
  mount_both
  mkdir -m 750 "$share/team"
  cd "$share/team"
  head -c 3M /dev/urandom > plan
  dd if=plan of=sparse bs=1M seek=20 status=none
  for i in $(seq 200); do head -c 100K plan > "small-$i"; done
  ln plan hard
  ln -s plan soft
  chown 1234:200 sparse
  setfacl -m "u:$LAB_UID:rwx,d:g:200:r-x" .
  setfacl -m "u:$LAB_UID:rw,u:1235:r" plan
  head -c 200K /dev/urandom > "$smb/team/plan:notes"
  setfattr -n user.color -v red "$smb/team/plan"
  touch -d 2020-02-02 sparse
  cd /
  umount "$share" $smb
  mount_both
  describe > /tmp/before
  grep -i color /tmp/before
  mark written
  await delete
  rm -r "$share/team"
  umount "$share" $smb
  mark deleted
}

compare() {
  await compare
  mount_both
  describe | diff /tmp/before -
  umount "$share" $smb
}

require begin begin
check compare compare
