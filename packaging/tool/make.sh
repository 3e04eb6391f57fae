# shellcheck shell=bash disable=SC2154
# Builds the .NET tool package. Sourced by ./pack.

make_tool() {
  local tree=$work/tool here=$root/packaging/tool platform program lmdb
  # A library next to the program takes precedence over the system's.
  lmdb=$(PATH=$PATH:/sbin ldconfig -p | awk '$1 == "liblmdb.so.0" && !found++ { print $NF }')
  [ -n "$lmdb" ] || fail "a library that the package carries is missing; install it with: sudo apt-get install liblmdb0"
  platform=$(dotnet msbuild "$source/gateway" -getProperty:RuntimeIdentifier)
  program=$tree/tools/net10.0/$platform

  publish "$program" -p:UseAppHost=false
  install -m 644 -t "$program" "$lmdb" "$here/DotnetToolSettings.xml"
  install -m 644 -t "$tree" "$here"/{nasgate.nuspec,README.md} "$root"/{LICENSE,packaging/copyright}
  dotnet pack "$tree/nasgate.nuspec" --version "$version" -o "$out" >"$work/pack.log" || { cat "$work/pack.log" >&2; fail "the package cannot be made"; }
  rm -r "$tree"
  echo "$out/nasgate.${version%%+*}.nupkg"
}
