"""Creates disks with a third of the limits of a common cloud volume. On them, the disk is the limit
even if the machine has only two cores."""

import os
from pathlib import Path

from processes import ProgramFailed, output_of

BYTES_PER_S = 40_000_000
WRITES_PER_S = 1000
_CGROUP = Path("/sys/fs/cgroup/blkio")


def check_possible():
    if not os.access(_CGROUP / "blkio.throttle.write_bps_device", os.W_OK):
        raise ProgramFailed("the variants 'volumes' and 'trouble' need root and the controller blkio of cgroup v1; "
                            "choose the other variants with --variants")


def limit_writes(path, per_second):
    """Limits the volume that has `path`. 0 means no limit."""
    device = os.stat(path).st_dev
    (_CGROUP / "blkio.throttle.write_iops_device").write_text(f"{os.major(device)}:{os.minor(device)} {per_second}")


def mount(stack, place):
    """Mounts a new volume at the path `place` and returns that path. `stack` unmounts it."""
    image = f"{place}.img"
    place.mkdir()
    output_of("truncate", "--size", "4G", image)
    output_of("mkfs.ext4", "-q", "-E", "lazy_itable_init=0,lazy_journal_init=0", image)
    device = output_of("losetup", "--find", "--show", "--direct-io=on", image).strip()
    stack.callback(output_of, "losetup", "--detach", device)
    output_of("mount", device, place)
    # A killed broker may need a moment to close its files.
    stack.callback(output_of, "umount", "--lazy", place)
    block = Path("/sys/block") / os.path.basename(device)
    number = (block / "dev").read_text().strip()
    for name, limit in (("bps", BYTES_PER_S), ("iops", WRITES_PER_S)):
        rule = _CGROUP / f"blkio.throttle.write_{name}_device"
        rule.write_text(f"{number} {limit}")
        stack.callback(rule.write_text, f"{number} 0")
    # Without this limit, the page cache would hide the disk during the whole of a short measurement.
    for name, value, reset, default in (("strict_limit", 1, "strict_limit", 0),
                                        ("max_bytes", 128 << 20, "max_ratio", 100)):
        (block / "bdi" / name).write_text(str(value))
        stack.callback((block / "bdi" / reset).write_text, str(default))
    return place
