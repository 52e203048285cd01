"""The state that all parts of a run share."""

import contextlib
import mmap
import os
import shutil
import tempfile

MIB = 1 << 20
RECORD = 1024


class Context:
    """Where the programs and the data are, how much to measure, and the results so far."""

    def __init__(self, root, directory, quick, kafka, programs=None):
        self.root = root
        self.directory = directory
        self.quick = quick
        self.kafka = kafka
        # A directory with the three programs of Conclave; None: they are in bazel-bin.
        self.programs = programs
        self.round = 0
        # [[round, value], ...] by name, in the order in which the values were measured.
        self.figures = {}
        # Why a part could not be measured, or a warning about it, by name.
        self.notes = {}
        # The output of all programs, for --json.
        self.raw = []

    def program(self, path):
        if self.programs:
            return os.path.join(self.programs, os.path.basename(path))
        return os.path.join(self.root, "bazel-bin", path)

    def add(self, name, value):
        self.figures.setdefault(name, []).append([self.round, value])

    def keep(self, what, output):
        self.raw.append({"round": self.round, "what": what, "output": output})
        return output

    def amount(self, full, quick):
        return quick if self.quick else full

    def settle(self, mib):
        """Prepares the machine for a burst that writes `mib` MiB.

        Syncs earlier writes, so that they do not slow this burst down. Then touches as much memory
        as the burst needs, and frees it again. If the host of a virtual machine reclaims free
        pages, the first write to each page causes a fault on the host, which can cost ten times
        more than the write itself.

        File systems use small free blocks first. Therefore this touches all free memory in blocks
        smaller than a huge page, and `mib` MiB in huge pages."""
        os.sync()
        bound = _available_mib() // 2
        mib = min(mib, bound)
        with _touched(min(_scattered_mib(), bound - mib), mmap.MADV_NOHUGEPAGE), \
                _touched(mib, mmap.MADV_HUGEPAGE):
            pass

    @contextlib.contextmanager
    def scratch(self, prefix):
        """A temporary directory on the measured disk."""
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
