#!/usr/bin/env bash
# The packages that ./pack makes, installed as users install them: the Debian package in a clean Debian, the .NET tool package in a folder.
#
#   run.sh [deb] [tool]
#
# Of each, the version before is installed, started and written to by smbclient; then it is upgraded, read and verified, and removed. The version
# before is an early commit, packed as this checkout says. Where that cannot be had, the new version is installed and nothing is upgraded; a line
# says so. What serves has a network of its own.
#
# Root, the .NET SDK, debootstrap, liblmdb0, man-db, smbclient, systemd (its checker of units: nothing is booted). Prints each check by name,
# what failed with its log; the last line is "N passed, N failed". The logs are in artifacts/test/packages.
#
# Checks are called by "check", which shellcheck does not see.
# shellcheck disable=SC2317
set -uo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
root=$(cd "$here/../.." && pwd)
work=/var/tmp/nasgate-lab-${LAB_RUN:=$$}-packages
logs=$root/artifacts/test/packages
release=aae9440
passed=0
failed=0
export LAB_RUN DEBIAN_FRONTEND=noninteractive DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1
# Packages that are not compressed are made and unpacked sooner.
export DPKG_DEB_COMPRESSOR_TYPE=none

# All processes and mounts are in namespaces that end with the first process there.
if [ "${1:-}" != --inside ]; then
  mkdir -p "$work" "$logs"
  trap 'rm -rf --one-file-system "$work"' EXIT
  trap 'kill -KILL "$inside"; wait "$inside"; exit 143' INT TERM HUP
  unshare --mount --pid --fork --kill-child=KILL --mount-proc "$0" --inside "$@" &
  inside=$!
  wait "$inside"
  exit
fi
shift

say() { printf '%s\n' "$*"; }

# check NAME COMMAND...: one check, its output in a log that is shown when it fails.
check() {
  local name=$1 log=$logs/${1//[: ]/-}.log started=$SECONDS code
  shift
  { set -x; "$@"; code=$?; set +x; } >"$log" 2>&1 </dev/null
  if [ $code = 0 ]; then
    passed=$((passed + 1))
    say "$name: passed, $((SECONDS - started)) s"
  else
    failed=$((failed + 1))
    tail -40 "$log"
    say "$name: FAILED, $((SECONDS - started)) s"
  fi
  return $code
}

finish() {
  say "$passed passed, $failed failed"
  [ "$failed" = 0 ]
  exit
}

# within SECONDS COMMAND...: until it succeeds.
within() {
  local end=$((SECONDS + $1)) -
  shift
  set +x
  until "$@"; do
    [ "$SECONDS" -lt "$end" ] || return 1
    sleep 0.2
  done
}

offline() { nsenter --net="/proc/$network/ns/net" "$@"; }

# has_served LOG TIMES: that often it has said that clients are served.
has_served() { [ "$(grep -c '^nasgate: ready, serving' "$1")" = "$2" ]; }

# client LOG COMMANDS [ROOT]: smbclient on what a gateway serves, by the port in its log. Only an earlier version logs the password.
client() {
  local port password
  port=$(sed -n 's/^SMB on 127.0.0.1:\([0-9]*\);.*/\1/p' "$1" | tail -1)
  password=$(sed -n 's/^SMB user nas, password \([^ ]*\) .*/\1/p' "$1")
  [ -n "$password" ] || password=$(<"${3:-}$(sed -n 's/^The password of the SMB user nas is in \([^ ]*\) .*/\1/p' "$1")")
  (cd "$work/files" && offline smbclient -s /dev/null -p "$port" //127.0.0.1/files -U "nas%$password" -m SMB3 -c "recurse ON; prompt OFF; $2")
}

put_tree() { client "$1" 'mput tree' "${@:2}"; }

get_tree() {
  rm -rf "$work/files/back"
  mkdir "$work/files/back"
  client "$1" 'lcd back; mget tree' "${@:2}" && diff -r "$work/files/tree" "$work/files/back/tree"
}

make_tree() {
  mkdir -p "$work/files/tree/with a space/empty"
  cp -r "$root/docs" "$work/files/tree"
  head -c 20000000 /dev/urandom >"$work/files/tree/with a space/large"
}

# has_history: a shallow clone, as continuous integration makes them, gets the rest of its history from its origin.
has_history() {
  ! is_shallow || GIT_TERMINAL_PROMPT=0 timeout 60 git -C "$root" fetch --unshallow || return
  git -C "$root" cat-file -e "$release^{commit}"
}

is_shallow() { [ "$(git -C "$root" rev-parse --is-shallow-repository)" = true ]; }

# Versions count commits. Where these are missing, the files are packed as sources without git.
make_packages() {
  local sources=$root
  if is_shallow; then
    sources=$work/sources
    mkdir "$sources" && git -C "$root" archive HEAD | tar -x -C "$sources" || return
  fi
  "$sources/pack" --out "$work/new"
}

make_packages_before() { "$root/pack" --from "file://$root" --ref "$release" --out "$work/old" && ls "$work/old"/*"+$release"*_*.deb; }

# shellcheck source=/dev/null
. "$here/licences.sh"
# shellcheck source=/dev/null
. "$here/deb.sh"
# shellcheck source=/dev/null
. "$here/tool.sh"

main() {
  local kind first debian_made=
  [ $# -gt 0 ] || set -- deb tool
  rm -f "$logs"/*.log
  unshare --net sh -c 'ip link set lo up && exec sleep infinity' &
  network=$!
  make_tree
  [[ " $* " != *' deb '* ]] || { make_debian >"$logs/debian.log" 2>&1 & debian_made=$!; }
  if has_history >"$logs/history.log" 2>&1 </dev/null; then
    first=old
    check 'packages are made from a URL' make_packages_before || finish
  else
    first=new
    say "packages: skipped, upgrades and packing from a URL: commit $release is not here, and the origin of this clone does not give it"
  fi
  check 'packages are made' make_packages || finish
  [ -z "$debian_made" ] || wait "$debian_made" || { tail "$logs/debian.log"; check 'a clean Debian is made' false; finish; }
  for kind in "$@"; do "test_$kind" "$first"; done
  finish
}

main "$@"
