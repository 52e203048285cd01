"""Copies records with Kafka's TransactionalMessageCopier, and reads aborted transactions with each
client. Other judges run the transaction tests of the clients' own suites."""

from . import copier, readers, timeouts


def judge(session):
    for version in (2, 1):
        tests = {**(readers.TESTS if version == 2 else {}), **timeouts.tests(version), **copier.tests(version)}
        admitted = {name: test for name, test in tests.items() if session.admit(name)}
        if admitted:
            with session.cluster_with_transactions(version) as cluster:
                session.run(admitted, session, cluster)
