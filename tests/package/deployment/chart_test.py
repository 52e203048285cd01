"""Installs the Helm chart with the commands of docs/kubernetes.md, operates the cluster, and loses
its volumes. The steps build on each other."""

import json
import os
import re
import ssl
import subprocess
import sys
import threading
from pathlib import Path

import yaml

from container import Runtime
from control_plane import ControlPlane
from kubelet import NODE_ADDRESS, Kubelet
from network import Network
from steps import ROOT, code_blocks, enter, expect_equal, expect_in, fetch_https, run, run_steps, wait_until

CHART = ROOT / "tools/packaging/helm/conclave"
CONTROLLERS = [f"conclave-controller-{i}" for i in (1, 2, 3)]
BROKERS = [f"conclave-broker-{i}" for i in (1, 2, 3)]
# The options of a second, small cluster.
SMALL = "--namespace other --set controllers.replicas=1,brokers.replicas=1,brokers.storage.volumes=2"


def page(heading):
    """Returns the commands of a section of the documentation."""
    return [block.replace("CHART", str(CHART)) for block in code_blocks("docs/kubernetes.md", heading)]


def admin(command, stdin=""):
    return run(f"kubectl exec -i deploy/conclave-admin -- conclave {command}", stdin)


def get(name):
    return json.loads(run(f"kubectl get {name} -o json"))


def restrict(namespace):
    run(f"kubectl label namespace {namespace} pod-security.kubernetes.io/enforce=restricted")


def store_certificates():
    run(page("Install")[2])


def lose_volume(pod, volume=1):
    run(page("A volume is lost")[0].replace("data-1", f"data-{volume}").replace(BROKERS[1], pod))


def allow_formatting(pod):
    run(page("A volume is lost")[1].replace(BROKERS[1], pod))


def apply_template(more=""):
    run(f"helm template small {CHART} {SMALL} {more} | kubectl apply -f -")


class ChartTest:
    def __init__(self, work):
        self.work = work
        self.network = Network(work)
        self.runtime = Runtime(work, self.network)
        self.kubelet = None
        self.records = ["hello"]

    def wait_for_log(self, name, text):
        """Waits until the running container of a pod has printed the text, and returns the pod."""
        return wait_until(lambda: (pod := self.kubelet.pod(name)) and text in pod.log() and pod,
                          f"{name} prints '{text}'")

    def wait_until_ready(self, *names):
        for name in names:
            wait_until(lambda: (pod := self.kubelet.pod(name)) and pod.is_ready, f"{name} is ready")

    def expect_refusal(self, name, volume=1):
        """Checks that a pod waits for the operator, and has not touched its empty volume."""
        pod = self.wait_for_log(name, "--set replaceLostDisk.")
        expect_in(f"--set replaceLostDisk.{name}={pod.uid}\n", pod.log())
        expect_equal(pod.container_name(), "format")
        expect_equal(os.listdir(pod.volumes.paths[f"data-{volume}"]), ["lost+found"])

    def expect_no_founding(self):
        """Restarts the controllers, so that they see the present state, and checks that they wait."""
        old = [pod.uid for pod in self.kubelet.pods() if pod.name in CONTROLLERS]
        run(f"kubectl delete pod --ignore-not-found {' '.join(CONTROLLERS)}")
        wait_until(lambda: not any(pod.uid in old for pod in self.kubelet.pods()), "the old pods are gone")
        for name in CONTROLLERS:
            self.expect_refusal(name)

    def expect_all_records(self):
        admin("--timeout 120 cluster health --wait")
        expect_equal(sorted(admin("consume logs --from-beginning --exit-at-end").split()), sorted(self.records))

    def running(self):
        """Returns a value that changes if a node of the first six restarts."""
        return [(pod.uid, pod.restarts) for pod in map(self.kubelet.pod, CONTROLLERS + BROKERS)]

    def the_chart_passes_lint_and_refuses_wrong_values(self):
        for values in ["", "--set external.enabled=true,external.type=NodePort,external.host=a.example.com "
                       "--set brokers.storage.volumes=3,brokers.antiAffinity=preferred,admin.enabled=false",
                       "--set console.enabled=false", "--set console=null",
                       "--set console.resources=null,console.hostNames=null"]:
            run(f"helm lint --strict {CHART} {values}")
            manifests = run(f"helm template conclave {CHART} {values}")
            assert "insecure" not in manifests.lower()
            assert "conclave-founding" not in [each["metadata"]["name"] for each in yaml.safe_load_all(manifests)]
        for values, error in {
                r"'brokers.settings.security\.insecure=true'": "installs only secured clusters",
                r"'controllers.settings.security\.insecure=true'": "installs only secured clusters",
                "brokers.settings.security.insecure=true": "security",
                r"'brokers.settings.tls\.dir=/x'": "the chart sets itself",
                "external.enabled=true": "external.host is empty",
                "external.enabled=true,external.host=a.example.com": "must contain {id}",
                "replaceLostDisk.conclave-broker-1=true": "replaceLostDisk",
                "console.hostNames={a:1}": "hostNames",
                "broker.replicas=4": "broker"}.items():
            expect_in(error, run(f"helm template conclave {CHART} --set {values}", fails=True))
        version = run("conclave --version").split()[1]
        expect_equal(yaml.safe_load((CHART / "Chart.yaml").read_text())["appVersion"], version)

    def kubernetes_starts(self):
        api = ControlPlane(self.work, self.runtime.logs)
        self.kubelet = Kubelet(self.work, api, self.network, self.runtime)

    def no_controller_runs_until_all_have_formatted(self):
        namespace, *secrets, install, _ = page("Install")
        run(namespace)
        restrict("conclave")
        run("".join(secrets))
        self.kubelet.unschedulable = {CONTROLLERS[2]}
        with subprocess.Popen(["bash", "-c", install], stdout=subprocess.DEVNULL) as helm:
            try:
                for name in CONTROLLERS[:2]:
                    pod = self.wait_for_log(name, "The controller starts when the job")
                    assert "listening" not in pod.log()
                expect_in("controller.voters", get("configmap/conclave-founding")["data"])
                self.kubelet.unschedulable = set()
                expect_equal(helm.wait(240), 0)
            finally:
                helm.kill()
        founding = get("configmap/conclave-founding")
        expect_equal((founding.get("data"), founding["immutable"]), (None, True))
        expect_equal([restarts for _, restarts in self.running()], [0] * 6)
        (broker,) = get(f"pod/{BROKERS[0]}")["spec"]["containers"]
        expect_equal(broker["readinessProbe"]["httpGet"]["path"], "/readyz?in-sync=1")

    def the_cluster_is_secured_and_stores_records(self):
        expect_equal(run(page("Install")[-1]).splitlines()[-1], "hello")
        self.expect_all_records()
        address = "conclave-broker.conclave.svc.cluster.local"
        expect_in("3 brokers", run(
            f"kubectl exec deploy/conclave-admin -- /host/kcat -L -b {address}:9092 -X security.protocol=SSL "
            "-X ssl.ca.location=/etc/conclave/admin/ca.crt -X ssl.key.location=/etc/conclave/admin/tls.key "
            "-X ssl.certificate.location=/etc/conclave/admin/tls.crt"))
        admin(f"--bootstrap {address}:7400 topic list")
        expect_in("TLS", run(f"kubectl exec {BROKERS[0]} -- conclave --timeout 3 --bootstrap {address}:7400 "
                             "topic list", fails=True))

    def console(self):
        """Waits until the console has exactly one pod, which is ready, and returns that pod."""
        def only_pod():
            pods = [pod for pod in self.kubelet.pods() if pod.name.startswith("conclave-console-")]
            return len(pods) == 1 and pods[0].is_ready and pods[0]

        return wait_until(only_pod, "the console is ready")

    def the_console_serves_https_and_has_no_login(self):
        pod = self.console()
        for name in ["localhost", "conclave-console.conclave.svc.cluster.local"]:
            expect_equal(fetch_https((pod.interface.address, 7500), name, "cluster/admin/ca.crt"), 200)
        expect_equal([file.name for file in pod.volumes.paths["authority"].glob("[!.]*")], ["ca.crt"])
        # The test has no terminal on which it could type the password.
        run(page("The web console")[0].replace("-it", "-i"), "a password for ada\n")

    def the_console_takes_its_own_certificate_and_options(self):
        before = self.running()
        run(f"""conclave cert authority own --new-cluster
                conclave cert server own/tls --authority own --host console.example.com
                kubectl create secret generic own --from-file=own/tls
                helm upgrade conclave {CHART} --reuse-values --wait \\
                  --set 'console.tlsSecret=own,console.readOnly=true,console.hostNames={{proxy.example.com}}'""")
        pod = self.console()
        expect_equal(fetch_https((pod.interface.address, 7500), "console.example.com", "own/ca.crt"), 200)
        expect_equal(pod.manifest["spec"]["containers"][0]["args"][2:], ["--read-only", "--host-name=proxy.example.com"])
        run("helm rollback conclave --wait")
        expect_equal(self.running(), before)

    def a_pod_has_only_the_keys_of_its_role(self):
        owners = {key.read_bytes(): key.parts[1].partition("-")[0] for key in Path("cluster").rglob("*.key")}
        for pod in self.kubelet.pods():
            files = [file for name, path in pod.volumes.paths.items() if not name.startswith("data-")
                     for file in path.iterdir() if file.is_file()]
            role = pod.manifest["metadata"]["labels"]["app.kubernetes.io/component"]
            expect_equal({owners.get(file.read_bytes()) for file in files} - {None}, {role} - {"end-founding"})

    def the_budget_allows_one_eviction(self):
        def evict(name, fails):
            eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
            return run(f"kubectl create --raw /api/v1/namespaces/conclave/pods/{name}/eviction -f -",
                       json.dumps(eviction), fails)

        for role, (first, second, _) in {"broker": BROKERS, "controller": CONTROLLERS}.items():
            wait_until(lambda: get(f"pdb/conclave-{role}")["status"]["disruptionsAllowed"] == 1, "it allows one")
            old = self.kubelet.pod(first)
            self.kubelet.unschedulable = {first}
            evict(first, fails=False)
            expect_in("disruption budget", evict(second, fails=True))
            wait_until(lambda: old in self.kubelet.ended, f"{first} has ended")
            expect_equal(old.exit_code, 0)
            self.kubelet.unschedulable = set()
            self.wait_until_ready(first)

    def empty_controllers_found_no_quorum_before_any_upgrade(self):
        for name in CONTROLLERS:
            lose_volume(name)
        self.expect_no_founding()

    def nor_after_an_upgrade_and_a_rollback(self):
        run(f"helm upgrade conclave {CHART} --reuse-values && helm rollback conclave 1")
        self.expect_no_founding()

    def nor_if_the_commands_of_the_installation_are_repeated(self):
        create = page("Install")[3].splitlines()[1]
        expect_in("already exists", run(create, fails=True))
        expect_in("immutable", run(f"{create} --dry-run=client -o yaml | kubectl apply -f -", fails=True))

    def the_lost_quorum_is_recovered_from_the_brokers(self):
        run(page("The quorum is lost")[0])
        self.wait_until_ready(CONTROLLERS[0])
        for name in CONTROLLERS[1:]:
            allow_formatting(name)
            self.wait_until_ready(name)
            admin(f"quorum add-voter {name[-1]}")
        self.expect_all_records()

    def renewed_certificates_need_no_restart(self):
        before = self.running()
        run(page("Renew certificates")[0])
        store_certificates()
        for name, port in [(CONTROLLERS[0], 7380), (BROKERS[2], 7480)]:
            (file,) = Path("cluster", name.removeprefix("conclave-")).glob("*-tls/tls.crt")
            address = (self.kubelet.pod(name).interface.address, port)
            wait_until(lambda: ssl.get_server_certificate(address, timeout=10) == file.read_text(),
                       f"{name} shows its new certificate")
        address, file = (self.console().interface.address, 7500), Path("cluster/console/console-tls/tls.crt")
        wait_until(lambda: ssl.get_server_certificate(address, timeout=10) == file.read_text(),
                   "the console shows its new certificate")
        self.expect_all_records()
        expect_equal(self.running(), before)

    def clients_outside_use_load_balancers(self):
        certificates, upgrade, clients = page("Clients outside Kubernetes")
        run(certificates)
        store_certificates()
        run(upgrade)
        self.network.outside.write(
            [(get(f"service/{name}-external")["status"]["loadBalancer"]["ingress"][0]["ip"],
              f"broker-{name[-1]}.example.com") for name in BROKERS])
        expect_equal(run(clients).splitlines()[-1], "hello")
        self.use_from_outside("balanced", 9094, 7404)

    def clients_outside_use_node_ports(self):
        run(f"helm upgrade conclave {CHART} --reuse-values --wait --set external.type=NodePort")
        self.network.outside.write([(NODE_ADDRESS, f"broker-{i}.example.com") for i in (1, 2, 3, 4)])
        self.use_from_outside("direct", 30901, 30701)

    def use_from_outside(self, topic, kafka_port, grpc_port):
        """Writes to each broker with Kafka's protocol, and reads with gRPC."""
        conclave = f"conclave --client-config cluster/admin/client.toml --bootstrap broker-1.example.com:{grpc_port}"
        run(f"{conclave} --timeout 120 cluster health --wait && {conclave} topic create {topic} --partitions 3")
        for partition in range(3):
            run(f"kcat -P -b broker-1.example.com:{kafka_port} -t {topic} -p {partition} -X security.protocol=SSL "
                "-X ssl.ca.location=cluster/admin/ca.crt -X ssl.key.location=cluster/admin/tls.key "
                "-X ssl.certificate.location=cluster/admin/tls.crt", f"record{partition}\n")
        expect_equal(sorted(run(f"{conclave} consume {topic} --from-beginning --exit-at-end").split()),
                     ["record0", "record1", "record2"])

    def new_settings_restart_the_brokers_while_a_producer_writes(self):
        before, stop = self.running(), threading.Event()
        producer = subprocess.Popen("kubectl exec -i deploy/conclave-admin -- conclave produce logs".split(),
                                    stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True, bufsize=1)

        def produce():
            while not stop.wait(0.05):
                self.records.append(f"load{len(self.records)}")
                print(self.records[-1], file=producer.stdin)
            producer.stdin.close()

        threading.Thread(target=produce, daemon=True).start()
        run(page("Change settings or the version")[0])
        stop.set()
        expect_equal(producer.wait(60), 0)
        expect_equal([old == new for old, new in zip(before, self.running())], [True] * 3 + [False] * 3)
        expect_in('"num.partitions" = 6\n', run(f"kubectl exec {BROKERS[0]} -- cat /run/conclave/broker.toml"))
        self.expect_all_records()

    def a_new_broker_joins_and_no_other_pod_restarts(self):
        before = self.running()
        certificate, upgrade = page("Add a broker")
        run(upgrade.replace("--wait", ""))
        self.wait_for_log("conclave-broker-4", "has no certificate for broker 4")
        run(certificate)
        store_certificates()
        run(upgrade)
        expect_in("conclave-broker-4.conclave-broker", admin("broker list"))
        expect_equal(self.running(), before)

    def an_empty_broker_is_formatted_only_on_request(self):
        # The request of the first round is still in the values during the second round.
        for _ in range(2):
            lose_volume(BROKERS[1])
            self.expect_refusal(BROKERS[1])
            allow_formatting(BROKERS[1])
            self.wait_until_ready(BROKERS[1])
            self.expect_all_records()

    def a_controller_with_a_lost_volume_becomes_a_voter_again(self):
        lose_volume(CONTROLLERS[1])
        self.expect_refusal(CONTROLLERS[1])
        allow_formatting(CONTROLLERS[1])
        self.wait_until_ready(CONTROLLERS[1])
        run(page("A volume is lost")[2])
        self.expect_all_records()

    def uninstall(self):
        run("helm uninstall conclave")
        wait_until(lambda: not self.kubelet.pods(), "all pods have ended", timeout=200)

    def a_new_installation_continues_with_the_kept_volumes(self):
        self.uninstall()
        run(page("Install")[4].strip() + " --set brokers.replicas=4")
        self.expect_all_records()

    def a_new_installation_founds_no_quorum_on_empty_volumes(self):
        self.uninstall()
        run("kubectl delete pvc --selector app.kubernetes.io/component=controller")
        run(f"helm install conclave {CHART}")
        self.expect_no_founding()
        self.uninstall()

    def helm_template_and_the_notes_install_a_cluster(self):
        run("kubectl create namespace other && kubectl config set-context --current --namespace other")
        restrict("other")
        notes = run(f"helm install small {CHART} {SMALL} --dry-run=client").partition("\nNOTES:\n")[2]
        apply_template()
        setup, health, _, _ = re.findall(r"(?:^  .*\n)+", notes + "\n", re.M)
        run(f"mkdir other\ncd other\n{setup}")
        self.wait_until_ready("small-controller-1", "small-broker-1")
        run("kubectl rollout status deploy/small-console --timeout 2m")
        run(health.strip() + " --wait")

    def one_empty_volume_of_several_is_formatted_only_on_request(self):
        name = "small-broker-1"
        kept = self.kubelet.pod(name).volumes.paths["data-1"] / "data/meta.properties"
        identity = kept.read_text()
        lose_volume(name, volume=2)
        self.expect_refusal(name, volume=2)
        apply_template(f"--set replaceLostDisk.{name}={self.kubelet.pod(name).uid}")
        self.wait_until_ready(name)
        expect_equal(kept.read_text(), identity)
        expect_equal(run("kubectl exec deploy/small-admin -- conclave broker describe 1").count("online"), 2)

    def helm_template_founds_no_second_quorum(self):
        run("kubectl delete job --all")
        lose_volume("small-controller-1")
        apply_template()
        self.expect_refusal("small-controller-1")

    def steps(self):
        return [
            self.the_chart_passes_lint_and_refuses_wrong_values,
            self.kubernetes_starts,
            self.no_controller_runs_until_all_have_formatted,
            self.the_cluster_is_secured_and_stores_records,
            self.the_console_serves_https_and_has_no_login,
            self.a_pod_has_only_the_keys_of_its_role,
            self.the_budget_allows_one_eviction,
            self.empty_controllers_found_no_quorum_before_any_upgrade,
            self.nor_after_an_upgrade_and_a_rollback,
            self.nor_if_the_commands_of_the_installation_are_repeated,
            self.the_lost_quorum_is_recovered_from_the_brokers,
            self.renewed_certificates_need_no_restart,
            self.the_console_takes_its_own_certificate_and_options,
            self.clients_outside_use_load_balancers,
            self.clients_outside_use_node_ports,
            self.new_settings_restart_the_brokers_while_a_producer_writes,
            self.a_new_broker_joins_and_no_other_pod_restarts,
            self.an_empty_broker_is_formatted_only_on_request,
            self.a_controller_with_a_lost_volume_becomes_a_voter_again,
            self.a_new_installation_continues_with_the_kept_volumes,
            self.a_new_installation_founds_no_quorum_on_empty_volumes,
            self.helm_template_and_the_notes_install_a_cluster,
            self.one_empty_volume_of_several_is_formatted_only_on_request,
            self.helm_template_founds_no_second_quorum,
        ]


def main():
    work = Path(sys.argv[1])
    enter(work)
    os.environ["PATH"] = f"{ROOT}/tests/package/deployment:{os.environ['PATH']}"
    test = ChartTest(work)
    run_steps(test.steps(), test.runtime.logs)


if __name__ == "__main__":
    main()
