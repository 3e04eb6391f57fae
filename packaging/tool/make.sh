# shellcheck shell=bash disable=SC2154
# Builds the .NET tool package. Sourced by ./pack.

make_tool() {
  local tree=$work/tool here=$root/packaging/tool framework platform program lmdb options=(-p:UseAppHost=false)
  # A library next to the program takes precedence over the system's.
  lmdb=$(PATH=$PATH:/sbin ldconfig -p | awk '$1 == "liblmdb.so.0" && !found++ { print $NF }')
  [ -n "$lmdb" ] || fail "a library that the package carries is missing; install it with: sudo apt-get install liblmdb0"
  platform=$(dotnet msbuild "$source/gateway" -getProperty:RuntimeIdentifier)
  framework=$(dotnet msbuild "$source/gateway" -getProperty:TargetFramework)
  program=$tree/tools/$framework/$platform
  # An older program (--ref) may ask for a runtime that this SDK does not bring.
  [ "$source" = "$root" ] || options+=(-p:RollForward=Major)

  publish "$program" "${options[@]}"
  install -m 644 -t "$program" "$lmdb" "$here/DotnetToolSettings.xml"
  install -m 644 -t "$tree" "$here"/{nasgate.nuspec,README.md} "$root"/{LICENSE,packaging/copyright}
  dotnet pack "$tree/nasgate.nuspec" --version "$version" -o "$out" >"$work/pack.log" || { cat "$work/pack.log" >&2; fail "the package cannot be made"; }
  rm -r "$tree"
  echo "$out/nasgate.${version%%+*}.nupkg"
}
