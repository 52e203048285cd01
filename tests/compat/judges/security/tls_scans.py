"""Examines the TLS of each kind of port with openssl s_client and testssl.sh."""

import functools
import json
import re
import shutil

from session import expect_equal, lines_about

# The node, the field with the address, and the application protocol that a client offers.
_PORTS = {"grpc": ("broker-1", "endpoint", "h2"), "kafka": ("broker-1", "kafka", None),
          "http": ("broker-1", "http", "http/1.1"),
          "controller": ("controller-1", "endpoint", "h2")}
_SCAN_TIMEOUT_S = 900


def _s_client(port, session, cluster):
    node, field, protocol = _PORTS[port]
    address = cluster.nodes[node][field]
    directory = session.new_directory(f"openssl-{port}")

    def expect(version, succeeds, pattern, *options):
        log = directory / version
        code = session.programs.run_logged(
            ["openssl", "s_client", "-connect", address, f"-{version}", "-CAfile", cluster.ca_file,
             "-verify_return_error", "-verify_ip", address.partition(":")[0],
             *(["-alpn", protocol] if protocol else []), *options], log, 60)
        output = log.read_text(encoding="utf-8", errors="replace")
        assert (code == 0) == succeeds and re.search(pattern, output), (
            f"with -{version}, s_client exited {code} and should print '{pattern}'; see {log}")

    for version, name in (("tls1_2", "TLSv1.2"), ("tls1_3", "TLSv1.3")):
        expect(version, True, rf"(?s)Verification: OK.*New, {name}, Cipher")
    # Without the lowest security level, OpenSSL itself would refuse. The server refuses with an
    # alert, but gRPC closes the connection without sending it.
    for version in ("tls1", "tls1_1"):
        expect(version, False, "alert protocol version|unexpected eof",
               "-cipher", "ALL:@SECLEVEL=0")


def _testssl(port, session, cluster):
    program = shutil.which("testssl") or shutil.which("testssl.sh")
    assert program, "testssl.sh is not installed; see tests/compat/README.md"
    node, field, _ = _PORTS[port]
    directory = session.new_directory(f"testssl-{port}")
    report, log = directory / "report.json", directory / "log"
    # With --add-ca, the chain to the cluster's own authority must be valid like any other.
    session.programs.run_logged(
        [program, "--protocols", "--standard", "--server-defaults", "--vulnerable", "--quiet",
         "--color", "0", "--warnings", "off", "--nodns", "none", "--add-ca", cluster.ca_file,
         "--jsonfile", report, cluster.nodes[node][field]], log, _SCAN_TIMEOUT_S)
    assert " Done " in log.read_text(encoding="utf-8"), lines_about(log, "Fatal|Oops")
    findings = {it["id"]: it for it in json.loads(report.read_text(encoding="utf-8"))}
    expect_equal([findings[it]["finding"].startswith("offered") for it in (
        "SSLv2", "SSLv3", "TLS1", "TLS1_1", "TLS1_2", "TLS1_3")], [False] * 4 + [True] * 2,
        "which versions from SSL 2 to TLS 1.3 are offered")
    # The cluster's own authority publishes no revocation list; see docs/security.md.
    findings.pop("cert_revocation")
    expect_equal({name: it["finding"] for name, it in findings.items()
                  if it["severity"] in ("HIGH", "CRITICAL", "FATAL")}, {}, "the serious findings")
    lesser = [name for name, it in findings.items() if it["severity"] in ("LOW", "MEDIUM")]
    return f"low or medium: {', '.join(lesser) or 'none'}"


# The gRPC ports of brokers and controllers share their code, so one slow scan covers both.
TESTS = {**{f"openssl-{port}": functools.partial(_s_client, port) for port in _PORTS},
         **{f"testssl-{port}": functools.partial(_testssl, port)
            for port in ("grpc", "kafka", "http")}}
