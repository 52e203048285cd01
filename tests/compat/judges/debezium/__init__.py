"""Runs Debezium in Kafka Connect with exactly-once delivery. It copies a snapshot and the changes
of a PostgreSQL table into a topic. Each broker is killed during a transaction of the connector."""

import collections
import contextlib
import functools
import json
import signal

import install
import topics
from judges.connect import Worker
from session import expect_equal
from topic_reader import TopicReader, expect_records
from waiting import pause, wait_until

from .postgres import Postgres

_TOPIC = "shop.public.items"
# Connect joins its group, the connector's name and the task's number.
_TRANSACTIONAL_ID = "connect-shop-0"
_PARTITIONS = 6
_ROWS_PER_ROUND = 60
_TOMBSTONE = "tombstone"
_TIMEOUT_S = 180


class _Table:
    """Changes the table. `events` has the expected events of each row by its id. An event is a
    tombstone, or Debezium's operation with the row before and after it."""

    def __init__(self, postgres):
        self._postgres = postgres
        self._rows = {}
        self.events = collections.defaultdict(list)
        postgres.execute("CREATE TABLE items (id integer PRIMARY KEY, version integer);"
                         "ALTER TABLE items REPLICA IDENTITY FULL;" + self._insert("r"))

    def _insert(self, operation):
        keys = range(len(self.events), len(self.events) + _ROWS_PER_ROUND)
        for key in keys:
            self._rows[key] = {"id": key, "version": 0}
            self.events[key].append((operation, None, self._rows[key]))
        return "".join(f"INSERT INTO items VALUES ({key}, 0);" for key in keys)

    def _update(self):
        for key, row in self._rows.items():
            self._rows[key] = {**row, "version": row["version"] + 1}
            self.events[key].append(("u", row, self._rows[key]))
        return "UPDATE items SET version = version + 1;"

    def _delete(self):
        for key in [key for key, row in self._rows.items() if row["version"] == 3]:
            self.events[key] += [("d", self._rows.pop(key), None), _TOMBSTONE]
        return "DELETE FROM items WHERE version = 3;"

    def change(self):
        self._postgres.execute(self._insert("c") + self._update() + self._delete())

    def event_count(self):
        return sum(map(len, self.events.values()))


def _connector_settings(postgres):
    return {
        "connector.class": "io.debezium.connector.postgresql.PostgresConnector",
        "database.hostname": postgres.host, "database.port": postgres.port,
        "database.user": "postgres", "database.dbname": "postgres", "plugin.name": "pgoutput",
        "topic.prefix": "shop", "exactly.once.support": "required",
        # Transactions stay open long enough for the test to find one.
        "transaction.boundary": "interval", "transaction.boundary.interval.ms": 2000,
        **{f"{it}.converter": "org.apache.kafka.connect.json.JsonConverter"
           for it in ("key", "value")},
        "key.converter.schemas.enable": False, "value.converter.schemas.enable": False}


def _events_by_row(reader):
    events = collections.defaultdict(list)
    for messages in reader.read_to_end():
        for message in messages:
            value = message.value() and json.loads(message.value())
            events[json.loads(message.key())["id"]].append(
                _TOMBSTONE if value is None else (value["op"], value["before"], value["after"]))
    return events


class _Pipeline:
    """Runs the database and the connector until the exit stack is closed."""

    def __init__(self, session, cluster, stack):
        self._cluster = cluster
        topics.create(cluster, _TOPIC, _PARTITIONS)
        self._new_reader = functools.partial(TopicReader, cluster, stack, _TOPIC)
        self._reader = self._new_reader()
        postgres = Postgres(session, stack)
        self._table = _Table(postgres)
        self._worker = Worker(session, cluster, stack, install.debezium_jars(),
                              {"exactly.once.source.support": "enabled"}).wait_until_ready()
        self._worker.add("shop", _connector_settings(postgres))

    def _wait_until(self, condition, what):
        wait_until(lambda: self._worker.workers_of_tasks() and condition(), what, _TIMEOUT_S)

    def _has_all_events(self):
        return sum(map(len, self._reader.messages())) >= self._table.event_count()

    def wait_for_events(self):
        self._wait_until(self._has_all_events, "Debezium commits all events")

    def copy_changes(self):
        self._table.change()
        self.wait_for_events()

    def _has_open_transaction(self, broker):
        """Returns true if the connector's transaction has a partition that the broker leads."""
        coordinator = topics.coordinator(self._cluster, _TRANSACTIONAL_ID, 1)
        state, = topics.call(self._cluster, coordinator, "describe_transactions", 0,
                             transactional_ids=[_TRANSACTIONAL_ID])["transaction_states"]
        return state["transaction_state"] == "Ongoing" and any(
            topics.led_by(self._cluster, _TOPIC, broker).intersection(it["partitions"])
            for it in state["topics"] if it["topic"] == _TOPIC)

    @contextlib.contextmanager
    def _paused_worker(self):
        pause(self._worker.process.pid)
        try:
            yield
        finally:
            self._worker.process.send_signal(signal.SIGCONT)

    def kill_during_transaction(self, broker):
        """Makes changes and kills the broker. Returns false, without a kill, if the connector has
        committed the changes too early."""
        self._table.change()
        self._wait_until(lambda: self._has_open_transaction(broker) or self._has_all_events(),
                         "Debezium writes the changes")
        # The worker must not commit between the check and the kill.
        with self._paused_worker():
            if not self._has_open_transaction(broker):
                return False
            self._cluster.kill(broker)
            return True

    def verify(self):
        """Checks every event, and returns a note for the table."""
        for reader in (self._reader, self._new_reader()):
            events = _events_by_row(reader)
            for key in sorted({*events, *self._table.events}):
                expect_records(events[key], self._table.events[key], f"row {key}")
        return f"{self._table.event_count()} events of {len(self._table.events)} rows"


def exactly_once(session):
    with session.cluster() as cluster, contextlib.ExitStack() as stack:
        pipeline = _Pipeline(session, cluster, stack)
        pipeline.wait_for_events()
        for broker in cluster.brokers:
            topics.wait_until_in_sync(cluster)
            wait_until(functools.partial(pipeline.kill_during_transaction, broker),
                       f"Debezium has an open transaction on broker {broker}", _TIMEOUT_S)
            pipeline.copy_changes()
            expect_equal(len(cluster.ended_nodes()), 1, "the number of dead nodes")
            cluster.restart(broker)
            pipeline.copy_changes()
        return pipeline.verify()


def judge(session):
    session.run(session.admitted([exactly_once]), session)
