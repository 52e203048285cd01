"""Runs the Compose file with the commands of its README, and loses its volumes. The steps build on
each other."""

import json
import os
import ssl

from podman import DIAGNOSIS, inspect, log_of, podman_loads_the_image, volume_path
from steps import ROOT, VERSION, code_blocks, expect_equal, expect_in, fetch_https, run, run_steps, succeeds, wait_until

FOLDER = "tools/packaging/compose"
CONTROLLERS = [f"controller-{i}" for i in (1, 2, 3)]
BROKERS = [f"broker-{i}" for i in (1, 2, 3)]


def readme(heading):
    return code_blocks(f"{FOLDER}/README.md", heading)


def container(service):
    return f"conclave-{service}-1"


def volume_of(service):
    return volume_path(f"conclave_{service}")


def services():
    return json.loads(run("docker compose --profile '*' config --format json"))["services"]


def admin(command):
    return run(f"docker compose run --rm admin conclave {command}")


def expect_all_records():
    admin("--timeout 120 cluster health --wait")
    expect_equal(sorted(admin("consume logs --from-beginning --exit-at-end").split()), ["hello", "world"])


def lose_volumes(*names):
    for name in names:
        run(f"find {volume_of(name)} -mindepth 1 -delete")


def expect_refusal(name, reason="--replace-lost-disk"):
    expect_in(reason, run(f"docker compose run --rm --no-deps {name}", fails=True))
    assert not (volume_of(name) / "data").exists()


def the_file_names_this_version_and_nothing_insecure():
    assert "insecure" not in (ROOT / FOLDER / "compose.yaml").read_text().lower()
    expect_equal({service["image"] for service in services().values()}, {f"conclave:{VERSION}"})


def the_cluster_stores_its_first_record():
    expect_equal(run(*readme("The first record")).splitlines()[-1], "hello")


def clients_on_the_host_need_a_login():
    expect_equal(sorted(run(*readme("Clients on the host")).split()), ["hello", "world"])
    expect_in("TLS", run("conclave --timeout 3 --bootstrap 127.0.0.1:17401 topic list", fails=True))
    kcat = "kcat -b 127.0.0.1:19092 -X security.protocol=SSL -X ssl.ca.location=admin/ca.crt"
    run(f"{kcat} -L -m 2", fails=True)
    kcat += " -X ssl.certificate.location=admin/tls.crt -X ssl.key.location=admin/tls.key"
    # Each broker leads one of the partitions.
    admin("topic create spread --partitions 3")
    for partition in range(3):
        run(f"{kcat} -P -t spread -p {partition}", f"record{partition}\n")
    expect_equal(sorted(run(f"{kcat} -C -t spread -e").split()), ["record0", "record1", "record2"])


def the_console_serves_https_and_has_no_login():
    wait_until(lambda: "https://" in log_of(container("console")), "the console listens")
    expect_equal(fetch_https(("127.0.0.1", 17500), "localhost", "admin/ca.crt"), 200)
    volume = volume_of("console")
    expect_equal([str(key.relative_to(volume)) for key in volume.rglob("*.key")], ["console-tls/tls.key"])
    # The test has no terminal on which it could type the password.
    (commands,) = readme("The web console")
    run("echo secret0123456789 | " + commands.replace("--rm", "--rm -T", 1))


def a_node_has_only_its_own_key():
    for name in CONTROLLERS + BROKERS:
        (mount,) = services()[name]["volumes"]
        volume = volume_of(mount["source"])
        expect_equal([str(key.relative_to(volume)) for key in volume.rglob("*.key")],
                     [f"{name[:-2]}-tls/tls.key"])
        assert not (volume / "controller.voters").exists()


def renewed_certificates_need_no_restart():
    file = volume_of("broker-1") / "broker-tls/tls.crt"
    old, broker = file.read_text(), inspect(container("broker-1"))["State"]["Pid"]
    run(*readme("Stop and change it"))
    wait_until(lambda: ssl.get_server_certificate(("127.0.0.1", 19091), timeout=10) == file.read_text() != old,
               "broker 1 shows its new certificate")
    expect_equal(inspect(container("broker-1"))["State"]["Pid"], broker)
    expect_all_records()


def a_node_that_does_not_answer_is_not_healthy():
    for name in ["broker-3", "controller-3"]:
        check = f"podman healthcheck run {container(name)}"
        run(f"kill -STOP {inspect(container(name))['State']['Pid']}")
        run(check, fails=True)
        run(f"kill -CONT {inspect(container(name))['State']['Pid']}")
        wait_until(lambda: succeeds(check), f"{name} is healthy again")


def the_records_outlast_a_restart():
    run("docker compose stop")
    expect_equal({inspect(container(name))["State"]["ExitCode"] for name in [*CONTROLLERS, *BROKERS, "console"]}, {0})
    run("docker compose down")
    run("docker compose up --wait")
    expect_all_records()


def an_empty_volume_is_formatted_only_on_request():
    replace, make_voter = readme("A volume is lost")
    for name, more in {"broker-2": "", "controller-2": make_voter}.items():
        run(f"docker compose stop {name}")
        lose_volumes(name)
        run("docker compose run --rm prepare")
        expect_refusal(name)
        run(replace.replace("broker-2", name) + more)
        expect_all_records()


def empty_controllers_found_no_second_quorum():
    run("docker compose down")
    lose_volumes(*CONTROLLERS)
    run("docker compose run --rm prepare")
    for name in CONTROLLERS:
        expect_refusal(name)


def nor_if_the_volume_of_the_setup_is_lost_too():
    lose_volumes("setup", *CONTROLLERS)
    expect_in("The nodes keep their present files", run("docker compose run --rm prepare"))
    for name in CONTROLLERS:
        expect_refusal(name, "controller.toml")
        expect_equal(list(volume_of(name).iterdir()), [])


if __name__ == "__main__":
    os.environ["COMPOSE_FILE"] = str(ROOT / FOLDER / "compose.yaml")
    run_steps([
        podman_loads_the_image,
        the_file_names_this_version_and_nothing_insecure,
        the_cluster_stores_its_first_record,
        clients_on_the_host_need_a_login,
        the_console_serves_https_and_has_no_login,
        a_node_has_only_its_own_key,
        renewed_certificates_need_no_restart,
        a_node_that_does_not_answer_is_not_healthy,
        the_records_outlast_a_restart,
        an_empty_volume_is_formatted_only_on_request,
        empty_controllers_found_no_second_quorum,
        nor_if_the_volume_of_the_setup_is_lost_too,
    ], DIAGNOSIS)
