# What the tests need on the machine: installed by root, named for others. Sourced by ./test.

packages_native=(liblmdb0 libgssapi-krb5-2)
packages_unit=(etcd-server etcd-client samba-common-bin strace)
packages_lab=(acl btrfs-progs cryptsetup-bin e2fsprogs rsync xfsprogs user-mode-linux kmod iproute2 iputils-ping util-linux nfs-common rpcbind netbase fio sqlite3 git
  gcc libc6-dev make diffutils tar procps cifs-utils smbclient quota restic autofs nftables avahi-daemon avahi-utils curl dbus-daemon wsdd patchelf
  libnfs-utils nfs4-acl-tools tshark)
packages_domain=(samba samba-ad-provision samba-dsdb-modules samba-vfs-modules krb5-config krb5-user krb5-kdc krb5-admin-server dnsmasq-base
  keyutils faketime samba-testsuite)
packages_peers=(samba nfs-ganesha nfs-ganesha-vfs)
packages_ceph=(radosgw ceph-mon ceph-osd)
packages_browser=(chromium fonts-dejavu-core)
packages_smbtorture=(samba-testsuite smbclient iproute2 iptables procps)
packages_systemd=(systemd user-mode-linux gcc libc6-dev)
packages_scripts=(shellcheck)
packages_model=(spin gcc libc6-dev)
packages_containers=(etcd-server docker.io docker-compose debootstrap iptables user-mode-linux kmod iproute2 util-linux nfs-common rpcbind
  netbase gcc libc6-dev)
packages_packages=(debootstrap etcd-server git iproute2 liblmdb0 man-db smbclient systemd util-linux)

is_root() { [ "$(id -u)" = 0 ]; }

missing_packages() {
  local package
  for package in "$@"; do
    dpkg-query -W -f '${Status}' "$package" 2>/dev/null | grep '^install ok installed' >/dev/null || printf '%s ' "$package"
  done
}

# need_packages NAME...: installs them, or says how.
need_packages() {
  local missing
  command -v dpkg-query >/dev/null || return 0
  missing=$(missing_packages "$@")
  [ -n "$missing" ] || return 0
  if ! is_root; then
    say "missing packages; install them with: sudo apt-get install --no-install-recommends $missing"
    return 1
  fi
  say "installing $missing"
  mkdir -p "$logs"
  # Somebody else may hold the lock of the package database.
  # shellcheck disable=SC2086
  { apt-get update -q && DEBIAN_FRONTEND=noninteractive apt-get -o DPkg::Lock::Timeout=300 install -y -q --no-install-recommends $missing; } \
    >"$logs/apt.log" 2>&1 </dev/null || { tail -20 "$logs/apt.log"; say "apt-get failed"; return 1; }
}

need_sdk() {
  command -v dotnet >/dev/null && dotnet --list-sdks 2>/dev/null | grep '^11\.' >/dev/null && return 0
  say "the .NET 11 SDK is missing; install it from https://dot.net (package dotnet-sdk-11.0) and run this again"
  return 1
}

# install_from_conda NAME PACKAGE...: into artifacts/NAME, from conda-forge alone. Fails without micromamba.
install_from_conda() {
  local name=$1
  shift
  command -v micromamba >/dev/null || return 1
  step "install-$name" micromamba create -y -q -p "$root/artifacts/$name" --override-channels -c conda-forge "$@"
}

# Debian has no helm.
need_helm() {
  PATH=$PATH:$root/artifacts/helm/bin
  command -v helm >/dev/null && return 0
  install_from_conda helm kubernetes-helm
}

has_node() { [ "$(node -p 'parseInt(process.versions.node) >= 26' 2>/dev/null)" = true ]; }

# Debian's Node.js is too old for the console.
need_node() {
  has_node && return 0
  PATH=$root/artifacts/node/bin:$PATH
  has_node && return 0
  install_from_conda node nodejs=26
}

# Debian has neither MinIO nor Garage. Without them the tests of backups in S3 are skipped, and fail in CI.
need_s3_servers() {
  local PATH=$PATH:$root/artifacts/s3/bin
  command -v minio >/dev/null && command -v garage >/dev/null && return 0
  install_from_conda s3 minio-server garage || true
}

# The tests compare imports with this program. Its package would start an NFS server on the port of the gateway, so it is only unpacked.
need_exportfs() {
  local place=$root/artifacts/exportfs
  [ ! -e "$place/usr/sbin/exportfs" ] && is_root && command -v apt-get >/dev/null || return 0
  mkdir -p "$place" && step unpack-exportfs env -C "$place" sh -ec 'apt-get download nfs-kernel-server; dpkg -x ./*.deb .'
}

# need_build [OPTION...]
need_build() {
  need_sdk || { failed=$((failed + 1)); return 1; }
  need_packages "${packages_native[@]}" || { failed=$((failed + 1)); return 1; }
  build "$@"
}

# The lab starts the servers of these packages in its own networks. Debian would also start them on the host, now and at each boot.
need_domain() {
  local package
  if is_root && [ -d /run/systemd/system ]; then
    for package in $(missing_packages samba krb5-kdc krb5-admin-server); do
      if [ "$package" = samba ]; then systemctl mask smbd nmbd samba-ad-dc; else systemctl mask "$package"; fi
    done
  fi
  need_packages "${packages_domain[@]}"
}

# The kernel client needs its modules where modprobe looks for them.
need_lab() {
  local release
  is_root || { say "the lab makes network namespaces and a tap device: run it as root"; return 1; }
  need_packages "${packages_lab[@]}" "${packages_unit[@]}" || return
  release=$(find /usr/lib/uml/modules -mindepth 1 -maxdepth 1 -printf '%f\n' 2>/dev/null | sort | tail -1)
  [ -n "$release" ] || { say "lab: the package user-mode-linux brought no kernel modules"; return 1; }
  if [ ! -e "/lib/modules/$release/modules.dep" ]; then
    mkdir -p /lib/modules
    ln -sfn "/usr/lib/uml/modules/$release" "/lib/modules/$release"
    depmod "$release" || return
  fi
  [ -e /dev/net/tun ] || { mkdir -p /dev/net && mknod /dev/net/tun c 10 200; } || { say "lab: no /dev/net/tun"; return 1; }
  ip netns add "ngl-$LAB_RUN-probe" || { say "lab: this machine allows no network namespaces"; return 1; }
  ip netns del "ngl-$LAB_RUN-probe"
}
