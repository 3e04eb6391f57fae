"""count.py run|compare SHARE WORK NAME CROWDED: counts under a lock and changes names, while another guest does the same.

Each worker writes the number of its rounds to a file in WORK. No step may fail, and most would if they ran twice.
CROWDED is another mount of the share, with another client id. Only there do two workers have the same file open: see count.sh.
"""
import errno
import fcntl
import os
import pathlib
import subprocess
import sys
import time
import traceback

action, share, work, name = sys.argv[1], pathlib.Path(sys.argv[2]), pathlib.Path(sys.argv[3]), sys.argv[4]
own, crowded = share / name, pathlib.Path(sys.argv[5])

# Other credentials give the held file its own open owner. While Linux recovers an open, it also marks for recovery each file that the same
# owner opens meanwhile, and would report the first request for a lock on that file as a lost lock.
HOLDER_GROUPS = [4711]


def is_stopped():
    return (work / 'go.stop').exists()


def rounds_of(label):
    return int((work / label).read_text()) if (work / label).exists() else 0


def count(_, mount=share):
    with open(mount / 'count', 'r+b', buffering=0) as file:
        fcntl.lockf(file, fcntl.LOCK_EX, 1)
        # A second request of the same owner, which must keep its stateid.
        fcntl.lockf(file, fcntl.LOCK_EX)
        # It exists if another process believes that it has the lock.
        os.mkdir(mount / 'inside')
        number = int(file.read() or 0)
        os.pwrite(file.fileno(), b'%d' % (number + 1), 0)
        os.rmdir(mount / 'inside')
        os.fsync(file.fileno())
        fcntl.lockf(file, fcntl.LOCK_UN)


def count_crowded(number):
    count(number, crowded)
    # Linux passes a lock to its own waiting process at once, so these two could keep it from all others. A pause of a fixed length would
    # not do: on a busy machine it ends before the round of the other one.
    if number % 3 == 0:
        before = rounds_of('first')
        while rounds_of('first') == before and not is_stopped():
            time.sleep(0.03)


def rename(number):
    with open(own / 'new', 'xb') as file:
        file.write(b'%d' % number)
    os.link(own / 'new', own / 'link')
    os.rename(own / 'new', own / str(number))
    os.unlink(own / 'link')


def keep(number):
    """Linux answers EIO to a write under a lock that it has lost. The other guest's lock must be there for this one too."""
    # After a failover, this open replaces the stateid, and Linux checks the lock. A close in this process would end the lock.
    subprocess.run(['cat', share / 'held' / name], stdout=subprocess.DEVNULL, check=True, extra_groups=HOLDER_GROUPS)
    os.pwrite(kept.fileno(), b'%d' % number, 0)
    os.fsync(kept.fileno())
    for other in (share / 'held').iterdir():
        if other.name == name:
            continue
        with open(other, 'r+b') as file:
            try:
                fcntl.lockf(file, fcntl.LOCK_EX | fcntl.LOCK_NB)
            except OSError as error:
                assert error.errno in (errno.EAGAIN, errno.EACCES), error
            else:
                # The host tells the guests one after the other.
                assert (work.parent / 'stopping').exists(), f'the lock on {other} is lost'


def hold():
    global kept
    groups = os.getgroups()
    os.setgroups(HOLDER_GROUPS)
    kept = open(own / 'held', 'xb')
    os.setgroups(groups)
    fcntl.lockf(kept, fcntl.LOCK_EX)
    os.rename(own / 'held', share / 'held' / name)


def repeat(label, step):
    number = 0
    if step is keep:
        hold()
    while not is_stopped():
        number += 1
        step(number)
        (work / f'{label}.new').write_text(str(number))
        os.rename(work / f'{label}.new', work / label)
        # Leaves the lock and the processor to the others.
        time.sleep(0.03)


def run():
    own.mkdir()
    (share / 'held').mkdir(exist_ok=True)
    (share / 'count').touch()
    workers = {'first': count, 'second': count_crowded, 'third': count_crowded, 'renamed': rename, 'kept': keep}
    for label, step in workers.items():
        if os.fork() == 0:
            try:
                repeat(label, step)
                os._exit(0)
            except BaseException:
                traceback.print_exc()
                os._exit(1)
    for _ in workers:
        assert os.wait()[1] == 0, 'a worker has failed'


def compare():
    numbers = [str(number + 1) for number in range(int((work / 'renamed').read_text()))]
    assert sorted(os.listdir(own)) == sorted(numbers), 'files are missing, or too many'
    for number in numbers:
        assert (own / number).read_text() == number, f'{number} differs'
    (work / 'total').write_text((share / 'count').read_text())


{'run': run, 'compare': compare}[action]()
