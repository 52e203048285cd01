"""The state that all parts of a run share."""

import contextlib
import mmap
import os
import shutil
import subprocess
import tempfile
import traceback

from processes import ProgramFailed, print_message

MIB = 1 << 20
RECORD = 1024


def in_turns(systems, round_number):
    """Returns the systems in the order of this round, so that none of them is always the first."""
    return list(systems)[::-1 if round_number % 2 else 1]


class Context:
    """Holds the options, the programs, the directory for the data, and the results so far."""

    def __init__(self, options, versions, directory):
        self.options = options
        self.versions = versions
        self.program = versions.program
        self.directory = directory
        # The runner sets the name of the part that is being measured, and the round.
        self.part, self.round = None, 0
        # figures[part][name][system] is a list of pairs of a round and a value.
        self.figures = {}
        # These sentences appear in the report, by the name of their part.
        self.notes = {}
        self.has_failed = False
        # This is the output of all programs, for --json.
        self.raw = []

    def add(self, name, value, system=None):
        """Records a figure of a system. The default is the selected version of Conclave."""
        systems = self.figures.setdefault(self.part, {}).setdefault(name, {})
        systems.setdefault(system or self.versions.selected, []).append([self.round, value])

    def add_all(self, figures, prefix="", system=None):
        for name, value in figures.items():
            self.add(prefix + name, value, system)

    def note(self, sentence):
        print_message(sentence)
        if sentence not in self.notes.setdefault(self.part, []):
            self.notes[self.part].append(sentence)

    @contextlib.contextmanager
    def attempt(self, what):
        """Reports an error of the block and lets the run continue, because a run takes long."""
        try:
            yield
        except Exception as error:
            if not isinstance(error, (ProgramFailed, AssertionError, subprocess.TimeoutExpired)):
                traceback.print_exc()
            self.has_failed = True
            self.note(f"**{what} has failed:** {error}")

    def keep(self, what, output):
        self.raw.append({"round": self.round, "version": self.versions.selected, "what": what,
                         "output": output})
        return output

    def amount(self, full, quick):
        return quick if self.options.quick else full

    def settle(self, mib):
        """Prepares the machine for a burst that writes `mib` MiB.

        Syncs earlier writes, so that they do not slow this burst down. Then touches as much memory
        as the burst needs, and frees it again. If the host of a virtual machine reclaims free
        pages, the first write to each page causes a fault on the host, which can cost ten times
        more than the write itself.

        File systems use small free blocks first. Therefore this touches all free memory in blocks
        smaller than a huge page, and `mib` MiB in huge pages. That can take many seconds, so a
        quick run only syncs."""
        os.sync()
        if self.options.quick:
            return
        bound = _available_mib() // 2
        mib = min(mib, bound)
        with _touched(min(_scattered_mib(), bound - mib), mmap.MADV_NOHUGEPAGE), \
                _touched(mib, mmap.MADV_HUGEPAGE):
            pass

    @contextlib.contextmanager
    def scratch(self, prefix):
        """Yields a temporary directory on the measured disk."""
        path = tempfile.mkdtemp(prefix=prefix + ".", dir=self.directory)
        try:
            yield path
        finally:
            shutil.rmtree(path, ignore_errors=True)


@contextlib.contextmanager
def _touched(mib, pages):
    with mmap.mmap(-1, max(mib, 1) * MIB, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS) as memory:
        with contextlib.suppress(OSError):  # The kernel may not support huge pages.
            memory.madvise(pages)
        for at in range(0, mib * MIB, mmap.PAGESIZE):
            memory[at] = 1
        yield


def _scattered_mib():
    """Returns how much memory is free in blocks smaller than a huge page of 2 MiB, at most 8 GiB,
    because touching 2 GiB takes a second. Returns 0 if the kernel does not show it."""
    pages = 0
    with contextlib.suppress(OSError), open("/proc/buddyinfo", encoding="ascii") as blocks:
        for line in blocks:
            by_order = map(int, line.split()[4:])
            pages += sum(count << order for order, count in enumerate(by_order) if order < 9)
    return min(pages * mmap.PAGESIZE // MIB, 8192)


def _available_mib():
    with open("/proc/meminfo", encoding="ascii") as lines:
        for line in lines:
            if line.startswith("MemAvailable:"):
                return int(line.split()[1]) // 1024
    return 0
