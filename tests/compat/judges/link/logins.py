"""Lets links log in at a secured Kafka, with the properties files of the Java client."""

import functools
import time

import topics
from programs import write_properties
from secured_kafka import password_of
from session import expect_equal
from waiting import wait_until

from .link import Link, expect_in, failure_of

# Kafka ends each SASL session after this time.
SESSION_MS = 6000
_TOPIC, _GROUP, _CLUSTER = 2, 3, 4
_READ, _DESCRIBE, _DESCRIBE_CONFIGS = 3, 8, 10


def _options(session, settings):
    path = write_properties(session.new_directory("login") / "client.properties", settings)
    return ["--from", settings["bootstrap.servers"], "--command-config", path]


def _check(session, copy, settings, *options):
    return session.programs.output(
        [*copy.command(), "link", "check", *_options(session, settings), *options])


def _copy_record(link, source, topic):
    topics.write(source, topic, 0, [b"record"], round(time.time() * 1000))
    link.wait_for(topic)


def _login(name, choice, session, source, copy, _):
    topics.create(source, name)
    link = Link(session, source, copy, name, login=_options(session, source.client_settings(**choice)))
    _copy_record(link, source, name)
    expect_equal(link.run("verify")["equal_records"], 1, "the number of copied records")
    link.run("delete", "--yes")


def _expiring_sessions(session, source, copy, _):
    topic = topics.create(source, "sessions")
    link = Link(session, source, copy, topic, login=_options(session, source.client_settings("SASL_SSL")))
    end = time.monotonic() + 2 * SESSION_MS / 1000
    while time.monotonic() < end:
        _copy_record(link, source, topic)
        status = link.run("status")["links"][0]
        expect_equal((status["topics"][0]["state"], status["sync"]["problem"]), ("copying", ""),
                     "the state of the link")


def _mistakes(session, source, copy, _):
    jaas = f'Module required username="admin" password="{password_of("link")}";'
    for protocol, change, remedy in [
            ("SASL_SSL", {"sasl.jaas.config": jaas}, "check the user, the password"),
            ("SASL_SSL", {"security.protocol": "SASL_PLAINTEXT"}, "SSL or SASL_SSL"),
            ("SASL_SSL", {"security.protocol": "SSL"}, "security.protocol to SASL_SSL"),
            ("SASL_SSL", {"ssl.truststore.location": ""}, "ssl.truststore.location"),
            ("SASL_PLAINTEXT", {"security.protocol": "SASL_SSL"}, "PLAINTEXT or SASL_PLAINTEXT"),
            ("PLAINTEXT", {"security.protocol": "SASL_PLAINTEXT"}, "does not use SASL"),
            ("SSL", {"ssl.keystore.location": ""}, "ssl.keystore.location")]:
        text = failure_of(_check, session, copy, {**source.client_settings(protocol), **change})
        expect_in(remedy, text)
        assert "-secret" not in text, f"the error has a password: {text}"


def _allow(source, user, *permissions):
    topics.call(source, 1, "create_acls", 2, creations=[
        {"resource_type": kind, "resource_name": name, "resource_pattern_type": 3, "host": "*",
         "principal": f"User:{user}", "operation": operation, "permission_type": 3}
        for kind, name, operation in permissions])
    # The broker applies its metadata in order, so it knows the ACLs when it knows this topic.
    topics.create(source, f"marker-{time.time_ns()}")


def _least_permissions(session, source, copy, _):
    topic = topics.create(source, "guarded")
    settings = source.client_settings("SASL_SSL", user="link")
    _allow(source, "shop", (_TOPIC, topic, _READ))
    _allow(source, "link", (_TOPIC, topic, _DESCRIBE), (_TOPIC, topic, _DESCRIBE_CONFIGS),
           (_GROUP, "*", _DESCRIBE), (_CLUSTER, "kafka-cluster", _DESCRIBE))
    expect_in("Problems:", failure_of(_check, session, copy, settings))
    _allow(source, "link", (_TOPIC, topic, _READ))
    expect_in("is unknown", failure_of(_check, session, copy, settings))
    _allow(source, "link", (_CLUSTER, "kafka-cluster", _DESCRIBE_CONFIGS))
    expect_in("conclave user create admin", _check(session, copy, settings))
    link = Link(session, source, copy, topic, login=_options(session, settings))
    _copy_record(link, source, topic)
    wait_until(lambda: "shop" in session.programs.output([*copy.command(), "acl", "list"]),
               "the ACL is copied")
    link.run("promote")


_LOGINS = {
    "login-certificate-jks": {"protocol": "SSL", "stores": "JKS"},
    "login-certificate-pkcs12": {"protocol": "SSL", "stores": "PKCS12"},
    "login-plain": {"protocol": "SASL_SSL", "mechanism": "PLAIN", "stores": "PEM"},
    "login-scram-256": {"protocol": "SASL_PLAINTEXT", "mechanism": "SCRAM-SHA-256"},
    "login-scram-512": {"protocol": "SASL_SSL", "mechanism": "SCRAM-SHA-512"},
}
TESTS = {**{name: functools.partial(_login, name, choice) for name, choice in _LOGINS.items()},
         "login-expiring-sessions": _expiring_sessions, "login-mistakes": _mistakes,
         "login-least-permissions": _least_permissions}
