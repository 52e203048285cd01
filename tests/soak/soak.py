"""Runs the cluster, the workloads, the faults and the checks of one soak."""

import contextlib
import itertools
import json
import random
import subprocess
import threading
import traceback

from applications.episode import Episode
from checks.completeness import check_completeness
from checks.disk import check_disk
from checks.errors import ErrorJudge
from checks.growth import Growth
from checks.health import HealthProbe
from checks.progress import Progress, Stalled
from checks.restore import check_restore
from clients.driver import Driver
from clients.libraries import LIBRARIES
from machines.cluster import Cluster
from machines.disk import Disk
from machines.load import MachineLoad
from machines.network import Network
from machines.store import DirectoryStore, MinioStore
from machines.system import CommandFailed
from rounds import Rounds

_EPISODES_AT_ONCE = 3
_MEASUREMENT_INTERVAL_S = 5

_SHORT_DEMOTIONS = "broker.demotion.recovery.ms=10s"


class Soak:
    """`options` are those of main.py. `commands` has the command of each library's driver."""

    def __init__(self, options, commands, journal):
        self.seed, self.seconds, self.directory = options.seed, options.minutes * 60, options.dir
        self.flush_policy = options.flush_policy
        self.journal, self.programs = journal, options.dir / "programs"
        self.progress, self.errors, self.growth = Progress(journal), ErrorJudge(journal), Growth(journal)
        store = MinioStore(options.dir / "store", options.minio) if options.minio else DirectoryStore(options.dir / "store")
        preloads = ["libclock_shift.so", *(["libskip_journal_sync.so"] if options.plant_bug else [])]
        shared = [self.programs / it for it in preloads], self.programs / "volatile_device", journal, Network(options.dir)
        self.cluster = Cluster(options.dir, options.upgrade_from or self.programs, *shared, store)
        self.clusters = [self.cluster]
        if "failover" in options.workloads:
            # The prefix is short, because Linux allows 15 characters in the name of an interface.
            self.clusters.append(Cluster(options.dir, self.programs, *shared, DirectoryStore(options.dir / "b-store"), "b-"))
        self.libraries = [LIBRARIES[name] for name in commands]
        self.drivers = {name: Driver(name, it, options.dir, journal) for name, it in commands.items()}
        # It is set after the last round. The workloads then finish, and check their records.
        self.ending = threading.Event()
        self.has_bucket = threading.Event()
        # It is set when the cluster has the feature level of the tested programs.
        self.is_upgraded = threading.Event()
        # The workloads leave these topics for the restore.
        self.kept_topics = []
        # The ids of the topics that a link takes over. Their brokers may set records aside.
        self.rewound_topics = set()
        self._options = options
        self._unfinished_episodes = set()

    def run(self):
        """Returns at the end, or at the first failure."""
        work = self.spawn(self._work)
        load, next_measurement = MachineLoad(), _MEASUREMENT_INTERVAL_S
        while work.is_alive() and (self._options.keep_going or not self._has_decisive_failure()):
            work.join(2)
            self.progress.check()
            if self.journal.now() >= next_measurement:
                self._measure(load)
                next_measurement = self.journal.now() + _MEASUREMENT_INTERVAL_S
        self.growth.check()
        if not self.journal.failures:
            check_completeness(self.journal, self.seconds, self._options.workloads, self._options.faults)

    def _measure(self, load):
        names = {}
        for node in self.nodes():
            if measured := node.usage():
                pid, usage = measured
                names[pid] = node.name
                self.growth.add(node.name, pid, {it.name for it in self.topics()}, **usage)
        self.journal.note(load.describe(names))

    def _has_decisive_failure(self):
        """A client may fail because of the planted bug before the soak has found the lost record."""
        return any(kind == "lost record" or not self._options.plant_bug for _, kind, _ in self.journal.failures)

    def nodes(self):
        return [node for cluster in self.clusters for node in cluster.nodes()]

    def topics(self):
        """Returns the topics of the running and the failed episodes."""
        return [topic for episode in self._unfinished_episodes.copy() for topic in episode.topics]

    def save_evidence(self):
        for topic in self.topics():
            topic.save_writes(self.directory)
        for cluster in self.clusters:
            self._save_state(cluster)
        # The end of the soak takes the power from the disks. The command reports those that have failed.
        subprocess.run(["sync", "--file-system", *(disk.path for node in self.nodes() for disk in node.disks)], check=False)

    def _save_state(self, cluster):
        with open(self.directory / f"{cluster.prefix}state.txt", "w", encoding="utf-8") as file:
            for command in ("cluster health", "quorum status", "broker list", "topic describe", "balance status",
                            "group describe --all", "transaction list --all", "bucket status", "link status"):
                try:
                    output = cluster.must(*command.split(), timeout=5)
                except CommandFailed as failure:
                    output = f"{failure.output}\n{str(failure).removesuffix(failure.output[-1500:].strip())}\n"
                print(f"$ conclave {command}\n{output}", file=file)

    def spawn(self, function, *arguments):
        """Starts a thread. An exception in it fails the soak."""
        def run():
            try:
                function(*arguments)
            except Stalled:
                pass  # The journal has the failure.
            except Exception:
                self.journal.fail("error of the soak", traceback.format_exc())

        thread = threading.Thread(target=run, daemon=True)
        thread.start()
        return thread

    def attempt(self, *arguments, stdin="", done_if=None, cluster=None):
        """Runs a command, and returns a list with its output. After an error, which a fault must explain,
        the list is empty. An error with the text `done_if` counts as success, for example because an
        earlier attempt has succeeded. The default cluster is the first one."""
        begin = self.journal.now()
        try:
            return [(cluster or self.cluster).must(*arguments, stdin=stdin, timeout=30)]
        except CommandFailed as failure:
            if done_if and done_if in str(failure):
                return [""]
            self.errors.judge("The operator", " ".join(map(str, arguments[:3])), begin, str(failure))
            return []

    def repeat(self, *arguments, **options):
        """Repeats attempt() until it succeeds, and returns the output."""
        return self.progress.until(lambda: self.attempt(*arguments, **options),
                                   f"'conclave {' '.join(map(str, arguments[:3]))}' succeeds", interval=1)[0]

    def ask(self, *arguments, cluster=None):
        return json.loads(self.repeat(*arguments, "--output", "json", cluster=cluster))

    def await_active(self, brokers, cluster=None):
        self.progress.until(
            lambda: {it.id for it in brokers} <= {
                it["id"] for it in self.ask("broker", "list", cluster=cluster)["brokers"] if it["state"] == "active"},
            "the new brokers are active", interval=1)

    @contextlib.contextmanager
    def default_recovery_time(self):
        """Lets demotions last as long as for users. Otherwise the soak ends them sooner, to save time."""
        self.repeat("config", "unset", "broker.demotion.recovery.ms")
        yield
        self.repeat("config", "set", _SHORT_DEMOTIONS)

    def use_new_features(self):
        """Switches on what the version of the cluster supports."""
        if self.cluster.supports_demotion():
            self.repeat("config", "set", _SHORT_DEMOTIONS, f"log.flush.policy={self.flush_policy}")
        if self.cluster.supports_bucket():
            self.repeat("bucket", "set", self.cluster.store.url)
            self.repeat("config", "set", "bucket.upload.interval.ms=10s")
            self.has_bucket.set()

    def _work(self):
        check_disk(self.journal, Disk(self.directory / "checked-disk", self.cluster.device_program))
        with self.journal.period(self.journal.rounds, "start", "The cluster starts."):
            for cluster in self.clusters:
                cluster.start()
                self.await_active(cluster.brokers, cluster)
        lasting = [it for it, module in self._options.workloads.items() if hasattr(module, "RUNS_ALL_THE_TIME")]
        others = [it for it in self._options.workloads if it not in lasting]
        random.Random(self.seed).shuffle(others)
        episodes = enumerate(itertools.cycle(others), 1)
        threads = [self.spawn(self._probe_health), *(self.spawn(self._run_episode, it, 0) for it in lasting),
                   *(self.spawn(self._run_episodes, episodes, len(others)) for _ in range(_EPISODES_AT_ONCE))]
        Rounds(self, self._options.faults, self._options.single).run()
        self.journal.note("The workloads finish, and check their records.", show=True)
        self.ending.set()
        for thread in threads:
            thread.join()
        if self.kept_topics:
            check_restore(self)

    def _probe_health(self):
        probe = HealthProbe(self)
        while not self.ending.wait(3):
            probe.check()

    def _run_episodes(self, episodes, at_least):
        for number, workload in episodes:
            if self.ending.is_set() and number > at_least:
                return
            self.spawn(self._run_episode, workload, number).join()

    def _run_episode(self, workload, number):
        episode = Episode(self, f"{workload.replace('_', '-')}{number or ''}")
        self._unfinished_episodes.add(episode)
        episode.run(self._options.workloads[workload])
        if not episode.has_failed:
            self._unfinished_episodes.remove(episode)
            self.journal.count(f"episodes of the workload '{workload}'")
