# The parts of the whole: which there are, in which order they run, and what fits into a time. Sourced by ./test.
#
# parts.tsv has a line for each: name, seconds it takes on two slow cores beside another part, whether it needs the machine alone (yes
# or -), the folders and files whose change calls for it, and the command. "slow" in place of "yes" also keeps a part out of runs
# with a time limit, where it would displace most others.

parts=()
declare -A part_seconds part_alone part_folders part_command

read_parts() {
  local name seconds alone folders command
  while IFS=$'\t' read -r name seconds alone folders command; do
    [[ $name = '#'* || -z $name ]] && continue
    parts+=("$name")
    part_seconds[$name]=$seconds part_alone[$name]=$alone part_folders[$name]=$folders part_command[$name]=$command
  done <tests/Run/parts.tsv
}

# The paths that commits of the last 24 hours touch, counted back from the newest one.
changed_paths() {
  git log --since="@$(($(git log -1 --format=%ct) - 86400))" --name-only --format= 2>/dev/null | sort -u
}

# is_changed PART PATHS
is_changed() {
  local folder
  for folder in "$1.cs" ${part_folders[$1]}; do
    case $folder in
    *.cs) grep -qF "/$folder" <<<"$2" && return 0 ;;
    *) grep -q "^$folder" <<<"$2" && return 0 ;;
    esac
  done
  return 1
}

# order_parts: first what has changed, then the others; each begins at a place that the newest commit decides, so that a few commits get
# round to all of them.
order_parts() {
  local paths begin part changed=() others=()
  paths=$(changed_paths)
  begin=$((0x$(git rev-parse --short=7 HEAD 2>/dev/null || echo 0) % ${#parts[@]}))
  for part in "${parts[@]:begin}" "${parts[@]:0:begin}"; do
    if is_changed "$part" "$paths"; then changed+=("$part"); else others+=("$part"); fi
  done
  parts=("${changed[@]}" "${others[@]}")
  say "changed in the last day: ${changed[*]:-nothing}"
}

run_part() {
  # shellcheck disable=SC2086
  ${part_command[$1]}
}

# run_parts [END]: first, one by one, those that need the machine alone, then the others, two at a time. With END, a value of SECONDS, only
# what is expected to be over by then; the others are named.
run_parts() {
  local end=${1:-} part alone=() together=() ran=() left_out=()
  for part in "${parts[@]}"; do
    if [ "${part_alone[$part]}" != - ]; then alone+=("$part"); else together+=("$part"); fi
  done
  for part in "${alone[@]}" "${together[@]}"; do
    while [ ${#beside[@]} -ge 2 ]; do join_any; done
    if [ -n "$end" ] && [[ ${part_alone[$part]} = slow || $((SECONDS + part_seconds[$part])) -gt $end ]]; then
      left_out+=("$part")
      continue
    fi
    ran+=("$part")
    if [ "${part_alone[$part]}" != - ]; then run_part "$part"; else run_beside "$part" run_part "$part"; fi
  done
  join_all
  say "ran: ${ran[*]}"
  say "did not run: ${left_out[*]:-nothing was left out}"
}
