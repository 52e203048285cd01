"""A disk of a node: an ext4 file system on a loop device."""

import contextlib
import fcntl
import os
import shutil
import struct
import time

from machines.system import CommandFailed, run

_BYTES = 2 << 30
_EXT4_IOC_SHUTDOWN, _WITHOUT_FLUSH = 0x8004587D, 2


class Disk:
    """`path` is the mount point. The sparse file PATH.image has the contents."""

    def __init__(self, path):
        self.path, self._image = path, path.with_suffix(".image")
        path.mkdir()
        self._create()

    def fail(self):
        """Loses all data that is not synced. Each later access fails, until remount()."""
        descriptor = os.open(self.path, os.O_RDONLY)
        fcntl.ioctl(descriptor, _EXT4_IOC_SHUTDOWN, struct.pack("I", _WITHOUT_FLUSH))
        os.close(descriptor)

    def remount(self):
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
        run("mount", "-o", "loop,noinit_itable", self._image, self.path)

    def _unmount(self):
        run("umount", self.path)
        # A namespace that is just ending keeps the file system alive, and the next mount would get it.
        deadline = time.monotonic() + 30
        while run("losetup", "--associated", self._image):
            if time.monotonic() > deadline:
                raise CommandFailed(f"{self._image} is still in use 30 s after it was unmounted")
            time.sleep(0.05)
