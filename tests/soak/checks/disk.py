"""Checks the soak's own disks on this kernel, because a harmless power loss would hide a missing sync."""

import mmap
import os

_BYTES = 1 << 20


def _survives_power_loss(disk, is_synced):
    """Overwrites a file with O_DIRECT, as the journal of a broker does."""
    file = disk.path / "file"
    with open(os.open(file, os.O_CREAT | os.O_WRONLY | os.O_DIRECT), "wb") as opened, mmap.mmap(-1, _BYTES) as aligned:
        os.pwrite(opened.fileno(), aligned, 0)
        os.fsync(opened.fileno())
        aligned.write(written := os.urandom(_BYTES))
        os.pwrite(opened.fileno(), aligned, 0)
        if is_synced:
            os.fdatasync(opened.fileno())
        disk.fail()
    disk.remount()
    return file.read_bytes() == written


def check_disk(journal, disk):
    """Discards the disk afterwards."""
    if not _survives_power_loss(disk, is_synced=True):
        journal.fail("error of the soak", "A disk has lost a synced write.")
    # ext4 flushes by itself every five seconds, which can save one write.
    if all(_survives_power_loss(disk, is_synced=False) for _ in range(3)):
        journal.fail("error of the soak", "A power loss keeps direct writes that are not synced.")
    disk.discard()
