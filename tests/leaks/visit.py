"""One short stay of an application in the cluster, with a new user, and new topics, groups and clients."""

import contextlib
import random
import secrets
import time

import confluent_kafka
from conclave import ClientConfig

RECORDS = 60
TIERED = ["remote.storage.enable=true", "local.retention.ms=5s"]
COMPACTED = ["cleanup.policy=compact", "max.compaction.lag.ms=20s", "delete.retention.ms=1m"]
# These topics exist for the whole run, and a link copies them. Only expiry ends their records and producers.
LASTING_TOPICS = {"lasting.plain": ["retention.ms=3m"], "lasting.tiered": [*TIERED, "retention.ms=3m"],
                  "lasting.compacted": COMPACTED}
TOPIC_OPTIONS = ["--partitions", 3, "--config", "segment.bytes=64KiB"]


def config_options(settings):
    return [f"--config={it}" for it in settings]


class Visit(contextlib.ExitStack):
    """The names of all its things begin with `name` and a dot. At its end, it deletes its user, ACLs and
    topics. Its consumer groups and transactional ids must expire by themselves."""

    def __init__(self, name, cluster, copy):
        super().__init__()
        self.name, self.cluster, self.copy = name, cluster, copy
        self.random = random.Random(name)
        self._password = secrets.token_hex(12)

    def add_user(self):
        acl = ["--user", self.name, "--operation", "all", "--topic-prefix", f"{self.name}.", "--topic-prefix", "lasting.",
               "--group-prefix", f"{self.name}.", "--transactional-id-prefix", f"{self.name}."]
        self.finally_run("user", "delete", self.name)
        self.cluster.must("user", "create", self.name, stdin=self._password)
        self.finally_run("acl", "delete", *acl)
        self.cluster.must("acl", "create", *acl)

    def finally_run(self, *command, cluster=None):
        """Runs a command at the end of the visit. Repeats it while it fails, for example because a group
        still has a killed member."""
        def run():
            deadline = time.monotonic() + 60
            while (result := (cluster or self.cluster).cli(*command)).returncode != 0:
                assert time.monotonic() < deadline, f"'conclave {' '.join(command)}' fails: {result.stderr}"
                time.sleep(2)

        self.callback(run)

    def new_topic(self, settings=None):
        """Half of the topics can be undeleted after the visit, until they expire."""
        topic = f"{self.name}.topic"
        self.finally_run("topic", "delete", topic, *self.random.choice([[], ["--purge"]]))
        settings = self.random.choice([[], TIERED, COMPACTED]) if settings is None else settings
        self.cluster.must("topic", "create", topic, *TOPIC_OPTIONS, *config_options(settings))
        return topic

    def any_topic(self):
        return self.new_topic() if self.random.random() < 0.5 else self.random.choice(sorted(LASTING_TOPICS))

    def records(self):
        """Returns pairs of key and value. The keys repeat, so that a compacted topic stops growing."""
        return [(b"%d" % key, None if key == 0 else self.random.randbytes(1000).hex().encode()) for key in range(RECORDS)]

    def native(self, client_class, *arguments, **options):
        """Returns a client of Conclave's library."""
        config = ClientConfig(ca_file=self.cluster.description["ca_file"], user=self.name, password=self._password)
        return client_class(self.cluster.bootstrap.split(","), *arguments, config=config, **options)

    def kafka(self, client_class, settings):
        """Returns a client of librdkafka."""
        return client_class({
            "bootstrap.servers": self.cluster.description["kafka_bootstrap"], "client.id": self.name,
            "security.protocol": "SASL_SSL", "ssl.ca.location": self.cluster.description["ca_file"], "log_level": 0,
            "sasl.mechanism": "SCRAM-SHA-256", "sasl.username": self.name, "sasl.password": self._password, **settings})


def poll_records(poll):
    """Calls `poll` until it has returned the number of records that a visit writes."""
    count, deadline = 0, time.monotonic() + 120
    while count < RECORDS:
        assert time.monotonic() < deadline, f"the consumer has got only {count} of {RECORDS} records"
        count += len(poll())


def checked(messages):
    for message in messages:
        if message.error():
            raise confluent_kafka.KafkaException(message.error())
    return messages
