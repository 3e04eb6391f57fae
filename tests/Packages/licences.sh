# shellcheck shell=bash
# What the copyright file says of each library, against what its makers say. Sourced by run.sh.

# licences_are_right FOLDER COPYRIGHT: of all libraries in the folder.
licences_are_right() {
  local file stated true wrong=0 count=0 patterns=() statements=() -
  local -A licences
  set +x
  read_statements "$2"
  read_licences "$1/nasgate.deps.json"
  licences+=([nasgate.dll]=Apache-2.0 [Gateway.Protocol.dll]=Apache-2.0 [Gateway.Replication.dll]=Apache-2.0
    [liblmdb.so.0]='OpenLDAP-2.8 and ISC')
  for file in "$1"/*.dll "$1"/*.so*; do
    [ -e "$file" ] || continue
    count=$((count + 1))
    state_licence "$file"
    file=${file##*/}
    true=${licences[$file]:-unknown}
    [ "${stated,,}" = "${true,,}" ] || { echo "the copyright file says $stated of $file, whose licence is $true"; wrong=1; }
  done
  [ $count -gt 15 ] && [ $wrong = 0 ]
}

# package_licence NUSPEC: a package names its licence, or carries its text. Of a text, only the title of the MIT licence is recognized.
package_licence() {
  local text
  sed -n 's:.*<license type="expression">\(.*\)</license>.*:\1:p' "$1"
  text=$(sed -n 's:.*<license type="file">\(.*\)</license>.*:\1:p' "$1")
  [ -z "$text" ] || sed -n '1s/^MIT License\s*$/MIT/p' "${1%/*}/$text"
}

# read_licences FILE: the build writes down from which NuGet package each library is, and that package says its licence.
read_licences() {
  local packages file package version licence last=
  packages=$(dotnet nuget locals global-packages --list | sed 's/^[^:]*: //')
  while read -r file package version; do
    package=$packages/$package/$version/$package.nuspec
    # What this repository builds is in no package.
    [ -e "$package" ] || continue
    [ "$package" = "$last" ] || licence=$(package_licence "$package")
    last=$package
    # Debian's name for it.
    [ "$licence" != MIT ] || licence=Expat
    licences[$file]=$licence
  done < <(awk -F '"' '
    /^      "[^"]*\/[^"]*": \{/ { split($2, package, "/"); sub(/^runtimepack\./, "", package[1]) }
    /^          "[^"]*\.(dll|so)": \{$/ { sub(/.*\//, "", $2); print $2, tolower(package[1]), package[2] }' "$1")
}

# read_statements COPYRIGHT: which licence it states of which files.
read_statements() {
  local pattern licence
  while read -r pattern licence; do
    patterns+=("$pattern")
    statements+=("$licence")
  done < <(awk '
    /^Files:/ { count = split($0, files) }
    /^License:/ { sub(/^License: /, ""); for (i = 2; i <= count; i++) print files[i], $0; count = 0 }' "$1")
}

# state_licence FILE: of the patterns that fit a file, the last counts.
state_licence() {
  local i
  stated=
  for i in "${!patterns[@]}"; do
    # shellcheck disable=SC2053
    [[ $1 != ${patterns[i]} ]] || stated=${statements[i]}
  done
}
