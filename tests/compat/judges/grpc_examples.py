"""Runs the producers and consumers of docs/examples, which have only generated code, with TLS and a
login, while brokers are killed."""

import contextlib
import functools
import os
import subprocess
from pathlib import Path

import install
from processes import check_alive, running
from session import expect_equal
from waiting import wait_until

ROOT = Path(__file__).resolve().parents[3]
KILLED_BROKERS = (1, 2, 3, 1, 2, 3)
LINES_PER_KILL = 600


class Example:
    """One running program, whose output goes to a file."""

    def __init__(self, stack, path, command, env):
        self._output, self._log = path, path.with_suffix(".log")
        self.process = stack.enter_context(running(
            command, self._log, stdin=subprocess.PIPE, stdout=stack.enter_context(path.open("w")), env=env))

    def lines(self):
        check_alive(self.process, self._log)
        return self._output.read_text().splitlines()


def _environment(cluster, name):
    """Creates a topic and a user with this name. The topic's log does not begin at offset 0."""
    cluster.must("topic", "create", name, "--partitions", 6)
    cluster.must("produce", name, "--partition", 0, stdin="deleted\n")
    cluster.must("topic", "delete-records", name, "--partition", 0, "--before", "latest")
    login = f"{name}:{cluster.add_user(name)}"
    cluster.must("acl", "create", "--user", name, "--producer", "--consumer", "--topic", name, "--group", name)
    cluster.wait_for_changes()
    brokers = ",".join(node["endpoint"] for node in cluster.nodes.values() if node["role"] == "broker")
    return {**os.environ, "CONCLAVE_BOOTSTRAP": brokers, "CA_FILE": cluster.ca_file, "LOGIN": login,
            "PROTO_DIR": str(ROOT / "proto")}


def _send_while_killing(cluster, broker, producer, sent):
    lines = [str(len(sent) + number) for number in range(LINES_PER_KILL)]
    os.write(producer.process.stdin.fileno(), "".join(f"{line}\n" for line in lines).encode())
    wait_until(lambda: len(producer.lines()) > len(sent), "the producer is sending")
    cluster.kill(broker)
    sent += lines
    wait_until(lambda: len(producer.lines()) == len(sent), "all lines are acknowledged", timeout=150)
    cluster.restart(broker)
    cluster.must("cluster", "health", "--wait", "--timeout", 120)


def _survives_kills(session, language, cluster):
    built = install.grpc_examples(ROOT / "docs/examples" / language, ROOT / "proto")
    directory, env, sent = session.new_directory(language), _environment(cluster, language), []
    with contextlib.ExitStack() as stack:
        def start(program, name, *arguments):
            command = [built / "bin" / program] if language == "go" else ["node", built / f"{program}.js"]
            return Example(stack, directory / name, [*command, language, *arguments], env)

        producer, members = start("producer", "producer"), []
        for number, broker in enumerate(KILLED_BROKERS):
            if number % 2 == 0:
                members.append(start("consumer", f"member-{number}", language))
            _send_while_killing(cluster, broker, producer, sent)
        wait_until(lambda: {line for it in members for line in it.lines()} == set(sent),
                   "the group has read all lines", timeout=150)
        counts = [len(it.lines()) for it in members]
        expect_equal(counts.count(0), 0, "the number of members without a record")
        for member in members:
            member.process.terminate()
            expect_equal(member.process.wait(150), 0, "the exit code of a member")
    stored = cluster.must("consume", language, "--from-beginning", "--exit-at-end").split()
    expect_equal(sorted(stored, key=int), sent, "the stored lines")
    group = cluster.json("group", "describe", language)["groups"][0]
    expect_equal((group["members"], group["lag"]), ([], 0), "the members and the lag of the group")
    return f"{len(sent)} records, {sum(counts) - len(sent)} read twice"


def judge(session):
    session.run_secured({language: functools.partial(_survives_kills, session, language)
                         for language in ("go", "node") if session.admit(language)})
