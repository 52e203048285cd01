"""One run of a workload, with its own user, ACLs, topics, groups and transactional ids."""

import itertools
import random

from clients.client import Client, ClientError
from machines.cluster import RACKS

_UNUSED_OPTIONS = dict.fromkeys(("output", "transactional_id", "input", "group", "protocol"), "")


class Episode:
    """The names of all its things begin with `name` and a dot."""

    def __init__(self, soak, name):
        self.soak, self.name = soak, name
        # New clients use this cluster.
        self.cluster = soak.cluster
        self.random = random.Random(f"{soak.seed}/{name}")
        self.applications, self.topics = [], []
        self.has_failed = False
        self._user_added = None
        self._numbers = itertools.count(1)
        self._password = self.random.randbytes(12).hex()

    def run(self, workload):
        """A failed episode keeps its topics."""
        self.soak.journal.note(f"The episode {self.name} begins.")
        acls = ["--user", self.name, "--operation", "read", "--operation", "write",
                "--topic-prefix", f"{self.name}."]
        more_acls = ["--user", self.name, "--operation", "all", "--group-prefix", f"{self.name}.",
                     "--transactional-id-prefix", f"{self.name}."]
        for cluster in self.soak.clusters if hasattr(workload, "USES_BOTH_CLUSTERS") else [self.cluster]:
            self.soak.repeat("user", "add", self.name, stdin=self._password, done_if="exists", cluster=cluster)
            for arguments in (acls, more_acls):
                self.soak.repeat("acl", "add", *arguments, cluster=cluster)
        self._user_added = self.soak.journal.now()
        try:
            workload.run(self)
        finally:
            for application in self.applications:
                application.request_stop()
        if self.has_failed:
            return
        # Deleted topics would stay for longer than the soak lasts, and look like a leak.
        purge = ["--purge"] if self.soak.cluster.has_undelete() else []
        for topic in self.topics:
            self.soak.repeat("topic", "delete", topic.name, *purge, done_if="UNKNOWN_TOPIC")
        for arguments in (acls, more_acls):
            self.soak.repeat("acl", "remove", *arguments, done_if="no ACL")
        self.soak.repeat("user", "remove", self.name, done_if="NOT_FOUND")

    def new_name(self, kind):
        return f"{self.name}.{kind}{next(self._numbers)}"

    def libraries(self, **properties):
        """Returns the libraries of this soak that have the given properties."""
        return [library for library in self.soak.libraries
                if all(getattr(library, name) == value for name, value in properties.items())]

    def draw_group(self, libraries):
        """Returns some of the libraries that can share a new group, and the options of its members."""
        kind = self.random.choice(self.random.choice(libraries).group_kinds)
        protocol = "consumer" if kind == "consumer" else "classic"
        self.soak.journal.count(f"groups with the protocol '{protocol}'")
        return ([it for it in libraries if kind in it.group_kinds],
                {"group": self.new_name("group"), "protocol": protocol})

    def open(self, library, name, source, **options):
        """Returns a new client. Draws its rack and its compression from the random `source`."""
        options = {"rack": source.choice(["", *RACKS]), "compression": source.choice(["none", "gzip"]), **options}
        self.soak.journal.note(f"{name} opens with {options}.")
        cluster, client = self.cluster, Client(self.soak, library, name, self._user_added)
        try:
            client.call("open", name=name, bootstrap=cluster.bootstrap(library.kafka), ca=str(cluster.ca_file),
                        user=self.name, password=self._password, **{**_UNUSED_OPTIONS, **options})
        except ClientError:
            client.close()
            raise
        self.soak.journal.count("clients opened")
        return client

    def work(self, seconds):
        """Lets the applications work for about this long, and checks that all groups keep up."""
        end = self.soak.journal.now() + seconds * self.random.uniform(0.5, 1.5)
        while self.soak.journal.now() < end and not self.soak.ending.is_set():
            for topic in self.topics:
                topic.await_groups()

    def stop(self, applications):
        for application in applications:
            application.request_stop()
        for application in applications:
            self.soak.progress.until(application.has_stopped, f"{application.name} stops")
