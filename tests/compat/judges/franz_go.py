"""Runs the tests of franz-go's package kgo, each in its own process.

A few tests run a second time against a secured cluster, with a client certificate. Their names then
end with "@tls". The test of transactions runs a second time with the first transaction protocol, as
"TestTxnEtl@v1"."""

import functools

import install
import topics
from session import Skipped, lines_about

_RECORDS = 5000
_TEST_TIMEOUT_S = 600
_WITH_TLS = ["TestClient_Produce", "TestClient_ProduceLargeMessages", "TestConsumeRegex",
             "TestConsumeTopicRetrieval", "TestGroupETL"]
_WITH_SCRAM = ["TestSCRAMAuth", "TestSCRAMAuthBadCredentials"]


def _run_test(session, program, test, cluster, login=None):
    log = session.new_directory(test) / "log"
    if login is None and cluster.tls:
        files = cluster.certificate(test)
        cluster.json("acl", "add", "--user", test, "--admin")
        cluster.wait_for_changes()
        login = {"KGO_TEST_TLS": f"ca:{files}/ca.crt,cert:{files}/tls.crt,key:{files}/tls.key"}
    code = session.programs.run_logged(
        [program, "-test.v", f"-test.run=^{test}$", f"-test.timeout={_TEST_TIMEOUT_S}s"], log,
        _TEST_TIMEOUT_S + 30, cwd=program.parent,
        env={"KGO_SEEDS": cluster.bootstrap, "KGO_TEST_RF": "3", "KGO_TEST_RECORDS": str(_RECORDS),
             "KGO_TEST_MAX_TOPIC_PARTS": "11", "KGO_LOG_LEVEL": "warn", **(login or {})})
    assert code == 0, lines_about(log, r"--- FAIL|panic:|_test\.go:\d+: ")
    if f"--- SKIP: {test} " in log.read_text(encoding="utf-8", errors="replace"):
        raise Skipped(lines_about(log, r"_test\.go:\d+: ").rpartition("\n")[2].partition(": ")[2])


def _run_scram_test(session, program, test, cluster):
    """The test logs in on a listener with SASL_PLAINTEXT."""
    password = cluster.add_user(test)
    cluster.json("acl", "add", "--user", test, "--admin")
    cluster.wait_for_changes()
    seeds = cluster.sasl_plaintext_bootstrap
    _run_test(session, program, test, cluster,
              {"KGO_SEEDS": seeds, "KGO_TEST_SCRAM_SEEDS": seeds, "KGO_TEST_SCRAM": f"{test}:{password}"})


def judge(session):
    program = install.franz_go() / "kgo.test"
    tests = {test: functools.partial(_run_test, session, program, test)
             for test in session.programs.output([program, "-test.list=^Test"]).split()
             if test not in _WITH_SCRAM and session.admit(test)}
    if tests:
        with session.cluster_with_transactions(2) as cluster:
            # franz-go does not repeat AlterShareGroupOffsets while a coordinator starts.
            topics.wait_for_coordinators(cluster)
            session.run(tests, cluster, jobs=4)
    if session.admit("TestTxnEtl@v1"):
        with session.cluster_with_transactions(1) as cluster:
            session.run({"TestTxnEtl@v1": functools.partial(_run_test, session, program,
                                                            "TestTxnEtl")}, cluster)
    secured = {f"{test}@tls": functools.partial(_run_test, session, program, test)
               for test in _WITH_TLS if session.admit(f"{test}@tls")}
    secured |= {test: functools.partial(_run_scram_test, session, program, test)
                for test in _WITH_SCRAM if session.admit(test)}
    session.run_secured(secured, jobs=4)
