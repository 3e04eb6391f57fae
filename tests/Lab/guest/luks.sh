# Nasgate runs in the guest here, because the host may have no dm-crypt.
. "$LAB_WORK/guest/common.sh"

# User-Mode Linux has little address space, changes page permissions slowly, and has no udev.
export DOTNET_EnableWriteXorExecute=0 DOTNET_GCHeapHardLimit=20000000 DM_DISABLE_UDEV=1

format() {
  modprobe -a loop dm-crypt xts ecb
  truncate -s 4G "$LAB_WORK/disk"
  echo passphrase >/tmp/key
  disk=$(losetup --find --show "$LAB_WORK/disk")
  cryptsetup luksFormat -q --pbkdf pbkdf2 --pbkdf-force-iterations 1000 --key-file /tmp/key "$disk"
  cryptsetup open --key-file /tmp/key "$disk" nasgate
  mkfs.ext4 -q -J size=4 /dev/mapper/nasgate
  mount -o noinit_itable /dev/mapper/nasgate "$share"
}

status() {
  ln -s "$share" /tmp/data
  "$LAB_REPOSITORY/artifacts/publish/nasgate" up --data /tmp/data >/tmp/up &
  until grep -q '^nasgate: ready' /tmp/up; do
    kill -0 $!
    sleep 0.5
  done
  "$LAB_REPOSITORY/artifacts/publish/nasgate" status --data /tmp/data | tee /tmp/status
  grep -x 'encryption at rest: LUKS' /tmp/status
}

require format format
check status status
