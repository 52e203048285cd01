"""Logs in with Kafka's Java client. The producer and the consumer of a test are separate users."""

import functools
from pathlib import Path

import topics
from programs import java, write_properties
from session import expect_equal

from .admin_tools import run_tool

_SECURITY = "org.apache.kafka.common.security"
_MECHANISMS = ["SCRAM-SHA-256", "SCRAM-SHA-512", "PLAIN", "OAUTHBEARER", "certificate"]


class _Clients:
    """A topic, a group, and the users NAME-producer and NAME-consumer without permissions."""

    def __init__(self, session, cluster, name, mechanism="SCRAM-SHA-512", protocol="classic"):
        self._session = session
        self._cluster = cluster
        self._directory = session.new_directory(name)
        self._token_urls = []
        self.name = name
        self.settings = {
            role: {"bootstrap.servers": cluster.bootstrap, "ssl.truststore.type": "PEM",
                   "ssl.truststore.location": cluster.ca_file,
                   **self._login(f"{name}-{role}", mechanism)} for role in ("producer", "consumer")}
        self.settings["consumer"].update(
            {"group.id": name, "group.protocol": protocol, "auto.offset.reset": "earliest"})
        topics.create(cluster, name)

    def _login(self, user, mechanism):
        file = self._directory / user
        file.touch(0o600)
        if mechanism == "certificate":
            files = self._cluster.certificate(user)
            file.write_bytes((files / "tls.key").read_bytes() + (files / "tls.crt").read_bytes())
            return {"security.protocol": "SSL", "ssl.keystore.type": "PEM",
                    "ssl.keystore.location": file}
        sasl = {"security.protocol": "SASL_SSL", "sasl.mechanism": mechanism}
        if mechanism == "OAUTHBEARER":
            file.write_text(self._cluster.token(user), encoding="ascii")
            self._token_urls.append(f"file:{file}")
            prefix = f"{_SECURITY}.oauthbearer.OAuthBearerLogin"
            # Within one JVM, clients with the same JAAS text would share one login.
            return {**sasl, "sasl.jaas.config": f'{prefix}Module required name="{user}";',
                    "sasl.login.callback.handler.class": f"{prefix}CallbackHandler",
                    "sasl.oauthbearer.token.endpoint.url": f"file:{file}"}
        module = "plain.PlainLoginModule" if mechanism == "PLAIN" else "scram.ScramLoginModule"
        return {**sasl, "sasl.jaas.config": f'{_SECURITY}.{module} required username="{user}" '
                                            f'password="{self._cluster.add_user(user)}";'}

    def allow(self, role):
        """Adds the ACLs of 'kafka-acls.sh --producer' or '--consumer'."""
        group = f"--group {self.name}" if role == "consumer" else ""
        run_tool(self._session, self._cluster, "AclCommand", f"--add --{role} --topic {self.name} "
                 f"--allow-principal User:{self.name}-{role} {group}")
        return self

    def run(self, scenario):
        """Returns what a scenario of SecuredClient.java reports."""
        command = java(Path(__file__).with_name("SecuredClient.java"), scenario, self.name, *(
            write_properties(self._directory / f"{role}.properties", settings)
            for role, settings in self.settings.items()))
        command.insert(
            1, f"-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls={','.join(self._token_urls)}")
        return dict(line.split("=") for line in self._session.programs.output(command).split())


def _exchange(mechanism, protocol, session, cluster):
    it = _Clients(session, cluster, f"java-{mechanism}-{protocol}", mechanism, protocol)
    it.allow("producer").allow("consumer")
    expect_equal(it.run("exchange"), {"records": "100"}, "the report")
    expect_equal(topics.committed(cluster, it.name, it.name), {0: 100}, "the offsets")


def _reauthenticate(mechanism, session, cluster):
    it = _Clients(session, cluster, f"again-{mechanism}", mechanism)
    report = it.allow("producer").allow("consumer").run("reauthenticate")
    records = report.pop("records")
    expect_equal(report, {"closed": "0", "failed": "0", "retries": "0"}, "the report")
    return f"{records} records"


def _expect_errors(clients, producer, consumer):
    expect_equal(clients.run("expect-errors"),
                 {"producer": f"{producer}Exception", "consumer": f"{consumer}Exception",
                  "records": "0"}, "the report")


def _wrong_password(session, cluster):
    it = _Clients(session, cluster, "wrong-password")
    for settings in it.settings.values():
        settings["sasl.jaas.config"] = settings["sasl.jaas.config"].replace('word="', 'word="x')
    _expect_errors(it, "SaslAuthentication", "SaslAuthentication")


def _denied(resource, protocol, session, cluster):
    """Both users may describe the topic. The consumer lacks only the right to read `resource`."""
    it = _Clients(session, cluster, f"denied-{resource}-{protocol}", protocol=protocol)
    cluster.json("acl", "add", "--user", f"{it.name}-producer", "--user", f"{it.name}-consumer",
                 "--operation", "describe", "--topic", it.name)
    cluster.json("acl", "add", "--user", f"{it.name}-consumer", "--operation", "read",
                 "--topic" if resource == "group" else "--group", it.name)
    # Only a user who may write to some topic gets a producer id.
    cluster.json("acl", "add", "--user", f"{it.name}-producer", "--producer",
                 "--topic", "other")
    cluster.wait_for_changes()
    _expect_errors(it, "TopicAuthorization", f"{resource.title()}Authorization")
    expect_equal(topics.read(cluster, it.name), {}, "the records")


def _transactional_id(session, cluster):
    it = _Clients(session, cluster, "transactional").allow("producer")
    config = write_properties(session.new_directory("transactional") / "producer.properties",
                              it.settings["producer"])
    command = java("org.apache.kafka.tools.ProducerPerformance", "--topic", it.name,
                   "--num-records", 10, "--record-size", 1, "--throughput", -1,
                   "--transactional-id", it.name, "--command-config", config)
    log = config.with_name("denied.log")
    session.programs.run_logged(command, log, 180)
    assert "TransactionalIdAuthorizationException" in log.read_text(encoding="utf-8"), (
        f"the producer may use a transactional id without an ACL; see {log}")
    run_tool(session, cluster, "AclCommand", f"--add --producer --topic {it.name} "
             f"--transactional-id {it.name} --allow-principal User:{it.name}-producer")
    cluster.wait_for_changes()
    report = session.programs.output(command)
    assert "10 records sent" in report, f"the producer has not sent its records: {report}"


def _throttled(session, cluster):
    it = _Clients(session, cluster, "throttled")
    cluster.json("quota", "set", "--user", "throttled-producer", "--produce", "128KiB")
    report = it.allow("producer").run("exceed-quota")
    assert int(report["throttle-ms"]) > 0, "the producer reports no throttle time"
    expect_equal((report["retries"], len(topics.read(cluster, it.name))), ("0", 20),
                 "the numbers of retries and of records")
    return f"throttled for up to {report['throttle-ms']} ms"


TESTS = {
    **{f"java-{it}": functools.partial(_exchange, it, "classic") for it in _MECHANISMS},
    "java-SCRAM-SHA-512@848": functools.partial(_exchange, "SCRAM-SHA-512", "consumer"),
    "java-wrong-password": _wrong_password,
    **{f"java-denied-{resource}{suffix}": functools.partial(_denied, resource, protocol)
       for resource in ("topic", "group") for protocol, suffix in (("classic", ""),
                                                                   ("consumer", "@848"))},
    "java-transactional-id": _transactional_id,
    "java-throttled": _throttled}
# These tests need brokers with a short connections.max.reauth.ms.
REAUTHENTICATION_TESTS = {f"java-reauthentication-{it}": functools.partial(_reauthenticate, it)
                          for it in ("SCRAM-SHA-512", "OAUTHBEARER")}
