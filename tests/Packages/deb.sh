# shellcheck shell=bash disable=SC2154
# The Debian package in a clean Debian, its services started by the stand-in for systemctl beside this file. Sourced by run.sh.

debian=$work/debian
settings=/etc/nasgate/nasgate.json
unit_log=$debian/run/log.nasgate.service

inside() { offline chroot "$debian" "$@"; }

make_debian() {
  local mirror release
  # shellcheck disable=SC2016
  read -r release mirror < <(apt-get indextargets --format '$(RELEASE) $(REPO_URI)' 'Created-By: Packages' 'Origin: Debian' | sort | head -1)
  # In memory, where nothing waits for a disk; only the data is on one.
  mkdir -p "$debian" "$work/deb-data"
  mount -t tmpfs -o size=2g,mode=755 tmpfs "$debian" || return
  # apt recommends ca-certificates, so the purge would leave them behind if they came with the package.
  debootstrap --variant=minbase --include=ca-certificates "$release" "$debian" "$mirror" || return
  mkdir "$debian/var/lib/nasgate"
  mount --bind "$work/deb-data" "$debian/var/lib/nasgate" && mount -t proc proc "$debian/proc" && mount --rbind /dev "$debian/dev" || return
  cp /etc/resolv.conf "$debian/etc"
  mkdir -p "$debian/packages" "$debian/run/systemd/system"
  install "$here/systemctl" "$debian/usr/bin"
  chroot "$debian" apt-get update
}

# What it depends on is fetched first: services that it starts have no network but their own.
install_deb() { # install_deb OLD_OR_NEW
  cp "$work/$1"/*.deb "$debian/packages/$1.deb" &&
    chroot "$debian" apt-get install -y --download-only "/packages/$1.deb" &&
    inside apt-get install -y "/packages/$1.deb"
}

# All files except data, logs, caches, and the copies that tools keep of what they change.
files_of_system() {
  (cd "$debian" && find bin etc lib* opt root sbin srv usr var/lib ! -path 'var/lib/nasgate*' ! -path 'var/lib/apt/*' ! -name '*-old' ! -name '*-' | sort)
}

depends_on() { dpkg-deb -f "$work"/new/*.deb Depends | grep -w "$1"; }

units_are_right() {
  local tree=$work/units
  dpkg-deb -x "$work"/new/*.deb "$tree" && cp -n /lib/systemd/system/*.{mount,slice,socket,target} "$tree/lib/systemd/system" || return
  # Of settings that it does not know it only warns.
  systemd-analyze verify --man=no --root="$tree" nasgate.service nasgate-node.service nasgate-gateway.service 2>&1 | tee "$work/units.log"
  [ ! -s "$work/units.log" ]
}

start_deb() {
  inside systemctl enable --now nasgate && within 60 has_served "$unit_log" 1 && grep 'SMB on 127.0.0.1:445;' "$unit_log" &&
    [ "$(chroot "$debian" stat -c %U:%a /var/lib/nasgate/secret)" = nasgate:600 ]
}

# The old program is packed as this checkout says. Packages of its time had these settings as a conffile.
give_old_settings() {
  local tree=$work/old-tree
  dpkg-deb -R "$work"/old/*.deb "$tree" || return
  cp "$here/released.json" "$tree/etc/nasgate/nasgate.json"
  cp "$here/released.json" "$tree/usr/share/nasgate/nasgate.json"
  echo /etc/nasgate/nasgate.json >>"$tree/DEBIAN/conffiles"
  dpkg-deb --root-owner-group --build "$tree" "$work"/old/*.deb && rm -r "$tree"
}

upgrade_deb() {
  sed -i 's/^{/{\n  "smbEncrypt": "required",/' "$debian$settings"
  cp "$debian$settings" "$work/settings"
  install_deb new && within 60 has_served "$unit_log" 2 && cmp "$work/settings" "$debian$settings" &&
    inside nasgate --version | grep -F "$(git -C "$root" rev-parse HEAD)"
}

# configure_stopped: what an upgrade does with the settings.
configure_stopped() { inside systemctl stop nasgate && inside dpkg-reconfigure nasgate; }

# Settings that nobody has changed give way to the new ones, unless that would open the network.
network_can_be_chosen() {
  local choice=$debian/var/lib/nasgate/serves-network served
  served=$(grep -c '^nasgate: ready, serving' "$unit_log")
  cp "$here/released.json" "$debian$settings" && touch "$choice" || return
  configure_stopped && within 60 has_served "$unit_log" $((served + 1)) && cmp "$here/released.json" "$debian$settings" || return
  rm "$choice"
  configure_stopped && within 60 has_served "$unit_log" $((served + 2)) || return
  ! grep 'serving files on 0.0.0.0' "$unit_log" && within 60 grep 'ssh -L 8080:' "$unit_log" &&
    inside nasgate setting network on && inside nasgate console | grep 'https://.*:8443' && inside nasgate setting network off
}

# The settings that are shipped, with the lines that they propose.
start_roles() {
  inside systemctl stop nasgate
  sed -i -e 's|// "id"|"id"|' -e 's|// "listen": "10.0.0.1|"listen": "127.0.0.1|' "$debian/etc/nasgate/node.json"
  sed -i -e 's|// "nodes": .*|"nodes": "n1=127.0.0.1:7001",|' -e 's|"/var/lib/nasgate"|"/var/lib/nasgate/second"|' "$debian/etc/nasgate/gateway.json"
  # The gateway comes first: its start must return although its node is missing.
  inside systemctl start nasgate-gateway && has_served "$debian/run/log.nasgate-gateway.service" 0 &&
    inside systemctl start nasgate-node && within 60 has_served "$debian/run/log.nasgate-gateway.service" 1
}

all_have_notified() {
  local unit
  for unit in nasgate nasgate-node nasgate-gateway; do grep -x READY=1 "$debian/run/notified.$unit.service" || return; done
  grep -x STOPPING=1 "$debian/run/notified.nasgate.service"
}

# The only etcd is the service's child, and has no capabilities.
etcd_is_kept() {
  local process
  process=$(grep -lsx etcd /proc/[0-9]*/comm) && [ ! -e "$debian/lib/systemd/system/etcd.service" ] || return
  process=${process%/comm}
  grep -x "PPid:.$(<"$debian/run/units/nasgate.service.pid")" "$process/status" && grep -x 'CapPrm:.0*' "$process/status"
}

has_no_etcd() { ! grep -lsx etcd /proc/[0-9]*/comm | sed 's/comm$/status/' | xargs -r grep -s '^State:.[^Z]'; }

invites() {
  inside systemctl stop nasgate-gateway nasgate-node && inside systemctl start nasgate && inside nasgate setting network on &&
    inside nasgate invite --name first --address 127.0.0.1 | tee "$work/invitation" && etcd_is_kept &&
    inside nasgate cluster export - | grep machines/first || return
  kill -KILL "$(<"$debian/run/units/nasgate.service.pid")" && within 10 has_no_etcd
}

# is_refused TEXT COMMAND...
is_refused() {
  local said
  if said=$(inside "${@:2}" 2>&1); then return 1; fi
  echo "$said"
  grep -F -- "$1" <<<"$said"
}

mistakes_are_explained() {
  mkdir -p "$debian/media/private/usb" && chmod 700 "$debian/media/private" &&
    is_refused 'may not enter a directory above' nasgate disk add /media/private/usb &&
    is_refused 'mount the disk first' nasgate disk add /media/missing
}

# Commands of root and of the service's user find a data directory that only the settings name.
data_is_found_elsewhere() {
  local code
  inside systemctl stop nasgate && cp "$debian$settings" "$work/settings" || return
  sed -i 's|"/var/lib/nasgate"|"/var/lib/nasgate/elsewhere"|' "$debian$settings"
  is_refused 'install -d -m 700 -o nasgate /var/lib/nasgate/elsewhere' nasgate recover &&
    inside install -d -m 700 -o nasgate /var/lib/nasgate/elsewhere && inside systemctl start nasgate &&
    within 60 inside nasgate group add elsewhere && inside systemctl stop nasgate &&
    inside runuser -u nasgate -- nasgate recover --dry-run | grep -x 'Data directory: /var/lib/nasgate/elsewhere'
  code=$?
  inside systemctl stop nasgate
  cp "$work/settings" "$debian$settings" && rm -r "$debian/var/lib/nasgate/elsewhere" && return $code
}

# The first machine runs from another directory, while the service joins it with an empty one.
joins() {
  local first code token
  token=$(grep -o 'nasgate1-[^ ]*' "$work/invitation")
  mount --bind "$work/deb-data" "$debian/srv" && mount -t tmpfs -o size=1g,mode=700 tmpfs "$debian/var/lib/nasgate" || return
  nsenter --net="/proc/$network/ns/net" chroot "$debian" nasgate up --data /srv >"$work/first.log" 2>&1 &
  first=$!
  within 60 has_served "$work/first.log" 1 && is_refused "write them into $settings" nasgate join 127.0.0.1 "$token" --data /opt/big &&
    inside nasgate join 127.0.0.1 "$token" --witness --name second --address 127.0.0.2 &&
    within 60 test -d "$debian/var/lib/nasgate/machine/etcd/data/member/wal"
  code=$?
  inside systemctl stop nasgate
  kill "$first" && wait "$first"
  cat "$work/first.log"
  umount "$debian/var/lib/nasgate" "$debian/srv" && has_no_etcd && return $code
}

# page_names COMMAND WORD: in the part of the manual page that is about the command.
page_names() {
  awk -v heading="   nasgate $1 " -v word="$2" '/^   [^ ]/ { on = index($0, heading) == 1 && substr($0, length(heading) + 1) ~ /^[[<]/ }
    on && $1 == word { found = 1 } END { exit !found }' "$work/page" || { echo "nasgate(1) lacks $2 of nasgate $1"; return 1; }
}

commands_of() { inside nasgate "$@" --help | sed -n '/^Commands:/,$s/^  \([a-z-]\+\).*/\1/p'; }

# Whatever can follow a command, as completion knows it, is in the manual page.
page_is_whole() { # page_is_whole [COMMAND...]
  local word commands line="$*${1:+ }" whole=0
  for word in $(inside nasgate "[suggest:${#line}]" "$line"); do
    case $word in
    --help | --version | -[?h] | /[?h]) ;;
    --*) page_names "$*" "$word" || whole=1 ;;
    *)
      # Values of arguments are suggested too, and again after each of them.
      : "${commands=$(commands_of "$@")}"
      if [ $# = 0 ] || grep -qxF "$word" <<<"$commands"; then page_is_whole "$@" "$word" || whole=1; fi
      ;;
    esac
  done
  return $whole
}

manual_is_true() {
  MANWIDTH=400 man -E ascii -l "$debian/usr/share/man/man1/nasgate.1.gz" >"$work/page" && [ "$(wc -l <"$work/page")" -gt 300 ] && page_is_whole
}

completes() {
  # shellcheck disable=SC2016
  [ "$(inside bash -c '. /usr/share/bash-completion/completions/nasgate
    COMP_LINE="nasgate volume r" COMP_POINT=16; _nasgate nasgate r volume; echo "${COMPREPLY[*]}"')" = remove ]
}

purge_deb() {
  inside apt-get purge -y --autoremove nasgate | tee "$work/purge.log"
  grep 'rm -r /var/lib/nasgate' "$work/purge.log" && files_of_system | diff "$work/files-before" - &&
    ! grep nasgate "$debian/etc/passwd" "$debian/etc/group" && ls "$debian/var/lib/nasgate/node1/volumes"
}

test_deb() { # test_deb OLD_OR_NEW: what is installed first
  local first=$1
  files_of_system >"$work/files-before"
  check 'deb: units are right' units_are_right
  check 'deb: names all licences' licences_are_right "$work/units/usr/lib/nasgate" "$work/units/usr/share/doc/nasgate/copyright"
  [ "$first" = new ] || check 'deb: the old one gets its settings' give_old_settings || return
  check 'deb: installs' install_deb "$first" || return
  check 'deb: starts' start_deb || return
  check 'deb: takes a tree' put_tree "$unit_log" "$debian"
  [ "$first" = new ] || check 'deb: upgrades' upgrade_deb
  check 'deb: gives the tree back' get_tree "$unit_log" "$debian"
  check 'deb: verifies' inside nasgate verify
  check 'deb: trusts the public authorities' depends_on ca-certificates
  check 'deb: lets the network be chosen' network_can_be_chosen
  check 'deb: has a manual page of all commands' manual_is_true
  check 'deb: completes' completes
  check 'deb: explains mistakes with disks' mistakes_are_explained
  check 'deb: finds its data elsewhere' data_is_found_elsewhere
  check 'deb: runs a node and a gateway' start_roles
  check 'deb: notifies systemd' all_have_notified
  check 'deb: invites' invites && check 'deb: joins' joins
  check 'deb: goes and leaves the data' purge_deb
}
