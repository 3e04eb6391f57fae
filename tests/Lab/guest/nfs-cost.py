"""Compares the mounts /mnt/FLAVOR with /mnt/sys. The arguments are the flavors."""
import mmap
import os
import random
import statistics
import sys
import time

flavors = ['sys', *sys.argv[1:]]
files = {flavor: os.open(f'/mnt/{flavor}/{flavor}', os.O_RDWR | os.O_CREAT | os.O_DIRECT) for flavor in flavors}
small, large = mmap.mmap(-1, 4096), mmap.mmap(-1, 1 << 20)
calls = {
    'write 1 MiB': lambda file: os.pwrite(file, large, 0),
    'read 1 MiB': lambda file: os.preadv(file, [large], 0),
    'read 4 KiB': lambda file: os.preadv(file, [small], 0),
    'write 4 KiB': lambda file: os.pwrite(file, small, 0),
}


def rate(call, file):
    began, count = time.monotonic(), 0
    while (spent := time.monotonic() - began) < 0.1:
        call(file)
        count += 1
    return count / spent


for name, call in calls.items():
    rounds = [{flavor: rate(call, files[flavor]) for flavor in random.sample(flavors, len(flavors))} for _ in range(30)][5:]
    print(f"measured: {name}: sys {statistics.median(one['sys'] for one in rounds):.0f}/s", end='')
    for flavor in flavors[1:]:
        low, middle, high = statistics.quantiles(one[flavor] / one['sys'] for one in rounds)
        print(f', {flavor} {middle:.2f} ({low:.2f} to {high:.2f})', end='')
    print()
