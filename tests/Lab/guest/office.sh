#!/bin/bash
# Tries each person of $LAB_WORK/people (name, uid, file of credentials) on each of LAB_FOLDERS, now and in the snapshot "day".
# It writes what they could do to $LAB_WORK/seen. Then it mounts the shares Scans and Inbox as a guest.
. "$LAB_WORK/guest/common.sh"

try() { # try CLIENT PERSON MOUNT COMMAND...
  local folder now past
  for folder in ${LAB_FOLDERS//,/ }; do
    now=none past=none
    "${@:4}" cat "$3/$folder/f" && now=read
    "${@:4}" sh -c "echo x >> $3/$folder/f" && now=write
    "${@:4}" cat "$3/.snapshots/day/$folder/f" && past=read
    echo "$1 $2 $folder $now $past" >> "$LAB_WORK/seen"
  done
}

people() {
  modprobe cifs
  mkdir /mnt/smb
  mount_ports
  while read -r name uid credentials; do
    try nfs "$name" "$share" setpriv --reuid "$uid" --regid 100 --clear-groups
    mount -t cifs "//$LAB_HOST/files" /mnt/smb -o "credentials=$credentials,vers=3.1.1"
    try cifs "$name" /mnt/smb env
    umount /mnt/smb
  done < "$LAB_WORK/people"
  try nfs root "$share" env
}

guests() {
  for options in guest username=guest,password= username=guest,password=any; do
    mount -t cifs "//$LAB_HOST/Scans" /mnt/smb -o "$options"
    echo page > /mnt/smb/page
    umount /mnt/smb
    if mount -t cifs "//$LAB_HOST/files" /mnt/smb -o "$options"; then return 1; fi
  done

  mount -t cifs "//$LAB_HOST/Inbox" /mnt/smb -o guest
  echo page > /mnt/smb/part
  echo more >> /mnt/smb/part
  mv /mnt/smb/part /mnt/smb/scan
  umount /mnt/smb
  mount -t cifs "//$LAB_HOST/Inbox" /mnt/smb -o guest
  [ -z "$(ls /mnt/smb)" ]
  if cat /mnt/smb/scan || rm -f /mnt/smb/scan || echo forged > /mnt/smb/scan; then return 1; fi
  umount /mnt/smb
}

await people
check people people
check guests guests
