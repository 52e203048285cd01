"""Runs the image under podman, with a read-only root file system. The steps build on each other."""

import os
import shutil
import signal
import subprocess
import time
from pathlib import Path

from podman import DIAGNOSIS, inspect, log_of, podman_loads_the_image, volume_path
from steps import ROOT, VERSION, code_blocks, expect_equal, expect_in, run, run_steps, succeeds, wait_until

IMAGE = f"conclave:{VERSION}"
PORTS = " ".join(f"-p 127.0.0.1:{port}:{port}" for port in (7400, 7480, 7500, 9092, 19092))
GROUP = "-G g -X auto.offset.reset=earliest -e -q t"


def remove():
    run("podman rm --force --ignore --time 0 conclave")


def new_volume():
    remove()
    run("podman volume rm --force data; podman volume create data")


def create(options="", command=""):
    remove()
    run(f"podman create --name conclave --read-only --read-only-tmpfs=false -v data:/var/lib/conclave {PORTS} "
        f"{options} {IMAGE} {command}")


def start(options=""):
    create(options)
    run("podman start conclave")
    wait_until(lambda: succeeds("curl --fail --max-time 5 http://127.0.0.1:7480/readyz"), "the broker is ready")


def expect_failure(text, options="", command=""):
    create(options, command)
    expect_in(text, run("podman start --attach conclave", fails=True))


def stop(name="TERM"):
    run(f"podman kill --signal {name} conclave")
    expect_equal(run("podman wait conclave"), "0\n")


def kcat(arguments, stdin="", port=9092):
    return run(f"kcat -X broker.address.family=v4 -b localhost:{port} {arguments}", stdin)


def produce(record, port=9092):
    kcat("-P -t t -X acks=all", f"{record}\n", port)


def consume():
    return kcat("-C -t t -e -q").split()


def pid_of(role):
    first = inspect("conclave")["State"]["Pid"]
    children = Path(f"/proc/{first}/task/{first}/children").read_text().split()
    return next(int(pid) for pid in children if succeeds(f"grep -q ^conclave-{role} /proc/{pid}/cmdline"))


def the_first_start_serves_both_protocols():
    start()
    produce("a")
    expect_equal(consume(), ["a"])
    expect_equal(kcat(GROUP), "a\n")
    expect_in(" at localhost:9092", kcat("-L"))
    expect_equal(run(code_blocks("docs/install.md", "The image")[1]), "hello\n")
    expect_in("Uid:\t10001\t", Path(f"/proc/{pid_of('broker')}/status").read_text())
    run("podman exec conclave test -e /usr/share/doc/conclave/licenses/node-react.txt")
    run("curl --max-time 5 http://127.0.0.1:7500/", fails=True)
    stop()


def the_console_runs_on_request():
    expect_in("7500/tcp", inspect(IMAGE)["Config"]["ExposedPorts"])
    start("-e CONCLAVE_CONSOLE=true")
    curl = "curl --fail --silent --show-error --max-time 60"
    wait_until(lambda: succeeds(f"{curl} http://127.0.0.1:7500/"), "the console serves its page")
    # A browser opens six connections at once.
    expect_equal(run(f"{curl} --parallel --parallel-immediate 'http://localhost:7500/?[1-6]'").count("</html>"), 6)
    expect_in('"greetings"', run(f"{curl} -H 'Origin: http://localhost:7500' --json '{{}}' http://localhost:7500/api/DescribeTopics"))
    expect_in("403", run(f"{curl} -H 'Host: attacker.example.com' http://localhost:7500/", fails=True))
    stop()


def a_console_alone_stays_on_loopback_without_tls():
    console = "conclave --bootstrap localhost:7400 console"
    expect_failure("TLS", command=f"{console} --listen 0.0.0.0:7500")
    create(command=console)
    run("podman start conclave")
    wait_until(lambda: succeeds("podman exec conclave curl --fail http://127.0.0.1:7500/"), "the console serves its page")
    stop()


def records_and_offsets_outlast_crashes():
    start()
    produce("b")
    expect_equal(kcat(GROUP), "b\n")
    stored = ["a", "b"]
    for role in ("broker", "controller"):
        start()
        produce(role)
        stored.append(role)
        expect_equal(consume(), stored)
        os.kill(pid_of(role), signal.SIGKILL)
        assert run("podman wait conclave") != "0\n"
        expect_in(f"the {role} has ended", log_of("conclave"))


def it_founds_no_new_cluster_for_old_records():
    shutil.rmtree(volume_path("data") / "development/controller")
    expect_failure("controller's data is missing")


def it_completes_an_interrupted_first_start():
    for name in ("controller", "controller/meta.properties", "broker", "broker/meta.properties"):
        new_volume()
        create()
        run("podman init conclave")
        pid, path = inspect("conclave")["State"]["Pid"], volume_path("data") / "development" / name
        with subprocess.Popen(["podman", "start", "conclave"], stdout=subprocess.DEVNULL):
            deadline = time.monotonic() + 120
            # wait_until() checks too rarely to interrupt a step that takes milliseconds.
            while not path.exists():
                assert time.monotonic() < deadline, f"{path} has not appeared"
            os.kill(pid, signal.SIGKILL)
        run("podman wait conclave")
        start()
        produce("a")
        expect_equal(consume(), ["a"])


def it_runs_as_any_user_with_settings_from_variables():
    new_volume()
    start("--user 54321:54321 -e CONCLAVE_SET_KAFKA_LISTENER=0.0.0.0:19092 -e CONCLAVE_SET_NUM_PARTITIONS=3 "
          "-e CONCLAVE_SET_KAFKA_ADVERTISED_LISTENER=127.0.0.1:19092 -e KAFKA_NUM_PARTITIONS=5")
    produce("a", port=19092)
    for text in (" at 127.0.0.1:19092", '"t" with 3 partitions'):
        expect_in(text, kcat("-L", port=19092))
    stop("INT")
    new_volume()
    expect_failure("no.such.key", "-e CONCLAVE_SET_NO_SUCH_KEY=1")
    expect_failure("security.insecure", command=(
        "conclave-broker --set broker.id=1 --set controllers=localhost:7300 --set data.dir=development/broker "
        "--set listener=0.0.0.0:7400 --set advertised.listener=b:7400"))


def it_translates_the_variables_of_kafka():
    new_volume()
    start(" ".join(f"-e KAFKA_{each}" for each in (
        "NODE_ID=7", "LISTENERS=CONTROLLER://:9093,INSIDE://:19092,PLAINTEXT_HOST://0.0.0.0:9092",
        "ADVERTISED_LISTENERS=PLAINTEXT_HOST://127.0.0.1:9092,INSIDE://kafka:19092", "CFG_NUM_PARTITIONS=4",
        "LOG_RETENTION_HOURS=2", "MESSAGE_MAX_BYTES=5000000", "SSL_KEY_PASSWORD=hidden")))
    produce("a")
    for text in ("broker 7 at 127.0.0.1:9092", '"t" with 4 partitions'):
        expect_in(text, kcat("-L"))
    expect_in("broker 7 at kafka:19092", kcat("-L", port=19092))
    for value in ("7200000", "5000000"):
        expect_in(value, run("conclave --bootstrap 127.0.0.1:7400 topic describe t --output json"))
    expect_in("ignores these settings of the KAFKA_* variables: ssl.key.password\n", log_of("conclave"))
    assert "hidden" not in log_of("conclave")


def test_that_a_live_setting_outlasts_the_variables():
    config = "conclave --bootstrap 127.0.0.1:7400 config"
    new_volume()
    start("-e KAFKA_LOG_RETENTION_HOURS=1 -e KAFKA_NUM_PARTITIONS=17")
    run(f"{config} set log.retention.ms=30d")
    start("-e KAFKA_LOG_RETENTION_HOURS=1")
    expect_in("30d", run(f"{config} describe log.retention.ms"))
    assert '"17"' not in run(f"{config} describe num.partitions --output json")


def it_refuses_variables_that_it_cannot_obey():
    new_volume()
    expect_failure("uses SASL_SSL", "-e KAFKA_LISTENERS=A://:9092 -e KAFKA_LISTENER_SECURITY_PROTOCOL_MAP='A: SASL_SSL'")
    expect_failure("uses SSL", "-e KAFKA_ADVERTISED_LISTENERS=SSL://kafka:9092")
    expect_failure("asks for ACLs", "-e KAFKA_AUTHORIZER_CLASS_NAME=StandardAuthorizer")
    expect_failure("message.max.bytes", "-e KAFKA_MESSAGE_MAX_BYTES=many")


def the_example_for_testcontainers_runs():
    example = ROOT / "docs/examples/testcontainers/Example.java"
    for line in code_blocks("docs/install.md", "In place of Kafka in tests")[0].splitlines():
        expect_in(line, example.read_text())
    # Both features would pull another image.
    expect_equal(run("TESTCONTAINERS_RYUK_DISABLED=true TESTCONTAINERS_CHECKS_DISABLE=true "
                     f"java -XX:TieredStopAtLevel=1 -cp '/inputs/testcontainers/libs/*' {example}"), "hello\n")


if __name__ == "__main__":
    run_steps([
        podman_loads_the_image,
        the_first_start_serves_both_protocols,
        the_console_runs_on_request,
        a_console_alone_stays_on_loopback_without_tls,
        records_and_offsets_outlast_crashes,
        it_founds_no_new_cluster_for_old_records,
        it_completes_an_interrupted_first_start,
        it_runs_as_any_user_with_settings_from_variables,
        it_translates_the_variables_of_kafka,
        test_that_a_live_setting_outlasts_the_variables,
        it_refuses_variables_that_it_cannot_obey,
        the_example_for_testcontainers_runs,
    ], DIAGNOSIS)
