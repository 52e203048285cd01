"""Runs kafka-acls.sh and kafka-configs.sh, and compares their work with the conclave command."""

import re

from processes import ProgramFailed
from programs import java, write_properties
from session import expect_equal


def run_tool(session, cluster, tool, arguments, *patterns):
    """Runs a tool as admin. Returns its output, in which each regular expression must match."""
    output = session.programs.output(java(
        f"org.apache.kafka.tools.{tool}", "--bootstrap-server", cluster.bootstrap,
        "--command-config", cluster.admin_properties, *arguments.split()))
    for pattern in patterns:
        assert re.search(pattern, output), f"{tool} does not print '{pattern}': {output[:1500]}"
    cluster.wait_for_changes()
    return output


def _acls(session, cluster):
    def tool(*arguments):
        return run_tool(session, cluster, "AclCommand", *arguments)

    def listed():
        return sorted(" ".join(acl[field] for field in (
            "permission", "operation", "resource_type", "pattern", "name", "host"))
            for acl in cluster.json("acl", "list", "--user", "acls")["acls"]
            if acl["principal"] == "User:acls")

    consumer = "--allow-principal User:acls --consumer --topic a --group b"
    tool(f"--add {consumer}")
    cluster.json("acl", "add", "--user", "acls", "--deny", "--operation", "write",
                 "--topic-prefix", "c", "--host", "10.0.0.1")
    denial = "deny write topic prefixed c 10.0.0.1"
    expect_equal(listed(), ["allow describe topic literal a *", "allow read group literal b *",
                            "allow read topic literal a *", denial], "the ACLs")
    output = tool("--list --principal User:acls",
                  r"TOPIC, name=c, patternType=PREFIXED\)`:\s+\(principal=User:acls, "
                  "host=10.0.0.1, operation=WRITE, permissionType=DENY",
                  r"GROUP, name=b, patternType=LITERAL\)`:\s+\(principal=User:acls, "
                  r"host=\*, operation=READ, permissionType=ALLOW")
    expect_equal(output.count("(principal="), 4, "the number of listed ACLs")
    tool("--list --topic cd --resource-pattern-type match", "name=c, patternType=PREFIXED")
    tool(f"--remove --force {consumer}")
    expect_equal(listed(), [denial], "the ACLs after the removal")


def _users(session, cluster):
    def tool(arguments, *patterns):
        run_tool(session, cluster, "ConfigCommand", f"--user scram {arguments}", *patterns)

    def mechanisms():
        return [it["mechanisms"] for it in cluster.json("user", "list")["users"]
                if it["name"] == "scram"]

    def logs_in(password):
        directory = session.new_directory("scram")
        (directory / "password").touch(0o600)
        (directory / "password").write_text(password, encoding="utf-8")
        config = write_properties(directory / "client.toml", {
            "bootstrap": f'"{cluster.nodes["broker-1"]["endpoint"]}"', "user": '"scram"',
            "ca.file": f'"{cluster.ca_file}"', "password.file": '"password"'})
        try:
            cluster.json("topic", "list", "--client-config", config)
        except ProgramFailed as failure:
            assert "the user name or the password is wrong" in str(failure), str(failure)
            return False
        return True

    tool("--alter --add-config SCRAM-SHA-256=[iterations=8192,password=first]")
    expect_equal([logs_in("first"), logs_in("second")], [True, False], "the logins")
    tool("--alter --add-config SCRAM-SHA-512=[password=second]")
    expect_equal([logs_in("first"), logs_in("second")], [False, True], "the later logins")
    expect_equal(mechanisms(), [["SCRAM-SHA-256", "SCRAM-SHA-512"]], "the mechanisms")
    tool("--describe", "SCRAM-SHA-256=iterations=8192", "SCRAM-SHA-512=iterations=4096")
    for mechanism in ("SCRAM-SHA-256", "SCRAM-SHA-512"):
        tool(f"--alter --delete-config {mechanism}")
    expect_equal((mechanisms(), logs_in("second")), ([], False), "the removed user and its login")


def _quotas(session, cluster):
    def tool(*arguments):
        run_tool(session, cluster, "ConfigCommand", *arguments)

    def listed():
        return {it["client_id"]: (it["produce_bytes_per_second"], it["fetch_bytes_per_second"])
                for it in cluster.json("quota", "list")["quotas"] if it["user"] == "quotas"}

    tool("--alter --user quotas --add-config producer_byte_rate=1000,consumer_byte_rate=2000")
    tool("--alter --user quotas --client-defaults --add-config consumer_byte_rate=3000")
    cluster.json("quota", "set", "--user", "quotas", "--client-id", "c", "--produce", "4KiB")
    expect_equal(listed(), {None: (1000, 2000), "": (None, 3000), "c": (4096, None)}, "the quotas")
    tool("--describe --entity-type users", r"'quotas' are .*producer_byte_rate=1000\b")
    tool("--describe --user quotas --client c", r"'quotas', client-id 'c' are \S+_rate=4096\b")
    tool("--alter --user quotas --delete-config producer_byte_rate")
    expect_equal(listed()[None], (None, 2000), "the quota after the removal")


TESTS = {"kafka-acls": _acls, "kafka-configs-of-users": _users, "kafka-configs-of-quotas": _quotas}
