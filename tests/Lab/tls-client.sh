#!/bin/bash
# tls-client.sh DIR: unpacks Debian 13's User-Mode Linux and tlshd, with their libraries, unless DIR has them. It installs nothing.
# NFS over TLS needs Linux 6.5, and Debian 12 has 6.1.
set -euo pipefail
dir=$(realpath -m "$1")
[ ! -e "$dir/complete" ] || exit 0
mkdir -p "$dir"/apt/{lists,archives}/partial
cd "$dir/apt"
touch status
# shellcheck disable=SC2016
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Created-By: Packages' 'Label: Debian' | sed -n 1p)
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] ${mirror:?apt has no source of Debian} trixie main" >sources.list
options=(-qq -o "Dir::Etc::sourcelist=$PWD/sources.list" -o Dir::Etc::sourceparts=- -o "Dir::State::lists=$PWD/lists" -o "Dir::Cache=$PWD"
  -o "Dir::State::status=$PWD/status")
apt-get "${options[@]}" update
apt-get "${options[@]}" install --download-only --no-install-recommends user-mode-linux ktls-utils
for package in archives/*.deb; do dpkg -x "$package" "$dir"; done
cd "$dir"
rm -r apt

libraries=$dir/usr/lib/x86_64-linux-gnu
patchelf --set-interpreter "$libraries/ld-linux-x86-64.so.2" --force-rpath --set-rpath "$libraries" usr/bin/linux.uml usr/sbin/tlshd
touch complete
