"""Copies records with Kafka's TransactionalMessageCopier, and reads aborted transactions with each
client. Other judges run the transaction tests of the clients' own suites."""

from . import copier, readers


def judge(session):
    for version, tests in ((2, {**readers.TESTS, **copier.tests(2)}), (1, copier.tests(1))):
        admitted = {name: test for name, test in tests.items() if session.admit(name)}
        if admitted:
            with session.cluster_with_transactions(version) as cluster:
                session.run(admitted, session, cluster)
