# The servers. Each start_ function takes the disks of its machines: ssd, hdd, or for Nasgate also mixed.
# Nasgate has machines 1 to 3, Ganesha 4, GlusterFS 5 to 7, and Samba 8.
: "${here:?}" "${site:?}" "${nasgate:?}"
password=bench-$SRANDOM$SRANDOM

add_machines() { # DISKS MACHINE...
  local machine
  for machine in "${@:2}"; do
    add_machine "$machine"
    [ "$1" = ssd ] || add_spinning_disk "$site/$machine" "$site/$machine/hdd" 64G
  done
}

administer() { on "$1" "$nasgate" "${@:2}" --data "$site/$1/$data"; }

boot() { # MACHINE COMMAND...
  NASGATE_SMB_SIGNING=enabled daemon "$1" nasgate "$nasgate" "${@:2}" --data "$site/$1/$data"
  await "machine $1" grep '^nasgate: ready' "$site/$1/nasgate.log"
}

volume_status() { on 1 curl -sSf --oauth2-bearer "$viewer" http://127.0.0.1:8080/api/v1/status | jq -e ".volumes[0] | $1"; }

has_all_copies() { volume_status '.role == "owner" and all(.nodes[]; .state == "up" and .pendingBytes + .owedSlices == 0)'; }

is_tolerant() { administer 1 machine list | grep 'tolerates 1 failure'; }

join_machine() { boot "$1" join 10.78.0.1 "$(administer 1 invite | grep -o 'nasgate1-[^ ]*')"; }

is_down() { volume_status 'any(.nodes[]; .state != "up")'; }

# Ends machine 3 and empties its disk.
lose_machine() {
  await "the end of machine 3" is_off 3
  rm -r "${site:?}/3/$data" "$site/3/nasgate.log"
  await "the owner to miss machine 3" is_down
}

start_nasgate() {
  local machine
  data=${1/mixed/ssd}/data
  add_machines "$1" 1 2 3
  boot 1 up --listen 0.0.0.0
  viewer=$(administer 1 token add bench --role viewer 2>/dev/null)
  for machine in 2 3; do join_machine "$machine"; done
  await "a copy on each machine" is_tolerant
  # The kernel does not know the kinds of these disks.
  [ "$1" != mixed ] || for machine in 1 2 3; do
    administer "$machine" disk set "$site/$machine/$data" --kind ssd >/dev/null
    administer "$machine" disk add "$site/$machine/hdd" --kind hdd --yes >/dev/null
  done
  [ "$1" != mixed ] || await "the kinds of the disks" volume_status '[.nodes[].diskKind | strings] | length == 6'
  administer 1 user add bench --password-stdin <<<"$password" >/dev/null
  printf 'username=bench\npassword=%s\n' "$password" >"$site/1/credentials"
  await "the nodes" has_all_copies
}

export_by_ganesha() { # MACHINE PATH FSAL
  cat >"$site/$1/ganesha.conf" <<CONF
NFS_CORE_PARAM { mount_path_pseudo = true; Protocols = 3; MNT_Port = 20048; Enable_NLM = false; Enable_RQUOTA = false; }
NFSV4 { Graceless = true; RecoveryRoot = /run/ganesha; }
EXPORT { Export_Id = 1; Path = $2; Pseudo = /files; Access_Type = RW; Squash = No_Root_Squash; SecType = sys; Protocols = 3; FSAL { $3 } }
CONF
  daemon "$1" rpcbind rpcbind -f
  await rpcbind listens "$1" 111
  daemon "$1" ganesha ganesha.nfsd -F -f "$site/$1/ganesha.conf" -L STDERR -p /run/ganesha.pid
  await Ganesha grep 'NFS SERVER INITIALIZED' "$site/$1/ganesha.log"
}

start_ganesha() {
  add_machines "$1" 4
  export_by_ganesha 4 "$site/4/$1" 'Name = VFS;'
}

start_gluster() {
  local machine bricks=() gluster=(on 5 gluster --mode=script)
  add_machines "$1" 5 6 7
  for machine in 5 6 7; do
    daemon "$machine" glusterd glusterd -N -l /dev/stderr --log-level ERROR --xlator-option "*.working-directory=$site/$machine/glusterd"
    await glusterd listens "$machine" 24007
    await "peer $machine" "${gluster[@]}" peer probe "10.78.0.$machine"
    bricks+=("10.78.0.$machine:$site/$machine/$1/brick")
  done
  await "the volume of GlusterFS" "${gluster[@]}" volume create files replica 3 "${bricks[@]}" force
  "${gluster[@]}" volume start files >/dev/null
  export_by_ganesha 5 / 'Name = GLUSTER; Hostname = "10.78.0.5"; Volume = "files";'
}

start_samba() {
  add_machines "$1" 8
  printf 'username=root\npassword=%s\n' "$password" >"$site/8/credentials"
  daemon 8 samba "$here/../samba.sh" "$site/8/$1" 10.78.0.8 445 root "$password" /run
  await Samba listens 8 445
}
