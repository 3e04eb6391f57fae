# File systems on a model of a spinning disk. The caller defines "await WHAT COMMAND...".
spindles=() mounts=()

# add_spinning_disk DIRECTORY MOUNT-POINT SIZE: the model keeps its files in the directory.
add_spinning_disk() {
  local flags
  read -r -a flags < <(pkg-config --cflags --libs fuse3)
  mkdir -p "$1/arm" "$2"
  gcc -O2 -Wall -Werror -o "$1/spindle" "$(dirname "${BASH_SOURCE[0]}")/spindle.c" "${flags[@]}"
  truncate -s "$3" "$1/image"
  mkfs.ext4 -q -E lazy_itable_init=0,lazy_journal_init=0 "$1/image"
  setsid "$1/spindle" "$1/image" "$1/arm" &
  spindles+=($!)
  await "the disk for $2" test -f "$1/arm/disk"
  mounts=("$1/arm" "${mounts[@]}")
  mount -o loop "$1/arm/disk" "$2"
  mounts=("$2" "${mounts[@]}")
}

# Lets the processes that wait for the disks end soon.
end_disk_delays() { [ ${#spindles[@]} = 0 ] || kill -USR1 "${spindles[@]}" || true; }

is_unmounted() { ! mountpoint -q "$1" || umount "$1" 2>/dev/null; }

# It may be repeated after an interrupt.
remove_spinning_disks() {
  local mount
  for mount in "${mounts[@]}"; do
    await "$mount to be unused" is_unmounted "$mount"
    # This also ends the copies of the mount in namespaces that other programs have made meanwhile.
    [ ! -d "$mount" ] || rmdir "$mount"
  done
  spindles=() mounts=()
}
