# The parts of the whole: which there are, how they run, and which have passed. Sourced by ./test.
#
# parts.tsv has a line for each: name, seconds it takes on two slow cores beside another part, whether it needs the machine alone (yes
# or -), whether it belongs to the gate (yes or -), and the command.

parts=()
declare -A part_seconds part_alone part_gate part_command

# One file for each part that has passed: the checksum of the sources, the commit and the date. All clones of a user share them.
passes=${XDG_STATE_HOME:-~/.local/state}/nasgate-test

read_parts() {
  local name seconds alone gate command
  while IFS=$'\t' read -r name seconds alone gate command; do
    [[ $name = '#'* || -z $name ]] && continue
    parts+=("$name")
    part_seconds[$name]=$seconds part_alone[$name]=$alone part_gate[$name]=$gate part_command[$name]=$command
  done <tests/Run/parts.tsv
}

# The checksum of all files that git does not ignore, committed or not. Empty outside a clone, where every part is always due.
sources_checksum() {
  git rev-parse HEAD >/dev/null 2>&1 || return 0
  git ls-files -z --cached --others --exclude-standard | sort -z | xargs -0 sha256sum 2>/dev/null | sha256sum | cut -d' ' -f1
}

# note_sources: before the build, so that a pass counts for what was built.
note_sources() {
  sources=$(sources_checksum)
  commit=$(git rev-parse --short HEAD 2>/dev/null)
}

# is_due PART [COMMIT]: it has not passed with these sources, nor at that commit or a later one.
is_due() {
  local checksum at
  read -r checksum at _ 2>/dev/null <"$passes/$1" || return 0
  [ "$checksum" != "$sources" ] || return 1
  [ -z "${2:-}" ] || ! git merge-base --is-ancestor "$2" "$at" 2>/dev/null
}

# keep_parts COMMAND [ARGUMENT...]: keeps those for which the command succeeds. It gets the part as its first argument.
keep_parts() {
  local part kept=()
  for part in "${parts[@]}"; do
    if "$1" "$part" "${@:2}"; then kept+=("$part"); fi
  done
  parts=("${kept[@]}")
}

is_in_gate() { [ "${part_gate[$1]}" = yes ]; }

list_due() {
  local part at day seconds=0
  for part in "${parts[@]}"; do
    seconds=$((seconds + part_seconds[$part]))
    if read -r _ at day 2>/dev/null <"$passes/$part"; then at="last passed at $at on $day"; else at="no pass is recorded"; fi
    printf '%-28s %4s s  %s\n' "$part" "${part_seconds[$part]}" "$at"
  done
  say "${#parts[@]} parts are due, which take $(((seconds + 59) / 60)) minutes one after another"
}

run_part() {
  local failed_before=$failed words twice=$((2 * part_seconds[$1]))
  local suite_seconds_max=$((twice > suite_seconds_max ? twice : suite_seconds_max))
  read -ra words <<<"${part_command[$1]}"
  rm -f "$passes/$1"
  "${words[@]}" || [ "$failed" != "$failed_before" ] || fail "$1" "it ended with an error"
  [ "$failed" = "$failed_before" ] && [ -n "$sources" ] || return 0
  mkdir -p "$passes" && say "$sources $commit $(date +%F)" >"$passes/$1"
}

# run_parts: first, one by one, those that need the machine alone. Then the others, two at a time and the longest first, so that both
# end together.
run_parts() {
  local part together=()
  for part in "${parts[@]}"; do
    if [ "${part_alone[$part]}" = yes ]; then run_part "$part"; else together+=("${part_seconds[$part]} $part"); fi
  done
  [ ${#together[@]} -gt 0 ] || return 0
  for part in $(printf '%s\n' "${together[@]}" | sort -srn | cut -d' ' -f2); do
    while [ ${#beside[@]} -ge 2 ]; do join_any; done
    run_beside "$part" run_part "$part"
  done
  join_all
}
