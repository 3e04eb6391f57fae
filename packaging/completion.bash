# Completion for nasgate(1): the program suggests the next word; if it suggests none, file names are completed.
_nasgate() {
  local line=${COMP_LINE:0:COMP_POINT}
  line=${line#*"$1"}
  line=${line# }
  mapfile -t COMPREPLY < <(compgen -W "$("$1" "[suggest:${#line}]" "$line" 2>/dev/null | grep -Ev '^(/|-.$)')" -- "$2")
}
complete -o default -F _nasgate nasgate
