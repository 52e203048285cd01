"""Calls a broker with grpcurl, which learns the methods through reflection."""

import base64
import functools
import json

import install
import topics
from session import expect_equal


def _call(session, cluster, options, method, env=None):
    """Returns the exit code and the output."""
    log = session.new_directory("grpcurl") / "log"
    code = session.programs.run_logged(
        [install.grpcurl(), "-max-time", 30, *options, cluster.nodes["broker-1"]["endpoint"],
         f"conclave.v1.{method}"], log, 60, env=env)
    return code, log.read_text(encoding="utf-8")


def _header(value):
    """Returns options and an environment that keep the secret off the command line."""
    return ["-expand-headers", "-H", "authorization: ${LOGIN}"], {"LOGIN": value}


def _basic(user, password):
    return _header("Basic " + base64.b64encode(f"{user}:{password}".encode()).decode())


def _password(cluster, user):
    return _basic(user, cluster.add_user(user))


def _token(cluster, user):
    return _header(f"Bearer {cluster.token(user)}")


def _certificate(cluster, user):
    files = cluster.certificate(user)
    return ["-cert", files / "tls.crt", "-key", files / "tls.key"], {}


def _accepted(name, log_in, session, cluster):
    user = topic = f"grpcurl-{name}"
    options, env = log_in(cluster, user)
    options += ["-cacert", cluster.ca_file]
    cluster.json("acl", "add", "--user", user, "--operation", "describe", "--topic", topic)
    topics.create(cluster, topic)
    code, output = _call(session, cluster, [*options, "-d", '{"all_topics": true}'],
                         "MetadataService/GetMetadata", env)
    assert code == 0, output
    expect_equal([it["name"] for it in json.loads(output)["topics"]], [topic], "the visible topics")
    code, output = _call(session, cluster, options, "SecurityService/DescribeUsers", env)
    assert code != 0 and "PermissionDenied" in output, f"the call is not denied: {output}"


def _refused(options, env, session, cluster):
    code, output = _call(session, cluster, [*options, "-cacert", cluster.ca_file],
                         "MetadataService/GetMetadata", env)
    assert code != 0 and "Unauthenticated" in output, f"the call is not refused: {output}"


def _plain_text(session, cluster):
    code, output = _call(session, cluster, ["-plaintext"], "MetadataService/GetMetadata")
    assert code != 0 and "needs TLS" in output, f"the call is not refused: {output}"


TESTS = {**{f"grpcurl-{name}": functools.partial(_accepted, name, log_in) for name, log_in in (
             ("password", _password), ("token", _token), ("certificate", _certificate))},
         "grpcurl-wrong-password": functools.partial(_refused, *_basic("admin", "wrong")),
         "grpcurl-no-login": functools.partial(_refused, [], {}),
         "grpcurl-plain-text": _plain_text}
