"""Logs in with kafka-python. Debian's old version sends SaslHandshake v0, and then SASL messages
without Kafka's request header."""

import functools
import json
import sys
from pathlib import Path

import install
import topics
from session import expect_equal


def _exchange(source, mechanism, session, cluster):
    name = f"{source}-{mechanism}"
    settings = {"bootstrap_servers": cluster.bootstrap, "ssl_cafile": cluster.ca_file,
                "security_protocol": "SASL_SSL", "sasl_mechanism": mechanism,
                "sasl_plain_username": name, "sasl_plain_password": cluster.add_user(name)}
    cluster.json("acl", "add", "--user", name, "--producer", "--consumer", "--topic", name,
                 "--group", name)
    topics.create(cluster, name)
    path = "" if source == "debian-kafka-python" else ":".join(map(str, install.kafka_python()))
    version = session.programs.output(
        [sys.executable, "-B", Path(__file__).with_name("python_exchange.py"), name],
        text_input=json.dumps(settings), env={"PYTHONPATH": path})
    expect_equal(topics.committed(cluster, name, name), {0: 10}, "the offsets")
    return f"version {version.strip()}"


TESTS = {f"{source}-{mechanism}": functools.partial(_exchange, source, mechanism)
         for source in ("kafka-python", "debian-kafka-python")
         for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN")}
