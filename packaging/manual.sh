#!/usr/bin/env bash
# manual.sh PROGRAM VERSION: writes the manual page nasgate(1). Commands and their options come from the program's --help.
set -euo pipefail
here=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")" && pwd)
program=$1

# describe COMMAND...: the command with its arguments and options, then the commands below it.
describe() {
  local help below
  help=$("$program" "$@" --help)
  awk -f "$here/manual.awk" <<<"$help"
  below=$(awk '/^[^ ]/ { on = /^Commands:/; next } on && NF { print $1 }' <<<"$help")
  for command in $below; do describe "$@" "$command"; done
}

# The overview is laid out for people, so the first words come from completion.
names=$("$program" '[suggest:0]' '' | grep '^[a-z]')
commands=$(for name in $names; do describe "$name"; done)
while IFS= read -r line; do
  if [ "$line" = @COMMANDS@ ]; then printf '%s\n' "$commands"; else printf '%s\n' "${line//@VERSION@/$2}"; fi
done <"$here/nasgate.1.in"
