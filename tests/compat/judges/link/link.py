"""Drives one link with the conclave command."""

import json

import topics
from processes import ProgramFailed
from waiting import wait_until


class Link:
    """Creates a link for the topics that match `pattern`, and waits until it has caught up. `login`
    replaces the option --from."""

    def __init__(self, session, source, copy, name, pattern=None, login=None):
        self._programs, self._source, self._copy, self._name = session.programs, source, copy, name
        self.run("create", *(login or ["--from", source.bootstrap]), "--topics", pattern or name)
        self.run("status", "--wait")

    def run(self, verb, *arguments, timeout=120):
        return json.loads(self._programs.output([
            *self._copy.command(), "link", verb, self._name, *arguments,
            "--output", "json", "--timeout", timeout]))

    def wait_for(self, topic):
        """Waits until the copy has all that the source has now."""
        for partition in range(len(topics.partitions(self._source, topic))):
            end = topics.end_offset(self._source, topic, partition)
            wait_until(lambda it=partition, at=end: topics.end_offset(self._copy, topic, it) >= at,
                       f"the copy of {topic}-{partition} reaches offset {end}")

    def obstacles(self, verb, *arguments):
        """Returns what a command says that must not succeed yet."""
        return failure_of(self.run, verb, *arguments, timeout=1)


def failure_of(function, *arguments, **options):
    """Returns the output of a program that must fail."""
    try:
        output = function(*arguments, **options)
    except ProgramFailed as failure:
        return str(failure)
    raise AssertionError(f"{arguments} has succeeded: {output}")


def expect_in(part, text):
    assert part in text, f"expected '{part}' in: {text}"
