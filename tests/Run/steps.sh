# How a suite is run, bounded, logged and counted. Sourced by ./test.

logs=$root/artifacts/test
suite_seconds_max=1500
passed=0
failed=0
child=
beside=()
export LAB_RUN=$$
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1 DOTNET_SKIP_FIRST_TIME_EXPERIENCE=1

say() { printf '%s\n' "$*"; }

# What a killed suite left: the namespaces of this run, the processes in them, its mounts and directories.
clean_up() {
  local namespace pid directory
  [ -z "$child" ] || kill -TERM -- "-$child" 2>/dev/null
  for pid in "${beside[@]%%:*}"; do kill -TERM "$pid" 2>/dev/null && wait "$pid"; done
  if [ "$(id -u)" = 0 ] && command -v ip >/dev/null; then
    # A process that waits for a frozen file system cannot be killed.
    awk -v d="/var/tmp/nasgate-lab-$LAB_RUN-" 'index($2, d) == 1 { print $2 }' /proc/mounts | xargs -rn1 fsfreeze --unfreeze 2>/dev/null
    for namespace in $(ip netns list 2>/dev/null | awk -v p="ngl-$LAB_RUN-" 'index($1, p) == 1 { print $1 }'); do
      for pid in $(ip netns pids "$namespace" 2>/dev/null); do kill -KILL "$pid" 2>/dev/null; done
      ip netns del "$namespace" 2>/dev/null
      rm -rf "/etc/netns/${namespace:?}"
    done
  fi
  for directory in /var/tmp/nasgate-lab-"$LAB_RUN"-*; do
    [ -d "$directory" ] || continue
    [ ! -e "$directory/cluster/cgroups" ] || K8S_WORK=$directory LAB_NS=ngl-$LAB_RUN-k8s tests/Containers/Helm/k8s.sh down
    awk -v d="$directory/" 'index($2, d) == 1 { print $2 }' /proc/mounts | while read -r mounted; do
      umount -l "$mounted" 2>/dev/null
    done
    rm -rf --one-file-system "$directory"
  done
  remove_control_groups
}

# Those of containers, which can be removed when their last processes are gone.
remove_control_groups() {
  local group end=$((SECONDS + 10))
  for group in /sys/fs/cgroup/nasgate-lab-"$LAB_RUN"-* /sys/fs/cgroup/*/nasgate-lab-"$LAB_RUN"-*; do
    while [ -d "$group" ] && [ $SECONDS -lt $end ] && ! find "$group" -depth -type d -exec rmdir {} + 2>/dev/null; do sleep 0.1; done
    [ ! -d "$group" ] || say "$group could not be removed"
  done
}

finish() {
  local code=$?
  trap - EXIT INT TERM HUP
  clean_up
  [ "$code" = 0 ] || [ "$failed" -gt 0 ] || failed=1
  repeat_failures
  say "$passed passed, $failed failed"
  [ "$failed" = 0 ] && exit 0
  [ "$code" = 0 ] && code=1
  exit "$code"
}

# note_failure WHAT <TEXT: keeps it for the end. Of a long run, people often see only that.
note_failure() {
  mkdir -p "$logs"
  { printf '%s:\n' "$1"; head -40; } >>"$logs/failures.$LAB_RUN"
}

show_failed_log() {
  tail -60 "$2"
  tail -20 "$2" | note_failure "$1"
}

repeat_failures() {
  [ "$failed" = 0 ] || cat "$logs/failures.${LAB_RUN%%-*}"* 2>/dev/null
  rm -f "$logs/failures.${LAB_RUN%%-*}"*
}

# fail WHAT WHY: counts what could not even begin.
fail() {
  failed=$((failed + 1))
  note_failure "$1" <<<"$2"
  say "$1: FAILED, $2"
  return 1
}

# In a process group of its own, so that an interrupt and the time bound end all of it.
bounded() {
  local seconds=$1 code
  shift
  setsid timeout -k 20 "$seconds" "$@" </dev/null &
  child=$!
  wait "$child"
  code=$?
  child=
  return "$code"
}

# step NAME COMMAND...: one check of its own, output into a log that is shown when it fails.
step() {
  local name=$1 log started=$SECONDS code
  shift
  mkdir -p "$logs"
  log=$logs/$name.log
  bounded "$suite_seconds_max" "$@" >"$log" 2>&1
  code=$?
  if [ "$code" = 0 ]; then
    passed=$((passed + 1))
    say "$name: passed, $((SECONDS - started)) s"
  else
    failed=$((failed + 1))
    show_failed_log "$name" "$log"
    say "$name: FAILED (exit $code), $((SECONDS - started)) s"
  fi
  return "$code"
}

# suite PROJECT [FILTER [LABEL]]: counts the tests of its report.
suite() {
  local project=$1 filter=${2:-} label=${3:-$1} report log started=$SECONDS code counters
  local good bad total skipped
  log=$logs/$label.log
  report=$logs/$label.trx
  mkdir -p "$logs"
  rm -f "$report"
  bounded "$suite_seconds_max" dotnet test "tests/$project" -c Release --no-build --no-restore -v q \
    --results-directory "$logs" --logger "trx;LogFileName=$label.trx" --logger "console;verbosity=normal" \
    ${filter:+--filter "$filter"} >"$log" 2>&1
  code=$?
  counters=$(grep -o '<Counters [^>]*>' "$report" 2>/dev/null | head -1)
  good=$(sed -n 's/.* passed="\([0-9]*\)".*/\1/p' <<<"$counters")
  total=$(sed -n 's/.* total="\([0-9]*\)".*/\1/p' <<<"$counters")
  bad=$(sed -n 's/.* failed="\([0-9]*\)".*/\1/p' <<<"$counters")
  good=${good:-0}
  bad=${bad:-0}
  skipped=$((${total:-0} - good - bad))
  if [ "$code" != 0 ] && [ "$bad" = 0 ]; then
    bad=1
    if [ "$code" = 124 ]; then say "$label: took longer than $suite_seconds_max s"; fi
    grep -om1 'hung: .*' "$log" || tail -40 "$log"
  fi
  if [ "${total:-0}" = 0 ] && [ "$bad" = 0 ]; then
    if [ -n "$filter" ] && [ -n "${any_name:-}" ]; then return 0; fi
    bad=1
    say "$label: ran no test"
  fi
  if [ "$good" = 0 ] && [ "$bad" = 0 ]; then
    bad=1
    say "$label: every test was skipped"
    grep -o '<Message>[^<]*' "$report" | cut -d'>' -f2- | sort -u | head -5 | tee -a "$log"
  fi
  passed=$((passed + good))
  failed=$((failed + bad))
  # Measured rates and the like, which tests print with a leading word.
  grep -E '^ *(measured|note): ' "$log" | sed 's/^ */  /' | sort -u
  if [ "$bad" != 0 ]; then
    show_failures "$log"
    { { grep -om1 'hung: .*' "$log"; show_failures "$log"; } | grep . || tail -20 "$log"; } | note_failure "$label"
  fi
  say "$label: $good passed, $bad failed, $skipped skipped, $((SECONDS - started)) s"
  [ "$bad" = 0 ]
}

show_failures() {
  awk '/^  (Passed|Skipped) /{on=0} /^  Failed /{on=1} /^(Total tests|Test Run)/{on=0} on && !/^ +at (NUnit|System)\./' "$1" | head -150
}

# script NAME SECONDS COMMAND...: a suite of its own, whose last line says how many passed and failed.
script() {
  local name=$1 seconds=$2 log=$logs/$1.log started=$SECONDS last code good=0 bad=0
  shift 2
  mkdir -p "$logs"
  bounded "$seconds" "$@" >"$log" 2>&1
  code=$?
  last=$(tail -1 "$log")
  [[ $last =~ ^([0-9]+)\ passed,\ ([0-9]+)\ failed$ ]] && good=${BASH_REMATCH[1]} bad=${BASH_REMATCH[2]}
  # A script that ends with an error, or has run nothing, has failed, whatever it says.
  if [ "$bad" = 0 ] && [[ $code != 0 || $good = 0 ]]; then bad=1 code=1; fi
  passed=$((passed + good))
  failed=$((failed + bad))
  [ "$code" = 0 ] || show_failed_log "$name" "$log"
  grep -E '^(measured|newly|retried|[a-z]+: skipped)' "$log" | sed 's/^/  /'
  say "$name: $last, $((SECONDS - started)) s"
  return "$code"
}

# run_beside NAME COMMAND...: together with what goes on here. What it says and counts comes with a join.
run_beside() {
  local name=$1
  shift
  mkdir -p "$logs"
  rm -f "$logs/$name.counts"
  (
    trap - EXIT
    trap '[ -z "$child" ] || kill -TERM -- "-$child" 2>/dev/null; exit 143' INT TERM HUP
    passed=0 failed=0 child='' beside=()
    export LAB_RUN=$LAB_RUN-$name
    "$@"
    printf '%s %s\n' "$passed" "$failed" >"$logs/$name.counts"
  ) >"$logs/$name.beside" 2>&1 &
  beside+=("$!:$name")
}

# join_any: waits for one of those that run beside, and counts it.
join_any() {
  local pid entry rest=()
  wait -n -p pid "${beside[@]%%:*}"
  for entry in "${beside[@]}"; do
    if [ "${entry%%:*}" = "$pid" ]; then count_beside "${entry#*:}"; else rest+=("$entry"); fi
  done
  beside=("${rest[@]}")
}

join_all() {
  while [ ${#beside[@]} -gt 0 ]; do join_any; done
}

count_beside() {
  local name=$1 good bad
  cat "$logs/$name.beside"
  if read -r good bad 2>/dev/null <"$logs/$name.counts"; then
    passed=$((passed + good))
    failed=$((failed + bad))
  else
    fail "$name" "it ended early"
  fi
}
