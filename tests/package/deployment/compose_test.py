"""Runs the Compose file with the commands of its README, and loses its volumes. The steps build on
each other."""

import re
import shlex
import shutil
import ssl
import sys
from pathlib import Path

from compose_project import ComposeProject
from container import Runtime
from network import Network
from steps import ROOT, code_blocks, enter, expect_equal, expect_in, fetch_https, run, run_steps, wait_until

FOLDER = "tools/packaging/compose"
CONTROLLERS = [f"controller-{i}" for i in (1, 2, 3)]
BROKERS = [f"broker-{i}" for i in (1, 2, 3)]


def readme(heading):
    return code_blocks(f"{FOLDER}/README.md", heading)


class ComposeTest:
    def __init__(self, work):
        network = Network(work)
        self.runtime = Runtime(work, network)
        self.project = ComposeProject(ROOT / FOLDER / "compose.yaml", work, network, self.runtime)

    def follow(self, commands):
        """Runs commands of the README, and returns the output of the last one."""
        for line in commands.replace("\\\n", "").splitlines():
            output = self.follow_line(line)
        return output

    def follow_line(self, line):
        match = re.fullmatch(r"(?:echo (\w+) \| )?docker compose (.*)", line)
        if not match:
            return run(line)
        match shlex.split(match[2]), match[1]:
            case ["up", "--wait"], None:
                self.project.up()
                self.project.wait_until_healthy()
            case ["stop", name], None:
                self.project.containers[name].stop(150)
            case ["cp", "prepare:/volumes/admin", "."], None:
                shutil.copytree(self.project.volume("admin"), "admin")
            case ["run", "--rm", "-T", name, *command], text:
                return self.run_once(name, ["sh", "-c", f"echo {text} | {shlex.join(command)}"])
            case ["run", "--rm", name, *command], None:
                return self.run_once(name, command)
            case _:
                raise AssertionError(f"the test cannot run this command: {line}")
        return ""

    def run_once(self, name, command):
        container = self.project.start(name, command)
        assert container.wait(200) == 0, f"{command} has failed:\n{container.log.read_text()}"
        return container.log.read_text()

    def admin(self, command):
        return self.run_once("admin", ["conclave", *command.split()])

    def expect_all_records(self):
        self.admin("--timeout 120 cluster health --wait")
        expect_equal(sorted(self.admin("consume logs --from-beginning --exit-at-end").split()), ["hello", "world"])

    def lose_volumes(self, *names):
        for name in names:
            if name in self.project.containers:
                self.project.containers[name].stop(150)
            shutil.rmtree(self.project.volume(name))

    def expect_refusal(self, name):
        container = self.project.containers[name]
        expect_equal(container.wait(), 1)
        expect_in("--replace-lost-disk", container.log.read_text())
        assert not (self.project.volume(name) / "data").exists()

    def the_file_names_this_version_and_nothing_insecure(self):
        assert "insecure" not in (ROOT / FOLDER / "compose.yaml").read_text().lower()
        expect_equal({service["image"] for service in self.project.services.values()},
                     {"conclave:" + run("conclave --version").split()[1]})

    def the_cluster_stores_its_first_record(self):
        expect_equal(self.follow(*readme("The first record")), "hello\n")

    def clients_on_the_host_need_a_login(self):
        expect_equal(sorted(self.follow(*readme("Clients on the host")).split()), ["hello", "world"])
        expect_in("TLS", run("conclave --timeout 3 --bootstrap 127.0.0.1:17401 topic list", fails=True))
        kcat = "kcat -b 127.0.0.1:19092 -X security.protocol=SSL -X ssl.ca.location=admin/ca.crt"
        run(f"{kcat} -L -m 2", fails=True)
        kcat += " -X ssl.certificate.location=admin/tls.crt -X ssl.key.location=admin/tls.key"
        # Each broker leads one of the partitions.
        self.admin("topic create spread --partitions 3")
        for partition in range(3):
            run(f"{kcat} -P -t spread -p {partition}", f"record{partition}\n")
        expect_equal(sorted(run(f"{kcat} -C -t spread -e").split()), ["record0", "record1", "record2"])

    def the_console_serves_https_and_has_no_login(self):
        console = self.project.containers["console"]
        wait_until(lambda: "https://" in console.log.read_text(), "the console listens")
        expect_equal(fetch_https(("127.0.0.1", 17500), "localhost", "admin/ca.crt"), 200)
        volume = self.project.volume("console")
        expect_equal([str(key.relative_to(volume)) for key in volume.rglob("*.key")], ["console-tls/tls.key"])
        # The test has no terminal on which it could type the password.
        (commands,) = readme("The web console")
        self.follow("echo secret0123456789 | " + commands.replace("--rm", "--rm -T", 1))

    def a_node_has_only_its_own_key(self):
        for name in CONTROLLERS + BROKERS:
            (mount,) = self.project.services[name]["volumes"]
            volume = self.project.volume(mount["source"])
            expect_equal([str(key.relative_to(volume)) for key in volume.rglob("*.key")],
                         [f"{name[:-2]}-tls/tls.key"])
            assert not (volume / "controller.voters").exists()

    def renewed_certificates_need_no_restart(self):
        file = self.project.volume("broker-1") / "broker-tls/tls.crt"
        old, broker = file.read_text(), self.project.containers["broker-1"]
        self.follow(*readme("Stop and change it"))
        wait_until(lambda: ssl.get_server_certificate(("127.0.0.1", 19091), timeout=10) == file.read_text() != old,
                   "broker 1 shows its new certificate")
        assert broker.exit_code() is None
        self.expect_all_records()

    def a_node_that_does_not_answer_is_not_healthy(self):
        for name in ["broker-3", "controller-3"]:
            self.project.containers[name].stop(150)
            self.project.containers[name] = self.project.start(name, ["sleep", "infinity"])
            assert not self.project.is_healthy(name)
            self.project.containers[name].stop(0)
        self.follow("docker compose up --wait")

    def the_records_outlast_a_restart(self):
        expect_equal(set(self.project.down().values()), {0})
        self.follow("docker compose up --wait")
        self.expect_all_records()

    def an_empty_volume_is_formatted_only_on_request(self):
        replace, make_voter = readme("A volume is lost")
        for name, more in {"broker-2": "", "controller-2": make_voter}.items():
            self.lose_volumes(name)
            self.project.up()
            self.expect_refusal(name)
            self.follow(replace.replace("broker-2", name) + more)
            self.expect_all_records()

    def empty_controllers_found_no_second_quorum(self):
        self.project.down()
        self.lose_volumes(*CONTROLLERS)
        self.project.up()
        for name in CONTROLLERS:
            self.expect_refusal(name)

    def nor_if_the_volume_of_the_setup_is_lost_too(self):
        self.lose_volumes("setup", *CONTROLLERS)
        self.project.up()
        expect_in("The nodes keep their present files", self.project.containers["prepare"].log.read_text())
        for name in CONTROLLERS:
            expect_equal(self.project.containers[name].wait(), 1)
            expect_equal(list(self.project.volume(name).iterdir()), [])

    def steps(self):
        return [
            self.the_file_names_this_version_and_nothing_insecure,
            self.the_cluster_stores_its_first_record,
            self.clients_on_the_host_need_a_login,
            self.the_console_serves_https_and_has_no_login,
            self.a_node_has_only_its_own_key,
            self.renewed_certificates_need_no_restart,
            self.a_node_that_does_not_answer_is_not_healthy,
            self.the_records_outlast_a_restart,
            self.an_empty_volume_is_formatted_only_on_request,
            self.empty_controllers_found_no_second_quorum,
            self.nor_if_the_volume_of_the_setup_is_lost_too,
        ]


def main():
    work = Path(sys.argv[1])
    enter(work)
    test = ComposeTest(work)
    run_steps(test.steps(), test.runtime.logs)


if __name__ == "__main__":
    main()
