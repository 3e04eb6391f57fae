#!/usr/bin/env bash
# run-uml.sh KERNEL [ARGUMENT...]: runs User-Mode Linux, and works around two faults of version 6.1.

# On a processor with AMX it cannot start any process. Several guests may boot at once, so the library gets its name only when it is whole.
if grep -qw amx_tile /proc/cpuinfo; then
  lab=$(cd "$(dirname "$0")" && pwd)
  library=${lab%/*/*}/artifacts/whole-xstate.so
  if [ ! "$library" -nt "$lab/whole-xstate.c" ]; then
    mkdir -p "${library%/*}" && gcc -O2 -Wall -Werror -shared -fPIC -Wl,-z,now -o "$library.$$" "$lab/whole-xstate.c" || exit
    mv "$library.$$" "$library" || exit
  fi
  preload=(env "LD_PRELOAD=$library")
fi

# It can lose its timer, and then all its processes sleep forever. Any further signal of the timer sets it again. That signal would end the
# kernel before it has its handler.
trap '' ALRM
while sleep 1 && kill -ALRM $$; do :; done </dev/null >/dev/null 2>&1 &
exec "${preload[@]}" "$@"
