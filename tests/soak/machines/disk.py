"""A disk of a node: an ext4 file system on a device with a volatile write cache."""

import contextlib
import fcntl
import os
import shutil
import struct

from machines.device import Device
from machines.system import run

_BYTES = 2 << 30
_EXT4_IOC_SHUTDOWN, _WITHOUT_FLUSH = 0x8004587D, 2


class Disk:
    """`path` is the mount point. The sparse file PATH.image has the contents. `program` is volatile_device."""

    def __init__(self, path, program):
        self.path, self._image, self._program = path, path.with_suffix(".image"), program
        path.mkdir()
        self._create()

    def stop_flushing(self):
        """Lets no further sync end, so that fail() meets writes that are under way."""
        self._device.set_flush_time(3600)

    def fail(self):
        """Loses the page cache, and some or all of the disk's cache. Each later access fails, until remount()."""
        descriptor = os.open(self.path, os.O_RDONLY)
        self._device.lose_power()
        fcntl.ioctl(descriptor, _EXT4_IOC_SHUTDOWN, struct.pack("I", _WITHOUT_FLUSH))
        os.close(descriptor)

    def remount(self):
        """Call this after fail()."""
        self._unmount()
        self._mount()

    def replace(self):
        """Mounts an empty disk in place of this one."""
        self.discard()
        self._create()

    def discard(self):
        self._unmount()
        self._image.unlink()

    @contextlib.contextmanager
    def frozen(self):
        """Makes all writes wait."""
        run("fsfreeze", "--freeze", self.path)
        yield
        run("fsfreeze", "--unfreeze", self.path)

    @contextlib.contextmanager
    def slowed(self, seconds):
        """Makes each flush take this long. A sync that changes the size of a file needs two flushes."""
        self._device.set_flush_time(seconds)
        yield
        self._device.set_flush_time(0)

    @contextlib.contextmanager
    def filled(self, free_bytes):
        ballast = self.path / "ballast"
        with open(ballast, "wb") as file:
            while (excess := shutil.disk_usage(self.path).free - free_bytes) > 0:
                try:
                    os.posix_fallocate(file.fileno(), ballast.stat().st_size, excess)
                except OSError:  # The node has taken the last bytes.
                    break
        yield
        ballast.unlink()

    def _create(self):
        run("truncate", "--size", _BYTES, self._image)
        run("mkfs.ext4", "-q", "-m", "0", "-E", "lazy_journal_init=1", self._image)
        self._mount()

    def _mount(self):
        self._device = Device(self._program, self._image, self.path)

    def _unmount(self):
        self._device.lose_power()
        run("umount", self.path)
