"""Measures NATS JetStream and Redis Streams on the same machine. tests/bench/README.md explains what
an acknowledgement means there."""

import contextlib
import os
import re
import shutil

from context import MIB, RECORD
from loopback import listens, new_addresses, unused_address
from processes import check_alive, output_of, run_json, running
from waiting import wait_until

# Debian's NATS is years old, so the one from Go's module comes first.
SEARCH_PATH = f"{os.path.expanduser('~/go/bin')}:{os.environ.get('PATH', '')}:/usr/sbin:/usr/bin:/usr/local/bin"
INSTALLATION = {"nats-server": "go install github.com/nats-io/nats-server/v2@v2.15.3",
                "redis-server": "apt-get install redis-server"}
WINDOW = 4000
# On an overloaded machine, an acknowledgement of NATS may never come, and nats_load then waits forever.
NATS_TIMEOUT_S = 180


def _find(program):
    return shutil.which(program, path=SEARCH_PATH)


def _note_version(context, program):
    """Returns false if the program is not installed."""
    if not _find(program):
        context.note(f"{program} was not measured, because it is not installed. Run: {INSTALLATION[program]}")
        return False
    version = re.search(r"\d+\.\d+\.\d+", output_of(_find(program), "--version"))[0]
    context.note(f"The version of {program} was {version}.")
    return True


# --- NATS JetStream

@contextlib.contextmanager
def _nats_servers(context, count):
    """Yields the address of one of the servers. Clients need only one."""
    program = _find("nats-server")
    addresses = new_addresses()
    clients = [next(addresses) for _ in range(count)]
    routes = [next(addresses) for _ in range(count)]
    with contextlib.ExitStack() as stack:
        directory = stack.enter_context(context.scratch("nats"))
        for i in range(count):
            config = f"{directory}/{i}.conf"
            with open(config, "w", encoding="ascii") as file:
                file.write(f'server_name: bench-{i}\nlisten: "{clients[i]}"\n'
                           f'jetstream {{ store_dir: "{directory}/{i}" }}\n')
                if count > 1:
                    others = ", ".join(f'"nats://{route}"' for route in routes)
                    file.write(f'cluster {{ name: bench, listen: "{routes[i]}", '
                               f'routes: [{others}] }}\n')
            log = f"{directory}/{i}.log"
            server = stack.enter_context(running([program, "-c", config], log))
            wait_until(lambda at=clients[i], it=server, of=log: check_alive(it, of) or listens(at),
                       f"NATS server {i} listens")
        yield clients[0]


def nats(context):
    if not _note_version(context, "nats-server"):
        return
    program = context.program("tests/bench/peers/nats_load")
    messages = context.amount(512, 32) * MIB // RECORD

    def load(what, server, replicas, streams, *arguments):
        return context.keep(what, run_json(
            program, "--server", server, "--replicas", replicas, "--streams", streams,
            "--size", RECORD, "--warm-up", context.amount(1000, 300), *arguments,
            timeout=NATS_TIMEOUT_S))

    written = messages * RECORD // MIB
    with _nats_servers(context, 1) as server:
        context.settle(written + 256)
        output = load("nats R1", server, 1, 1, "--messages", messages, "--window", WINDOW)
        context.add("nats.produce_r1_mb", output["mb_per_second"])
    for streams in (1, 6):
        with _nats_servers(context, 3) as server:
            context.settle(3 * written + 256)
            output = load(f"nats R3, {streams} streams", server, 3, streams, "--messages",
                          messages, "--window", WINDOW)
            context.add(f"nats.produce_r3_{streams}_streams_mb", output["mb_per_second"])
    with _nats_servers(context, 3) as server:
        output = load("nats R3 one in flight", server, 3, 1, "--window", 1, "--messages",
                      context.amount(5000, 1000))
        context.add("nats.ack_r3_one_p50_us", output["ack_us"]["p50"])
    for streams in (1, 6):
        with _nats_servers(context, 3) as server:
            output = load(f"nats R3 1,000/s, {streams} streams", server, 3, streams, "--rate", 1000,
                          "--messages", context.amount(10000, 3000))
            context.add(f"nats.ack_r3_{streams}_streams_1000_p50_us", output["ack_us"]["p50"])
    with _nats_servers(context, 3) as server:
        output = load("nats R3 1,000/s consumed", server, 3, 6, "--rate", 1000, "--messages",
                      context.amount(10000, 3000), "--end-to-end")
        context.add("nats.consumed_r3_1000_p50_us", output["end_to_end_us"]["p50"])


# --- Redis Streams

@contextlib.contextmanager
def _redis_server(context, fsync):
    program = _find("redis-server")
    address = unused_address()
    host, port = address.split(":")
    with context.scratch("redis") as directory:
        log = f"{directory}/log"
        with running([program, "--port", port, "--bind", host, "--dir", directory,
                      "--appendonly", "yes", "--appendfsync", fsync, "--save", "",
                      "--daemonize", "no"], log) as server:
            wait_until(lambda: check_alive(server, log) or listens(address), "Redis listens")
            yield address


def redis(context):
    if not _note_version(context, "redis-server"):
        return
    program = context.program("tests/bench/peers/redis_load")
    messages = context.amount(512, 32) * MIB // RECORD
    for fsync in ("everysec", "always"):
        with _redis_server(context, fsync) as server:
            # Redis also keeps the stream in memory.
            context.settle(2 * messages * RECORD // MIB + 256)
            output = context.keep(f"redis {fsync}", run_json(
                program, "--server", server, "--size", RECORD, "--messages", messages,
                "--window", WINDOW, "--warm-up", context.amount(1000, 300)))
            context.add(f"redis.produce_{fsync}_mb", output["mb_per_second"])
        with _redis_server(context, fsync) as server:
            output = context.keep(f"redis {fsync} 1,000/s", run_json(
                program, "--server", server, "--size", RECORD, "--rate", 1000,
                "--messages", context.amount(10000, 3000),
                "--warm-up", context.amount(1000, 300)))
            context.add(f"redis.ack_{fsync}_1000_p50_us", output["ack_us"]["p50"])
