"""Lets the second disk of each broker fail in turn, while a producer sends 2,000 records a second.
several_disks_test.sh mounts the disks, and thaws and unmounts them afterwards."""

import glob
import json
import os
import signal
import subprocess
import sys
import threading
import time

sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), "../integration"))
from waiting import wait_until  # noqa: E402

CLUSTER = sys.argv[1]
PARTITIONS = 24
RECORDS_PER_SECOND = 2000


def must(*arguments):
    return subprocess.run([str(a) for a in arguments], stdin=subprocess.DEVNULL,
                          stdout=subprocess.PIPE, text=True, check=True).stdout


def conclave(*arguments):
    return json.loads(must("conclave", *arguments, "--output", "json"))


def partitions():
    return conclave("topic", "describe", "t")["topics"][0]["partitions"]


def wait_until_in_sync():
    wait_until(lambda: all(len(p["isr"]) == 3 for p in partitions()), "all replicas are in sync")


def wait_for_records(of):
    """Waits until each of these partitions has committed new records."""
    def ends():
        return [p["high_watermark"] for p in partitions() if p["partition"] in of]
    before = wait_until(lambda: None not in (now := ends()) and now, "all leaders answer")
    wait_until(lambda: all((new or 0) > old for old, new in zip(before, ends())), "new records")


class Load(threading.Thread):
    """Sends the numbers from 0 on. Each is also its own key, so all partitions get records."""

    def __init__(self):
        super().__init__(daemon=True)
        self.count = 0
        self.stopping = threading.Event()
        self.producer = subprocess.Popen(
            ["conclave", "produce", "t", "--key-separator", ":", "--timeout", "60"],
            stdin=subprocess.PIPE, text=True)

    def run(self):
        start = time.monotonic()
        while not self.stopping.wait(0.02):
            due = int((time.monotonic() - start) * RECORDS_PER_SECOND)
            self.producer.stdin.write("".join(f"{n}:{n}\n" for n in range(self.count, due)))
            self.producer.stdin.flush()
            self.count = due
        self.producer.stdin.close()

    def finish(self):
        self.stopping.set()
        self.join()
        assert self.producer.wait() == 0, "the producer has failed"


class Broker:
    def __init__(self, number):
        self.id = number
        self.disk = os.path.join(CLUSTER, f"broker-{number}", "data-2")
        self.on_disk = {int(name[2:]) for name in os.listdir(self.disk) if name.startswith("t-")}

    def stop(self):
        conclave("cluster", "kill", f"broker-{self.id}", "--signal", "TERM", "--dir", CLUSTER)

    def start(self):
        conclave("cluster", "restart", f"broker-{self.id}", "--dir", CLUSTER)

    def states(self):
        directories = conclave("broker", "describe", self.id)["directories"] or []
        return [directory["state"] for directory in directories]

    def leaders(self):
        """Returns leader and epoch of the partitions that have no replica on the second disk."""
        return {p["partition"]: (p["leader"], p["leader_epoch"]) for p in partitions()
                if p["partition"] not in self.on_disk}

    def leads_on_disk(self):
        return any(p["leader"] in (self.id, -1) for p in partitions()
                   if p["partition"] in self.on_disk)

    def check_fault(self, state, cause):
        """Calls `cause`, and checks that the fault affects only the replicas on the second disk."""
        before = self.leaders()
        assert self.leads_on_disk() and self.id in [leader for leader, _ in before.values()], (
            f"broker {self.id} must lead partitions on both disks")
        cause()
        self.check_goes_on(state)
        assert self.leaders() == before, f"the leaders were {before}, and are {self.leaders()}"

    def check_goes_on(self, state):
        wait_until(lambda: self.states() == ["online", state], f"{self.disk} is {state}")
        wait_until(lambda: not self.leads_on_disk(), f"the leaders have left {self.disk}")
        wait_for_records(range(PARTITIONS))
        wait_until(lambda: all((self.id in p["isr"]) != (p["partition"] in self.on_disk)
                               for p in partitions()), f"only {self.disk} has left the ISRs")


def become_read_only(broker):
    broker.check_fault("offline", lambda: subprocess.run(
        ["mount", "-o", "remount,abort", broker.disk], stderr=subprocess.DEVNULL, check=False))
    broker.stop()
    must("umount", broker.disk)
    must("mount", "-o", "loop", broker.disk + ".image", broker.disk)
    broker.start()


def hang(broker):
    broker.check_fault("hangs", lambda: must("fsfreeze", "--freeze", broker.disk))
    must("fsfreeze", "--unfreeze", broker.disk)


def fill_up(broker):
    filler = os.path.join(broker.disk, "filler")
    # This asks for more than there is, so it fails after it has taken all free space.
    broker.check_fault("full", lambda: subprocess.run(
        ["fallocate", "--length", "600M", filler], stderr=subprocess.DEVNULL, check=False))
    os.remove(filler)


def start_unmounted(broker):
    broker.stop()
    must("umount", broker.disk)
    broker.start()
    broker.check_goes_on("offline")
    broker.stop()
    assert os.listdir(broker.disk) == [], "the broker has written into the mount point"
    must("mount", "-o", "loop", broker.disk + ".image", broker.disk)
    broker.start()


def has_exited(pid):
    try:
        with open(f"/proc/{pid}/stat", encoding="utf-8") as file:
            return file.read().rpartition(")")[2].split()[0] == "Z"
    except (FileNotFoundError, ProcessLookupError):
        return True


def stop_while_frozen(broker):
    nodes = conclave("cluster", "status", "--dir", CLUSTER)["nodes"]
    pid = next(node["pid"] for node in nodes if node["name"] == f"broker-{broker.id}")
    must("fsfreeze", "--freeze", broker.disk)
    os.kill(pid, signal.SIGTERM)
    # Linux keeps a process that has exited as a zombie while one of its threads waits for a disk.
    wait_until(lambda: has_exited(pid), "the broker has exited")
    must("fsfreeze", "--unfreeze", broker.disk)
    wait_until(lambda: not any(node["pid"] == pid for node in conclave(
        "cluster", "status", "--dir", CLUSTER)["nodes"]), "the last thread has ended")
    broker.start()


def main():
    conclave("topic", "create", "t", "--partitions", PARTITIONS)
    wait_until_in_sync()
    one, two, three = (Broker(number) for number in (1, 2, 3))
    load = Load()
    load.start()
    try:
        wait_for_records(range(PARTITIONS))
        for fault, broker in ((become_read_only, one), (hang, two), (fill_up, three),
                              (start_unmounted, one), (stop_while_frozen, one)):
            began = time.monotonic()
            fault(broker)
            wait_until_in_sync()
            print(f"{fault.__name__}: {time.monotonic() - began:.1f} s", flush=True)
        load.finish()
    except Exception:
        subprocess.run(["conclave", "cluster", "health"], check=False)
        subprocess.run(["conclave", "topic", "describe", "t"], check=False)
        subprocess.run(["tail", "-n", "30", *glob.glob(f"{CLUSTER}/*/log")], check=False)
        raise
    finally:
        load.producer.kill()
    stored = must("conclave", "consume", "t", "--from-beginning", "--exit-at-end").split()
    assert sorted(map(int, stored)) == list(range(load.count)), (
        f"{load.count} records were sent, but {len(stored)} are stored")


if __name__ == "__main__":
    main()
