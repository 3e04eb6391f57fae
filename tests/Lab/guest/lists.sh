#!/bin/bash
# Groups and POSIX access control lists on a mount, by the tools that people use. Each check is one test of the host, which
# gives in LAB_MANY and LAB_ANN the credentials of two users of SMB.
. "$LAB_WORK/guest/common.sh"

as() { # as UID GROUP COMMAND...
  setpriv --reuid "$1" --regid "$2" --clear-groups "${@:3}"
}

refused() { if "$@"; then return 1; fi; }

has() { # has FILE ENTRY...: these and no others
  diff <(printf '%s\n' "${@:2}") <(getfacl -cnpE "$1" | grep .)
}

mount_smb() { # mount_smb CREDENTIALS
  mount -t cifs "//$LAB_HOST/files" /mnt/smb -o "credentials=$1,vers=3.1.1"
}

# The group that counts is the 17th: a request over NFS names the first 16.
many_groups() {
  cd "$share"
  mkdir -m 770 team
  chown 0:5017 team
  setpriv --reuid 4000 --regid 100 --groups "$(seq -s, 5001 5020)" touch team/f
  refused setpriv --reuid 4001 --regid 100 --groups "$(seq -s, 5001 5016)" touch team/g

  modprobe cifs
  mkdir /mnt/smb
  mount_smb "$LAB_MANY"
  touch /mnt/smb/team/g
  umount /mnt/smb
  [ "$(stat -c %u team/g)" = 4000 ]
  mount_smb "$LAB_ANN"
  refused touch /mnt/smb/team/h
  umount /mnt/smb
}

set_and_get() {
  cd "$share"
  echo x > f
  chmod 640 f
  setfacl -m u:1235:rwx f
  has f user::rw- user:1235:rwx group::r-- mask::rwx other::---
  [ "$(stat -c %a f)" = 670 ]
  as 1235 1235 sh -c 'echo y >> f'
  refused as 1236 1236 cat f
  chmod 600 f
  has f user::rw- user:1235:rwx group::r-- mask::--- other::---
  refused as 1235 1235 cat f
  refused as 1235 1235 setfacl -m u:1235:rwx f
  setfacl -b f # leaves the group what the mask left it
  has f user::rw- group::--- other::---
}

default_lists() {
  cd "$share"
  mkdir d
  chmod 755 d
  setfacl -m u:1235:rwx,d:u:1235:rwx,d:g:200:r-x,d:o::--- d
  has d user::rwx user:1235:rwx group::r-x mask::rwx other::r-x \
    default:user::rwx default:user:1235:rwx default:group::r-x default:group:200:r-x default:mask::rwx default:other::---
  umask 077
  echo x > d/f
  mkdir d/below
  has d/f user::rw- user:1235:rwx group::r-x group:200:r-x mask::rw- other::---
  diff <(getfacl -cnpd d) <(getfacl -cnpd d/below)
  as 1235 1235 sh -c 'echo y > d/f && echo z > d/below/g'
  as 1236 200 cat d/f
  refused as 1236 1236 cat d/f
  setfacl -k d
  has d user::rwx user:1235:rwx group::r-x mask::rwx other::r-x
}

all_lists() { find "$1" -print0 | sort -z | xargs -0 getfacl -n; }

copied() {
  modprobe loop
  truncate -s 32M /tmp/image
  mkfs.ext4 -q /tmp/image
  mkdir /mnt/ext4
  mount -o loop /tmp/image /mnt/ext4
  mkdir -p /mnt/ext4/tree/{open,closed}/deep
  cd /mnt/ext4/tree
  for i in $(seq 20); do echo "$i" > "open/deep/f$i"; done
  ln open/deep/f1 closed/hard
  setfacl -m u:1235:rwx,g:200:r-x open
  setfacl -d -m u:1235:rwx,g:200:---,m::r-x open
  setfacl -R -m u:1236:r-X,m::r-- open/deep
  setfacl -m g:300:rw- closed/hard
  setfacl -d -m o::--- closed
  rsync -aHAX /mnt/ext4/tree/ "$share/tree/"
  diff <(all_lists .) <(cd "$share/tree" && all_lists .)
  [ -z "$(rsync -aHAXni /mnt/ext4/tree/ "$share/tree/")" ]
}

# The host looks at the file over SMB, and lets one more user read it.
shown_over_smb() {
  cd "$share"
  echo x > seen
  chmod 640 seen
  chown 1234:100 seen
  setfacl -m u:1235:rw-,g:200:r-- seen
  mark seen
  await seen
  has seen user::rw- user:1235:rw- user:1236:r-- group::r-- group:200:r-- mask::rw- other::---
  as 1236 1236 cat seen
  refused as 1237 1237 cat seen

  # It is a Windows list now.
  chown 1234:100 seen
  chmod "$(stat -c %a seen)" seen
  as 1236 1236 cat seen
  setfacl -b seen
  refused as 1236 1236 cat seen
}

require mount mount_ports actimeo=0
check many-groups many_groups
check set-and-get set_and_get
check default-lists default_lists
check rsync copied
check smb shown_over_smb
cd /
umount "$share"
