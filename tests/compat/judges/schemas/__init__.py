"""Checks that `conclave consume` and the web console show the records of confluent-kafka's serializers
as JSON, in all three formats and with references, and that they find them by a field."""

import base64
import functools
import json
import subprocess
import sys
import urllib.request
from pathlib import Path

import install
import topics
from schema_registry import SchemaRegistry
from session import expect_equal
from table import SKIPPED

_HERE = Path(__file__).parent
_CUSTOMER = {"name": "Zoë <Müller>", "city": "Paris"}
_COMMON = {"order_id": 2**53 + 2, "customer": _CUSTOMER, "items": ["tea", "cups"],
           "weights": {"tea": 0.1}}
_BINARY = {**_COMMON, "placed_at": "2026-03-01T12:00:00.250Z", "token": "AP8="}
# The key and the value of the second record.
_EXPECTED = {
    "avro": ("order-1", {**_BINARY, "payer": _CUSTOMER, "day": "2026-03-01", "total": "-12.50",
                         "note": None, "is_paid": True}),
    "protobuf": ({"name": "order-1"},
                 {**_BINARY, "order_id": str(2**53 + 2), "state": "OPEN", "discount": 0,
                  "extras": {"gift": [True, None, {"to": "Max"}]},
                  "total": {"currency_code": "CHF", "units": "12", "nanos": 0}}),
    "json": ("order-1", _COMMON),
}


def _search_with_command(session, conclave, registry, topic, *options):
    output = session.programs.output([*conclave, "consume", topic, "--from-beginning", "--exit-at-end",
                                      "--format", "json", "--schema-registry", registry.url, *options])
    return [(it["key"], it["value"]) for it in map(json.loads, output.splitlines())]


def _search_with_console(session, conclave, registry, topic, field):
    console = session.programs.start(
        [*conclave, "console", "--listen", "127.0.0.1:0", "--schema-registry", registry.url],
        stdout=subprocess.PIPE, text=True)
    try:
        url = console.stdout.readline().split()[-1] + "/api/ReadRecords"
        step = {"topic": topic, "ranges": [{"end": 2}], "field": field, "maxRecords": 10,
                "maxFieldBytes": 10_000, "maxFetchBytes": 100_000}
        records = []
        while int(step["ranges"][0].get("begin", 0)) < 2:
            request = urllib.request.Request(url, json.dumps(step).encode(),
                                             {"Content-Type": "application/json"})
            opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with opener.open(request, timeout=60) as response:
                [result] = json.load(response)["ranges"]
            assert result["rest"] != step["ranges"][0], f"the search does not advance: {result}"
            step["ranges"] = [result["rest"]]
            records += result["records"]
    finally:
        session.programs.kill(console)
    return [tuple(json.loads(base64.b64decode(it[part]["json"])) for part in ("decodedKey", "decodedValue"))
            for it in records]


def _round_trip(schema_format, place, session, cluster):
    topic = f"{schema_format}-{place}"
    topics.create(cluster, topic)
    packages, generated = install.serializer_packages(), session.new_directory("generated")
    session.programs.output(["protoc", f"-I{_HERE}", f"-I{packages}", f"--python_out={generated}",
                             "order.proto", "customer.proto"])
    expected = [_EXPECTED[schema_format]]
    with SchemaRegistry() as registry:
        session.programs.output(["env", f"PYTHONPATH={packages}:{generated}", sys.executable,
                                 _HERE / "produce.py", cluster.bootstrap, registry.url, topic,
                                 schema_format, place])
        where = (session, cluster.command(), registry, topic)
        expect_equal(_search_with_command(*where, "--contains", "zoë <m")[1:], expected,
                     "the second record with the text")
        for field in "customer.city=Paris", f"order_id={2**53 + 2}":
            expect_equal(_search_with_command(*where, "--field", field), expected, f"--field {field}")
        expect_equal(_search_with_console(*where, "customer.city=Paris"), expected,
                     "the console's records")


def judge(session):
    tests = {f"{schema_format}-{place}": functools.partial(_round_trip, schema_format, place)
             for schema_format in _EXPECTED for place in ("prefix", "header")
             if session.admit(f"{schema_format}-{place}")}
    if session.against != "conclave":
        for name in tests:
            session.add(name, SKIPPED, "Conclave's own programs cannot read from Kafka")
    elif tests:
        with session.cluster() as cluster:
            session.run(tests, session, cluster)
