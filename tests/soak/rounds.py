"""Injects rounds of overlapping or single faults, and waits after each for the cluster and the clients."""

import contextlib
import itertools
import random
import shutil
import time

from checks.completeness import FULL_SOAK_S
from checks.progress import Stalled
from deck import Deck
from fault import Fault

# Health shows these problems for a minute after their end. Only the last round waits for that.
_PAST_PROBLEMS = ("broker_disk", "bucket_fails")
# These faults need the operator or the bucket of the first cluster.
_ONLY_FIRST_CLUSTER = {"changed_settings", "failing_store", "replaced_broker", "rolling_restart", "upgrade"}


class Rounds:
    """`modules` are the files of faults/, by name. Every second round has a single fault; with
    `only_single`, each round before the last one has."""

    def __init__(self, soak, modules, only_single):
        self._soak, self._journal, self._modules = soak, soak.journal, modules
        self._random = random.Random(f"{soak.seed}/rounds")
        self._numbers = itertools.count(1)
        self._only_single = only_single
        self._deck = Deck({kind: getattr(it, "WEIGHT", 1) for kind, it in modules.items()}, self._random)
        self._single_deck = Deck({kind: getattr(it, "SINGLE_WEIGHT", 0) for kind, it in modules.items()}, self._random)
        self._problems = {}

    def run(self):
        cluster = self._soak.cluster
        self._rest()
        if cluster.programs != self._soak.programs:
            # As after the installation of a package, a node that is killed returns with the new version.
            cluster.programs = self._soak.programs
            self._run_overlapping(["upgrade", *(it for it in ("kill", "cut") if it in self._modules)], [])
        self._soak.use_new_features()
        self._soak.is_upgraded.set()
        # Only a process that lives for long can show a leak.
        spared = [cluster.controllers[-1], cluster.brokers[2]] if self._soak.seconds >= FULL_SOAK_S else []
        for done in itertools.takewhile(self._needs_round, itertools.count()):
            if (self._only_single or (done % 2 and not self._lacks_kinds_at_end())) and (kinds := self._single_deck.draw(1)):
                number = next(self._numbers)
                self._run_round(number, [Fault(self._soak, cluster, *kinds, number, spared, is_single=True)], spared)
            else:
                self._run_overlapping(self._deck.draw(self._random.randint(2, 4)), spared)
        self._run_overlapping(self._modules.keys() & {"power_loss"}, [], is_final=True)

    def _needs_round(self, done):
        """A slow machine must not leave out the rounds of a short soak, or the faults of a full one."""
        return (done < min(4, self._soak.seconds // 30) or self._journal.now() <= self._soak.seconds - 30
                or self._lacks_kinds_at_end())

    def _lacks_kinds_at_end(self):
        """Returns true if a full soak is near its end or in overtime, and some kinds of faults have not run."""
        seconds = self._soak.seconds
        return (seconds >= FULL_SOAK_S and 0.75 < self._journal.now() / seconds < 1.5
                and bool(self._modules.keys() - {it.kind for it in self._journal.faults}))

    def _draw_for_second_cluster(self):
        kinds = sorted(self._modules.keys() - _ONLY_FIRST_CLUSTER)
        return self._random.sample(kinds, min(2, len(kinds)))

    def _run_overlapping(self, kinds, spared, is_final=False):
        number = next(self._numbers)
        faults = [Fault(self._soak, self._soak.cluster, kind, number, spared, is_final) for kind in kinds]
        of_second = [Fault(self._soak, cluster, kind, number, [], is_final) for cluster in self._soak.clusters[1:]
                     for kind in (kinds if is_final else self._draw_for_second_cluster())]
        self._run_round(number, faults + of_second, spared, is_final)
        self._deck.put_back([it.kind for it in faults if not it.has_run])

    def _run_round(self, number, faults, spared, is_final=False):
        text = f"Round {number} begins." if faults else f"Round {number} has no fault; it only checks the health."
        with self._journal.period(self._journal.rounds, "round", text):
            if spared and number % 3:
                # Otherwise the spared controller would stay the active one, and no fault would hit that role.
                self._soak.repeat("quorum", "transfer-leader", self._random.choice([1, 2]), done_if="already")
            for thread in [self._soak.spawn(it.run, self._modules[it.kind]) for it in faults]:
                thread.join()
            repaired = self._journal.now()
            self._await_health(is_final)
            healthy = self._journal.now()
            self._await_clients()
        self._journal.note(f"After the last fault, the cluster has needed {healthy - repaired:.0f} s, "
                           f"and the clients {self._journal.now() - healthy:.0f} s more.", show=True)
        self._rest()

    def _await_health(self, is_final):
        for node in self._soak.nodes():
            if not node.is_running():  # The journal has its crash.
                node.start()
        with contextlib.suppress(Stalled):
            self._soak.progress.until(lambda: all(self._is_healthy(it, is_final) for it in self._soak.clusters),
                                      "the cluster is healthy", interval=1)

    def _await_clients(self):
        # The second pass covers the first work that each client begins in the healthy cluster.
        for _ in range(2):
            moment = self._journal.now()
            for seconds in itertools.count(1):
                time.sleep(1)
                if not (waits := self._soak.progress.waits_from_before(moment)):
                    break
                if seconds % 20 == 0:
                    self._journal.note(f"The soak waits until {', and '.join(waits[:4])}.", show=True)

    def _is_healthy(self, cluster, is_final):
        report = cluster.health()
        problems = ["no controller answers"] if report is None else [
            f"{it['problem']}: {it['what']}" for it in report["findings"]
            if not it["warning"] and (is_final or it["problem"] not in _PAST_PROBLEMS)]
        if problems != self._problems.get(cluster):
            self._problems[cluster] = problems
            self._journal.note(f"The health of the {cluster.prefix}cluster reports {problems}.")
            with open(self._soak.directory / "health.txt", "a") as file:
                print(time.strftime("%H:%M:%S"), f"{cluster.prefix}cluster", report, file=file)
        self._remove_records_set_aside()
        return not problems

    def _remove_records_set_aside(self):
        """After a power loss, these can be unacknowledged records. The ledgers show whether they are."""
        for folder in list(self._soak.directory.glob("*broker-*/disk*/set-aside/*")):
            # A take-over can happen at any time, so a broker may still be writing into the folder.
            is_rewound = folder.name.startswith(tuple(self._soak.rewound_topics))
            if is_rewound and time.time() - folder.stat().st_mtime < 5:
                continue
            kept = shutil.move(folder, folder.parents[2] / f"set-aside.{self._journal.now():.0f}.{folder.name}")
            self._journal.count("logs with records that were set aside")
            if not is_rewound and not any(it.kind == "power_loss" and it.end > self._journal.rounds[-1].begin
                                          for it in self._journal.faults):
                self._journal.fail("lost record", f"A broker has set records aside without a power loss: {kept}")

    def _rest(self):
        """No fault explains an error during this time."""
        time.sleep(self._random.uniform(5, 15))
