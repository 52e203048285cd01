"""Tests records with schemas in the console and in `conclave consume`, also hostile ones. The judge
`schemas` in tests/compat tests the records of real serializers."""

import base64
import json
import os
import tempfile

from console_harness import BrowserTest
import test_main
from conclave_cluster import Cluster
from schema_registry import SchemaRegistry

LOGIN = "reader:secret"
ORDER = json.dumps({"type": "record", "name": "Order", "fields": [
    {"name": "city", "type": "string"}, {"name": "day", "type": {"type": "int", "logicalType": "date"}},
    {"name": "note", "type": "string"}]})


def avro_long(number):
    """Encodes a number that is not negative."""
    groups = [(2 * number >> shift) & 0x7F for shift in range(0, number.bit_length() + 1, 7)]
    return bytes(group | 0x80 for group in groups[:-1]) + bytes(groups[-1:])


def avro_string(text):
    return avro_long(len(text.encode())) + text.encode()


def binary(data):
    return {"base64": base64.b64encode(data).decode()}


class SchemasTest(BrowserTest):

    @classmethod
    def setUpClass(cls):
        cluster = Cluster(controllers=1, brokers=1, shards=None)
        cls.addClassCleanup(cluster.close)
        cls.directory = cls.enterClassContext(tempfile.TemporaryDirectory())
        authority, tls, login = (os.path.join(cls.directory, name) for name in ("authority", "tls", "login"))
        cluster.must("cert", "authority", authority, "--new-cluster")
        cluster.must("cert", "server", tls, "--authority", authority, "--host", "127.0.0.1")
        with open(login, "w", encoding="utf-8") as file:
            file.write(LOGIN + "\n")
        cls.registry = cls.enterClassContext(SchemaRegistry(LOGIN, tls))
        cls.url = ["--schema-registry", cls.registry.url]
        cls.trust = ["--schema-registry-ca-file", os.path.join(tls, "ca.crt")]
        cls.options = [*cls.url, *cls.trust, "--schema-registry-login-file", login]
        cls.start(cluster, console_options=cls.options)
        cluster.must("topic", "create", "orders")
        cls.produce(cls, "orders", [
            {"key": binary((1000 + number).to_bytes(8, "big")), "value": binary(cls.order(city, note))}
            for number, (city, note) in enumerate([("Zürich", "first"), ("Paris", ""), ("Zürich", "x" * 5000)])])

    @classmethod
    def order(cls, city, note=""):
        return cls.registry.prefix(ORDER) + avro_string(city) + avro_long(20_000) + avro_string(note)

    def consume(self, topic, *options):
        return self.cluster.cli("consume", topic, "--from-beginning", "--exit-at-end", *options)

    def test_records_are_found_by_a_field_and_downloaded(self):
        self.visit("/topics/orders")
        self.page.expect_row("1001 int64", '{"city":"Paris","day":"2024-10-04","note":""}')
        self.page.fill("Field", "city=Zürich")
        self.page.click("Search")
        self.page.expect("2 found.")
        self.assertIn(f"--field 'city=Zürich' --schema-registry {self.registry.url}", self.page.command())
        self.page.click("Details of offset 0 in partition 0")
        self.page.expect('"city": "Zürich",', "Avro, id 1")
        self.page.screenshot("avro")

        self.page.driver.execute_cdp_cmd("Browser.setDownloadBehavior", {"behavior": "allow", "downloadPath": self.directory})
        self.page.click("Download 2 records")
        path = os.path.join(self.directory, "orders.jsonl")
        self.page.wait(lambda: os.path.exists(path) and os.path.getsize(path), "the file is complete")
        printed = self.consume("orders", "--field", "city=Zürich", "--format", "json", *self.options).stdout
        with open(path, encoding="utf-8") as file:
            self.assertEqual(file.read().splitlines(), printed.splitlines()[::-1])

    def test_a_search_by_field_without_the_registry_warns_once(self):
        result = self.consume("orders", "--field", "city=Paris")
        self.assertEqual((result.returncode, result.stdout), (0, ""))
        self.assertEqual(result.stderr.count("Add --schema-registry"), 1)

    def test_hostile_schemas_and_records_affect_only_themselves(self):
        prefix = self.registry.prefix
        chain = {"type": "record", "name": "A", "fields": [{"name": "a", "type": ["null", "A"]}]}
        nulls = prefix('{"type": "array", "items": "null"}')
        hostile = [
            nulls + avro_long(2**60),
            nulls + avro_long(200_000_000) + b"\0",
            prefix('{"type": "record", "name": "A", "fields": [{"name": "a", "type": "A"}]}'),
            prefix(json.dumps(chain)) + b"\2" * 500_000 + b"\0",
            prefix("[" * 500_000 + "]" * 500_000),
            prefix('"string"') + avro_long(2**40),
            prefix("syntax = 'proto3';" + "message A {" * 50_000 + "}" * 50_000, "PROTOBUF") + b"\0",
            prefix("{}", "JSON") + b"[" * 500_000,
            b"\0\x7f\0\0\0",
        ]
        self.cluster.must("topic", "create", "hostile")
        self.produce("hostile", [{"value": binary(value)} for value in [*hostile, self.order("Oslo")]])
        self.visit("/topics/hostile?start=oldest")

        def has_all_records():
            # On a slow machine, the search pauses before its end.
            if "Continue" in self.page.texts("button"):
                self.page.click("Continue")
            return "10 records shown." in self.page.text()

        self.page.wait(has_all_records, "the list has all records", timeout=240)
        self.page.expect('{"city":"Oslo"')
        self.assertEqual(self.page.text().count("not decoded"), len(hostile))
        self.page.click("Details of offset 0 in partition 0")
        self.page.expect("it takes too much time")
        self.page.screenshot("hostile")
        self.page.press("/")
        self.assertEqual(self.page.run("return document.activeElement.placeholder"), "Any part of a record")

        result = self.consume("hostile", "--field", "city=Oslo", *self.options)
        self.assertEqual((result.returncode, json.loads(result.stdout)["city"]), (0, "Oslo"))
        self.assertEqual(result.stderr.count("is not decoded"), len(hostile), result.stderr)

    def test_a_group_commits_nothing_while_the_registry_cannot_be_used(self):
        for options, advice in [(self.url, "--schema-registry-ca-file"), (self.url + self.trust, "--schema-registry-login-file")]:
            result = self.consume("orders", "--group", "reader", *options)
            self.assertNotEqual(result.returncode, 0)
            self.assertIn(advice, result.stderr)
        self.assertEqual(len(self.consume("orders", "--group", "reader", *self.options).stdout.splitlines()), 3)


if __name__ == "__main__":
    test_main.main(__name__)
