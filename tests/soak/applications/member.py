"""The application that reads a topic in a group."""

from applications.application import Application
from checks.ledger import Record
from clients.client import ClientError


def poll(application, topic):
    """Returns the next records of the application's consumer, and the offsets to commit for them."""
    def add(described):
        records = [Record(**it) for it in described]
        topic.ledger.add_reads(application.client.name, application.options["group"], records)
        application.journal.count(f"records read by {application.client.library.name}", len(records))
        return records

    try:
        records = add(application.client.call("poll").get("records", ()))
    except ClientError as error:
        add(error.records)
        raise
    ends = {it.partition: it.offset + 1 for it in records}
    return records, [{"partition": partition, "offset": end} for partition, end in ends.items()]


class Member(Application):
    """Commits its offsets after each poll."""

    def __init__(self, topic, libraries, lifetime, **options):
        super().__init__(topic.episode, libraries, lifetime, input=topic.name, **options)
        self.topic = topic

    def step(self):
        _, offsets = poll(self, self.topic)
        if offsets:
            self.client.call("commit_offsets", offsets=offsets)
            self.rest(1)
