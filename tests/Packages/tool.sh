# shellcheck shell=bash disable=SC2154
# The .NET tool package in a folder outside the checkout, run by a user who is not root. Sourced by run.sh.

tool=$work/tool
tool_data=$work/tool-data
tool_log=$work/tool.log
tool_user=1000

dotnet_tool() { (cd "$work" && dotnet tool "$1" nasgate --tool-path "$tool" "${@:2}"); }

start_tool() { # start_tool TIMES
  (cd "$work" && exec nsenter --net="/proc/$network/ns/net" setpriv --reuid $tool_user --regid $tool_user --clear-groups \
    env HOME="$tool_data" "$tool/nasgate" up --data "$tool_data" >>"$tool_log" 2>&1) &
  tool_process=$!
  within 60 has_served "$tool_log" "$1"
}

# The library of the package, and not the system's.
has_own_lmdb() { grep liblmdb "/proc/$tool_process/maps" | grep "$tool/"; }

tool_licences_are_right() {
  local program
  program=$(find "$tool/.store" -name nasgate.dll)
  licences_are_right "${program%/*}" "${program%/tools/*}/copyright"
}

upgrade_tool() {
  kill "$tool_process" && wait "$tool_process"
  dotnet_tool update --add-source "$work/new" && start_tool 2 && "$tool/nasgate" --version | grep -F "$(git -C "$root" rev-parse HEAD)"
}

remove_tool() {
  kill "$tool_process" && wait "$tool_process"
  # The SDK keeps its own lock files.
  dotnet_tool uninstall && [ -z "$(find "$tool" -type f ! -path '*/.store/.locks/*')" ] && ls "$tool_data/node1/volumes"
}

test_tool() { # test_tool OLD_OR_NEW: what is installed first
  local first=$1
  install -d -o $tool_user "$tool_data"
  check 'tool: installs' dotnet_tool install --add-source "$work/$first" || return
  check 'tool: starts' start_tool 1 || return
  check 'tool: carries LMDB' has_own_lmdb
  check 'tool: takes a tree' put_tree "$tool_log"
  [ "$first" = new ] || check 'tool: upgrades' upgrade_tool
  check 'tool: gives the tree back' get_tree "$tool_log"
  check 'tool: names all licences' tool_licences_are_right
  check 'tool: verifies' offline "$tool/nasgate" verify --data "$tool_data"
  check 'tool: goes and leaves the data' remove_tool
}
