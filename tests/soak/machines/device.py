"""A block device with a volatile write cache; see volatile_device.cc."""

import os
import struct
import subprocess

from machines.system import OUTER_MOUNTS, CommandFailed, run


class Device:
    """Mounts the ext4 file system of `image` at `path`. `program` is volatile_device."""

    def __init__(self, program, image, path):
        self._image = image
        file = image.with_suffix(".device")
        file.touch()
        fuse = os.open("/dev/fuse", os.O_RDWR)
        run("mount", "--internal-only", "--no-canonicalize", "-t", "fuse", "-o", f"fd={fuse},rootmode=100000,user_id=0,group_id=0",
            "volatile_device", file, pass_fds=[fuse])
        # The last process of a namespace unmounts its file systems. This one would then wait for itself.
        self._process = subprocess.Popen(
            ["nsenter", f"--mount=/proc/self/fd/{OUTER_MOUNTS}", program, image, f"/dev/fd/{fuse}"],
            stdin=subprocess.PIPE, bufsize=0, pass_fds=[fuse, OUTER_MOUNTS], start_new_session=True)
        os.close(fuse)
        run("mount", "-t", "ext4", "-o", "loop,noinit_itable", file, path)
        # The loop device keeps the file open.
        run("umount", "--lazy", file)
        file.unlink()

    def set_flush_time(self, seconds):
        """Also applies to a flush that has begun."""
        self._process.stdin.write(struct.pack("i", round(seconds * 1000)))

    def lose_power(self):
        """Loses some or all of the writes since the last flush. Each later access fails."""
        self._process.stdin.close()
        if code := self._process.wait():
            raise CommandFailed(f"volatile_device has ended with the code {code} for {self._image}")
