"""The client libraries of the soak, and what each of them can do."""

import dataclasses
import sys
from pathlib import Path
from typing import Callable

import install
from programs import java

_ROOT = Path(__file__).resolve().parents[3]
_DRIVERS = _ROOT / "tests/soak/drivers"


@dataclasses.dataclass(frozen=True)
class Library:
    name: str
    # Installs the library, and returns the command of its driver. It gets a directory for programs.
    install: Callable[[Path], list]
    # Members can share a group if they have one of these in common. "consumer" is KIP-848; the others
    # use the classic protocol.
    group_kinds: tuple
    kafka: bool = True
    # Whether its producers are idempotent and have transactions.
    exactly_once: bool = True
    skips_aborted_records: bool = True
    has_workers: bool = False


def _python(packages, driver):
    return ["env", f"PYTHONPATH={packages}", sys.executable, "-B", _DRIVERS / driver]


def _conclave_python(directory):
    return _python(install.conclave_client(directory), "conclave_python.py")


def _java(_):
    # By default, the JVM keeps an address for 30 s, whatever the name server says. If another broker
    # has that address, the client refuses its certificate, and a new producer never recovers.
    program, *arguments = java(_DRIVERS / "Driver.java", log_level="info")
    return [program, "-Dsun.net.inetaddr.ttl=0", *arguments]


def _go(build, driver):
    return lambda _: [build(_DRIVERS / driver, _DRIVERS / "serving.go")]


LIBRARIES = {library.name: library for library in (
    Library("conclave-cpp", lambda it: [it / "conclave_cpp"], ("consumer",), kafka=False, has_workers=True),
    Library("conclave-python", _conclave_python, ("consumer",), kafka=False, has_workers=True),
    Library("librdkafka", lambda _: _python(install.protocol_packages(), "librdkafka.py"),
            ("consumer", "classic"), has_workers=True),
    Library("java", _java, ("consumer", "classic"), has_workers=True),
    Library("franz-go", _go(install.franz_go_program, "franz_go.go"), ("consumer", "classic")),
    # KafkaJS calls its idempotent producer experimental. No other library has its assignor.
    Library("kafkajs", lambda _: ["env", f"NODE_PATH={install.kafkajs()}", "node", _DRIVERS / "kafkajs.js"],
            ("kafkajs",), exactly_once=False),
    # kafka-go ignores the list of aborted transactions in a fetch response. The judge client-faults
    # shows that it cannot share a group.
    Library("kafka-go", _go(install.kafka_go_program, "kafka_go.go"), ("kafka-go",), exactly_once=False,
            skips_aborted_records=False),
)}
# These need neither Java, Go nor Node.js.
QUICK_LIBRARIES = ["conclave-cpp", "conclave-python", "librdkafka"]
