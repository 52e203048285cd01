"""Runs linked clusters without a restart, while users, topics, groups, links and clients come and go. It fails
if a node grows during the second half of the run. See tests/leaks/README.md."""

import argparse
import collections
import contextlib
import importlib
import itertools
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests" / folder) for folder in ("compat/harness", "bench/harness", "integration")]

import install  # noqa: E402
from measured_cluster import MeasuredCluster  # noqa: E402
from node_usage import LIMITS, NodeUsage  # noqa: E402

PROGRAMS = ["tools:conclave", "broker:conclave-broker", "controller:conclave-controller"]
_SECONDS_BETWEEN_VISITS = 30
_SECONDS_BETWEEN_SAMPLES = 10


def parse_options():
    parser = argparse.ArgumentParser(prog="tests/leaks/run", description=__doc__)
    parser.add_argument("--minutes", type=int, default=120, metavar="N", help="the length of the run (default: 120)")
    parser.add_argument("--programs", type=Path, metavar="DIR",
                        help="test the three programs in DIR instead of this source tree")
    parser.add_argument("--dir", type=lambda it: Path(it).resolve(),
                        help="a new directory for the nodes and the profiles (default: a temporary one)")
    options = parser.parse_args()
    if options.minutes < 1:
        parser.error("--minutes must be at least 1")
    if options.dir and options.dir.exists():
        parser.error(f"{options.dir} exists already; name a new directory")
    options.dir = options.dir or Path(tempfile.mkdtemp(prefix="conclave-leaks."))
    return options


def install_programs(options):
    """Copies the programs, so that a later build does not replace them. Makes the client libraries importable."""
    if not options.programs:
        subprocess.run(["bash", "-c", '. tools/lib/common.sh; install_test_packages; run_bazel build "$@"', "build",
                        *(f"//{it}" for it in PROGRAMS)], cwd=ROOT, check=True)
    directory = options.dir / "programs"
    directory.mkdir(parents=True)
    for folder, name in (it.split(":") for it in PROGRAMS):
        shutil.copy((options.programs or ROOT / "bazel-bin" / folder) / name, directory)
    sys.path[:0] = [str(install.conclave_client(directory)), str(install.protocol_packages())]
    return directory


def _load_name(cluster, application):
    return f"{application.__name__} on {cluster.directory.name}"


class Run:
    """`pairs` has each main cluster with its copy. For each pair and each kind of application, a thread
    repeats the visit. Create this after install_programs()."""

    def __init__(self, pairs, directory):
        self._pairs, self._directory = pairs, directory
        self._visit, self._applications = map(importlib.import_module, ("visit", "applications"))
        self._numbers, self._ending = itertools.count(1), threading.Event()
        self._visits, self._failures = collections.Counter(), collections.Counter()
        self._nodes = [NodeUsage(f"{each.directory.name}/{node['name']}", node["pid"],
                                 each.conclave.with_name(f"conclave-{node['role']}"), each.profiles)
                       for each in itertools.chain(*pairs) for node in each.description["nodes"]]

    def work(self, minutes):
        for cluster, copy in self._pairs:
            self._start_load(cluster, copy)
        begin = time.monotonic()
        for sample in itertools.count(1):
            if (share := (time.monotonic() - begin) / 60 / minutes) >= 1:
                return self._ending.set()
            for node in self._nodes:
                node.measure(share)
            if sample % 30 == 0:
                print(f"{share:.0%} of the run: {self._visits.total()} visits, {self._failures.total()} failed", flush=True)
            self._ending.wait(_SECONDS_BETWEEN_SAMPLES)

    def report(self):
        """Prints the result, and returns the exit code."""
        results = []
        for (cluster, _), application in itertools.product(self._pairs, self._applications.ALL):
            name = _load_name(cluster, application)
            # A busy machine may fail a few visits. Without the others, the run would prove nothing.
            has_worked = self._failures[name] * 20 < self._visits[name]
            results.append((f"{name}: {self._visits[name]} visits, {self._failures[name]} failed",
                            None if has_worked else "see failed-visits.txt"))
        for resource, node in itertools.product(LIMITS, self._nodes):
            if resource in node.resources:
                floors = " ".join(f"{it.value if it else '-':>6}" for it in node.floors(resource))
                results.append((f"{resource:12} {node.name:26} {floors}", node.problem(resource)))
        print("The numbers of a node are its lowest values in each eighth of the run.")
        for text, problem in results:
            print(f"{text}  FAILED: {problem}" if problem else text, flush=True)
        for node in (it for it in self._nodes if "heap KiB" in it.resources):
            (self._directory / f"{node.name}.growth.txt").write_text(
                "".join(f"{size:9} bytes  {function}\n" for function, size in node.heap_growth.most_common()))
        print(f"The files {self._directory}/*/*.growth.txt show where each heap has grown.")
        failed = sum(problem is not None for _, problem in results)
        print(f"{len(results) - failed} passed, {failed} failed")
        return 1 if failed else 0

    def _start_load(self, cluster, copy):
        for topic, settings in self._visit.LASTING_TOPICS.items():
            cluster.must("topic", "create", topic, *self._visit.TOPIC_OPTIONS, *self._visit.config_options(settings))
        copy.must("link", "create", "lasting", *cluster.link_options(), "--topics", r"lasting\..*")
        for application in self._applications.ALL:
            threading.Thread(target=self._repeat, args=(application, cluster, copy), daemon=True).start()

    def _repeat(self, application, cluster, copy):
        name, pause = _load_name(cluster, application), 0
        while not self._ending.wait(pause):
            begin = time.monotonic()
            visit = self._visit.Visit(f"visit{next(self._numbers)}", cluster, copy)
            try:
                with visit:
                    visit.add_user()
                    application(visit)
            except Exception:
                self._failures[name] += 1
                with open(self._directory / "failed-visits.txt", "a", encoding="utf-8") as file:
                    print(time.strftime("%H:%M:%S"), name, visit.name, traceback.format_exc(), file=file)
            self._visits[name] += 1
            pause = begin + _SECONDS_BETWEEN_VISITS * visit.random.uniform(0.5, 1.5) - time.monotonic()


def main():
    options = parse_options()
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    programs = install_programs(options)
    print(f"The run takes {options.minutes} minutes, and has the directory {options.dir}.", flush=True)
    pairs = [(MeasuredCluster(programs, options.dir / f"{prefix}main", is_profiled, controllers=3, brokers=3),
              MeasuredCluster(programs, options.dir / f"{prefix}copy", is_profiled, controllers=1, brokers=1))
             for prefix, is_profiled in (("", False), ("profiled-", True))]
    with contextlib.ExitStack() as running:
        for cluster in itertools.chain(*pairs):
            running.enter_context(contextlib.closing(cluster)).start()
        run = Run(pairs, options.dir)
        run.work(options.minutes)
    return run.report()


if __name__ == "__main__":
    sys.exit(main())
