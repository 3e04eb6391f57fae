#!/bin/bash
# The server from which the guide moves: Samba and NFS-Ganesha on /srv/data of a guest.
#   old-server.sh start        makes users, files and shares, and leaves smb.conf and exports in the current directory
#   old-server.sh try ADDRESS  prints what each user may do there, over SMB and NFS
set -eu
users=(ann bob carl)

make_files() {
  groupadd -g 2001 accounting
  useradd -M -u 1001 -G accounting ann
  useradd -M -u 1002 -G accounting bob
  useradd -M -u 1003 carl
  mkdir -p /srv/data/{accounting/payroll,media}
  cd /srv/data
  for file in accounting/{ledger,payroll/march} media/{song,mix}; do echo "$file" > "$file"; done
  ln media/song media/same
  ln -s song media/link
  chmod 777 accounting
  chmod 666 accounting/ledger
  chown -R ann:accounting accounting/payroll
  chmod -R u=rwX,go= accounting/payroll
  setfacl -R -m u:bob:rX accounting/payroll
  setfacl -d -m u:bob:rX accounting/payroll
  chown carl media/mix
  chmod 600 media/mix
}

start_samba() {
  mkdir -p /run/samba/private
  cat > smb.conf <<CONF
[global]
  private dir = /run/samba/private
  state directory = /run/samba
  cache directory = /run/samba
  log file = /run/samba/log
  load printers = no
[Accounting]
  path = /srv/data/accounting
  valid users = @accounting
  read only = no
[Media]
  path = /srv/data/media
CONF
  for user in "${users[@]}"; do printf '%s\n' "$PASSWORD" "$PASSWORD" | smbpasswd -c smb.conf -s -a "$user" > /dev/null; done
  smbd -D -s "$PWD/smb.conf"
}

start_ganesha() {
  mkdir -p /run/ganesha
  echo '/srv/data/media 10.0.0.9(rw,root_squash)' > exports
  cat > ganesha.conf <<CONF
NFS_CORE_PARAM { Protocols = 3; Enable_NLM = false; Enable_RQUOTA = false; }
EXPORT { Export_Id = 1; Path = /srv/data/media; Protocols = 3; SecType = sys; Filesystem_Id = 1.1; FSAL { Name = VFS; }
  CLIENT { Clients = 10.0.0.9; Access_Type = RW; Squash = Root_Squash; } }
CONF
  ganesha.nfsd -f "$PWD/ganesha.conf" -L /run/ganesha/log -p /run/ganesha/pid
}

over_smb() { smbclient "//$1/${3%%/*}" -U "$2%$PASSWORD" -c "$4" > /run/said 2>&1 && ! grep -q NT_STATUS /run/said; }

try() {
  mkdir -p /mnt/try
  mount -t nfs -o vers=3,nolock,retry=0 "$1:/srv/data/media" /mnt/try
  echo x > /run/x
  for user in "${users[@]}"; do
    for path in Accounting/ledger Accounting/payroll/march Media/song Media/mix; do
      access=none
      if over_smb "$1" "$user" "$path" "get ${path#*/} /run/copy"; then access=read; fi
      if over_smb "$1" "$user" "$path" "put /run/x ${path#*/}"; then access=write; fi
      echo "smb $user $path $access"
    done
  done
  for user in root "${users[@]}"; do
    for file in song mix; do
      access=none
      if runuser -u "$user" cat "/mnt/try/$file" > /dev/null 2>&1; then access=read; fi
      if runuser -u "$user" touch "/mnt/try/$file" 2> /dev/null; then access=write; fi
      echo "nfs $user $file $access"
    done
  done
  umount /mnt/try
}

case $1 in
start)
  (make_files)
  start_samba
  start_ganesha
  ;;
try) try "$2" ;;
esac
