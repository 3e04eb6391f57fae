#!/usr/bin/env bash
# build.sh COMMIT: builds the program of an earlier commit, once, and prints the path of a script that runs it.
# Exits with 3 if the history of this clone lacks the commit.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../.." && pwd)
commit=$1
cache=$root/artifacts/released/$commit

mkdir -p "$cache"
exec 9>"$cache/lock"
flock 9
if [ ! -x "$cache/nasgate" ]; then
  git -C "$root" cat-file -e "$commit^{commit}" 2>/dev/null || exit 3
  # Outside the tree, whose build settings would otherwise apply to these sources too.
  sources=$(mktemp -d)
  trap 'rm -rf "$sources"' EXIT
  git -C "$root" archive "$commit" | tar -x -C "$sources"
  # The program gets the runtime that it was released with. A newer SDK builds it, and may have new warnings.
  rm -f "$sources/global.json"
  DOTNET_TieredPGO=0 nice dotnet publish "$sources/gateway" -c Release -v q -nologo --disable-build-servers -p:RunAnalyzers=false \
    --self-contained -p:TreatWarningsAsErrors=false -p:NuGetAudit=false -p:SourceRevisionId="$commit" -o "$cache/publish" >&2 9>&-
  # shellcheck disable=SC2016
  printf '#!/bin/sh\nexec "$(dirname "$0")/publish/nasgate" "$@"\n' >"$cache/nasgate"
  chmod +x "$cache/nasgate"
fi
echo "$cache/nasgate"
