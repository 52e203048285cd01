"""Installs a cluster, and changes it while a producer writes. The steps build on each other."""

import json
import ssl
from pathlib import Path

from chart.cluster import (ADMIN, BROKERS, CONTROLLERS, a_new_namespace_exists, admin, brokers, change_secret, copy_admin_files,
                           expect_refused_upgrade, get, helm_upgrade, install_command, page, running, secret, volume_of,
                           wait_until_ready)
from chart.load import create_topic, under_load
from steps import expect_equal, expect_in, fetch_https, run, wait_until

SINGLE_RECORDS = "".join(f"{number:1000}\n" for number in range(10000))
KCAT = ("kcat -m 60 -X security.protocol=SSL -X ssl.ca.location=admin/ca.crt -X ssl.key.location=admin/tls.key "
        "-X ssl.certificate.location=admin/tls.crt")


def console_address():
    return get("service/conclave-console")["spec"]["clusterIP"], 7500


def console_pod():
    """Waits until the console has exactly one pod, and returns it."""
    return wait_until(lambda: len(pods := get("pods -l app.kubernetes.io/component=console")["items"]) == 1 and pods[0],
                      "the console has one pod")


def wait_until_stored_certificates_are_served():
    expected = {console_address(): secret("console-tls")["tls.crt"]}
    for role, port in {"controller": 7380, "broker": 7480}.items():
        files = secret(f"{role}-tls")
        for i in (1, 2, 3):
            expected[f"conclave-{role}-{i}.conclave-{role}.conclave.svc.cluster.local", port] = files[f"{role}-{i}.tls.crt"]
    for address, certificate in expected.items():
        wait_until(lambda: ssl.get_server_certificate(address, timeout=60) == certificate, f"{address} shows its certificate")


def shorten_certificates(name):
    """Lets the certificates of a secret expire in 40 days, and returns them."""
    files = secret(name)
    for prefix in [key.removesuffix("tls.crt") for key in files if key.endswith("tls.crt")]:
        paths = {prefix + file: Path("short", file) for file in ("ca.crt", "tls.crt", "tls.key")}
        for key, path in paths.items():
            path.write_text(files[key])
        run("conclave cert renew --authority authority --valid-for 40d short")
        files.update({key: path.read_text() for key, path in paths.items()})
    change_secret(name, files)
    return {text for key, text in files.items() if key.endswith("tls.crt")}


def use_from_outside(topic, kafka_port, grpc_port, addresses):
    """Writes to each broker with Kafka's protocol, and reads with gRPC."""
    names = "".join(f"{address} broker-{i}.example.com\n" for i, address in enumerate(addresses, 1))
    Path("/etc/hosts").write_text(f"127.0.0.1 localhost machine\n{names}")
    conclave, kcat = f"{ADMIN} --bootstrap broker-1.example.com:{grpc_port}", f"{KCAT} -b broker-1.example.com:{kafka_port}"
    # Clients outside cannot reach the addresses of pods.
    rule = "OUTPUT -p tcp -m multiport --dports 7300,7400,9092 -j REJECT"
    run(f"iptables -A {rule}; {conclave} cluster health --wait; {conclave} topic create {topic} --partitions 3")
    for partition in range(3):
        run(f"{kcat} -P -t {topic} -p {partition}", f"record{partition}\n")
    expect_equal(sorted(run(f"{conclave} consume {topic} --from-beginning --exit-at-end").split()),
                 ["record0", "record1", "record2"])
    run(f"iptables -D {rule}")


def one_command_installs_a_secured_cluster():
    run("kubectl delete namespace conclave")
    run(install_command())
    run("kubectl label namespace conclave pod-security.kubernetes.io/enforce=restricted")
    copy_admin_files()
    create_topic()
    address = "conclave-broker.conclave.svc.cluster.local"
    expect_in("3 brokers", run(f"{KCAT} -L -b {address}:9092"))
    expect_in("TLS", run(f"conclave --timeout 10 --bootstrap {address}:7400 topic list", fails=True))
    expect_equal([each["rack"] for each in brokers().values()], ["zone-a"] * 3)
    expect_equal([restarts for _, restarts in running().values()], [0] * 6)
    expect_equal(get(f"pod/{BROKERS[0]}")["spec"]["containers"][0]["readinessProbe"]["httpGet"]["path"], "/readyz?in-sync=1")


def a_pod_has_only_the_keys_of_its_role():
    keys = {text: name for name in ("authority", "admin", "controller-tls", "broker-tls", "console-tls")
            for file, text in secret(name).items() if file.endswith(".key")}
    for pod in get("pods --field-selector status.phase=Running")["items"]:
        files = run(f"kubectl exec {pod['metadata']['name']} -- sh -ec "
                    "'test ! -e /var/run/secrets; find /etc/conclave /run -type f | xargs cat'")
        expect_equal({name for key, name in keys.items() if key in files},
                     {pod["metadata"]["labels"]["app.kubernetes.io/component"] + "-tls"})
    for account, verb in {"broker": "get", "end-founding": "get", "renew": "update"}.items():
        expect_equal(run(f"! kubectl auth can-i {verb} secret/conclave-authority "
                         f"--as system:serviceaccount:conclave:conclave-{account}"), "no\n")


def the_pod_of_the_administrator_runs_on_request():
    before = running(), secret("broker-tls")
    expect_equal(run(page("Install")[1]).splitlines()[-1], "hello")
    expect_equal((running(), secret("broker-tls")), before)


def the_console_serves_https():
    for name in ["localhost", "conclave-console.conclave.svc.cluster.local"]:
        expect_equal(fetch_https(console_address(), name, "admin/ca.crt"), 200)
    # The test has no terminal on which it could type the password.
    run(page("The web console")[0].replace("-it", "-i"), "a password for ada\n")


@under_load()
def three_brokers_become_four():
    before = running()
    run(page("Add or remove a broker")[0])
    wait_until(lambda: brokers()[4]["replicas"] > 0, "the balancer fills broker 4")
    expect_equal(running(), before)
    # Only a decommission can save the records of this topic.
    admin("topic create single --replication-factor 1")
    admin("topic reassign single --to 4")
    wait_until(lambda: not any(any(volume_of(name).glob("data/single-*")) for name in BROKERS), "only broker 4 has the topic")
    admin("produce single", SINGLE_RECORDS)


@under_load()
def a_rollback_cancels_an_unfinished_decommission():
    revision = json.loads(run("helm status conclave --output json"))["version"]
    admin("balance throttle 1KiB")
    # After its timeout, Helm deletes the permissions of the job. On a slow machine, the job has not
    # begun the decommission by then, so the test repeats the command, as an operator would.
    for seconds in (20, 60, 180):
        helm_upgrade(f"--set brokers.replicas=3 --timeout {seconds}s", fails=True)
        if brokers()[4]["decommissioned"]:
            break
    assert brokers()[4]["decommissioned"], "the decommission has not begun"
    run(f"helm rollback conclave {revision} --wait --timeout 14m")
    assert not brokers()[4]["decommissioned"]
    admin("balance throttle none")


@under_load()
def four_brokers_become_three():
    before = running()
    expect_in("must leave the cluster", run("kubectl scale statefulset conclave-broker --replicas 3", fails=True))
    expect_refused_upgrade("--set brokers.replicas=2", "by one at a time")
    run(page("Add or remove a broker")[1])
    run("kubectl wait pod/conclave-broker-4 --for delete --timeout 5m")
    expect_equal((list(brokers()), running()), ([1, 2, 3], before))
    assert admin("consume single --from-beginning --exit-at-end") == SINGLE_RECORDS


@under_load()
def the_removed_broker_returns_and_a_rollback_removes_it():
    run(page("Add or remove a broker")[0])
    expect_equal(brokers()[4]["state"], "active")
    assert any(volume_of("conclave-broker-4").glob("data.decommissioned-*"))
    run("helm rollback conclave --wait --timeout 14m")
    expect_equal(list(brokers()), [1, 2, 3])


@under_load()
def needed_nodes_are_not_removed():
    expect_refused_upgrade("--set brokers.replicas=2", "Broker 3 was not removed")
    expect_refused_upgrade("--set controllers.replicas=1", "are voters")


@under_load()
def a_wrong_setting_changes_no_pod():
    expect_refused_upgrade(r"--set 'controllers.settings.log\.level=loud'", "log.level")
    expect_refused_upgrade(r"--set 'brokers.settings.num\.partition=6'", "no broker setting 'num.partition'")
    run(f"kubectl delete pod {BROKERS[0]}")
    wait_until_ready(BROKERS[0])


@under_load()
def new_settings_restart_only_the_brokers():
    before = running()
    run(page("Change settings or the version")[0])
    expect_equal([name for name, state in running().items() if state != before[name]], BROKERS)
    expect_in('"num.partitions" = 6\n', run(f"kubectl exec {BROKERS[0]} -- cat /run/conclave/broker.toml"))


@under_load()
def the_cron_job_renews_certificates_without_a_restart():
    def schedule(text):
        run(["kubectl", "patch", "cronjob/conclave-renew", "--patch", json.dumps({"spec": {"schedule": text}})])

    before, usual = (running(), secret("authority")), get("cronjob/conclave-renew")["spec"]["schedule"]
    run("mkdir authority short")
    for name, text in secret("authority").items():
        Path("authority", name).write_text(text)
    short = {name: shorten_certificates(name) for name in ("controller-tls", "broker-tls", "admin", "console-tls")}
    wait_until_stored_certificates_are_served()
    schedule("* * * * *")
    for name, certificates in short.items():
        wait_until(lambda: certificates.isdisjoint(secret(name).values()), f"{name} is renewed")
    schedule(usual)
    wait_until_stored_certificates_are_served()
    run("kubectl exec deploy/conclave-admin -- conclave topic list")
    expect_equal((running(), secret("authority")), before)


def only_an_announced_authority_replaces_the_old_one():
    run("conclave cert authority next --replaces authority")
    old, new = secret("authority"), {name: Path("next", name).read_text() for name in ("ca.crt", "ca.key")}
    change_secret("authority", new)
    expect_refused_upgrade("", "does not trust")
    for change in ({**old, "trusted.crt": old["ca.crt"] + new["ca.crt"]}, new, {"trusted.crt": None}):
        change_secret("authority", change)
        helm_upgrade()
        copy_admin_files()
        for name in CONTROLLERS + BROKERS:
            wait_until(lambda: run(f"kubectl exec {name} -- cat /run/conclave/tls/ca.crt") == Path("admin/ca.crt").read_text(),
                       f"{name} has the authorities")
        wait_until_stored_certificates_are_served()
    expect_equal(Path("admin/ca.crt").read_text(), new["ca.crt"])
    admin("cluster health --wait")


def the_console_takes_its_own_certificate_and_options():
    before = running()
    extra = ["--schema-registry=https://registry.example.com", "--schema-registry-login-file=/etc/conclave/secret/login"]
    run("""conclave cert authority own --new-cluster
           conclave cert server own/tls --authority own --host console.example.com
           kubectl create secret generic own --from-file=own/tls
           kubectl create secret generic registry --from-literal=login=user:password""")
    helm_upgrade("--set 'console.tlsSecret=own,console.readOnly=true,console.hostNames={proxy.example.com}' "
                 f"--set console.extraSecret=registry --set-json 'console.extraArgs={json.dumps(extra)}'")
    pod = console_pod()
    expect_equal(fetch_https((pod["status"]["podIP"], 7500), "console.example.com", "own/ca.crt"), 200)
    expect_equal(pod["spec"]["containers"][0]["args"][2:], ["--read-only", "--host-name=proxy.example.com", *extra])
    expect_equal(running(), before)


@under_load()
def the_budget_allows_one_eviction():
    def evict(name, fails):
        eviction = {"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": name}}
        return run(f"kubectl create --raw /api/v1/namespaces/conclave/pods/{name}/eviction -f -", json.dumps(eviction), fails)

    for role, (first, second, _) in {"broker": BROKERS, "controller": CONTROLLERS}.items():
        wait_until(lambda: get(f"pdb/conclave-{role}")["status"]["disruptionsAllowed"] == 1, "it allows one")
        # The finalizer keeps the ended pod, so that no new one takes its place yet.
        run(f"""kubectl patch pod/{first} --type merge --patch '{{"metadata": {{"finalizers": ["example.com/test"]}}}}'""")
        evict(first, fails=False)
        expect_in("disruption budget", evict(second, fails=True))
        ended = wait_until(lambda: get(f"pod/{first}")["status"]["containerStatuses"][0]["state"].get("terminated"), "it has ended")
        expect_equal(ended["exitCode"], 0)
        run(f"""kubectl patch pod/{first} --type merge --patch '{{"metadata": {{"finalizers": null}}}}'""")
        wait_until_ready(first)


def clients_outside_use_load_balancers():
    upgrade, clients = page("Clients outside Kubernetes")
    # The test assigns the addresses in place of a cloud, and kube-proxy forwards them.
    run(upgrade + """ &
        for i in 1 2 3; do
          kubectl wait service/conclave-broker-$i-external --for create --timeout 5m
          kubectl patch service/conclave-broker-$i-external --subresource status \\
            --patch '{"status": {"loadBalancer": {"ingress": [{"ip": "192.0.2.'$i'"}]}}}'
        done
        wait $!""")
    use_from_outside("balanced", 9094, 7404, [f"192.0.2.{i}" for i in (1, 2, 3)])
    expect_equal(run(clients).splitlines()[-1], "hello")


def clients_outside_use_node_ports():
    helm_upgrade("--set external.type=NodePort")
    use_from_outside("direct", 30901, 30701, ["10.50.0.1"] * 3)


STEPS = [
    a_new_namespace_exists,
    one_command_installs_a_secured_cluster,
    a_pod_has_only_the_keys_of_its_role,
    the_pod_of_the_administrator_runs_on_request,
    the_console_serves_https,
    three_brokers_become_four,
    a_rollback_cancels_an_unfinished_decommission,
    four_brokers_become_three,
    the_removed_broker_returns_and_a_rollback_removes_it,
    needed_nodes_are_not_removed,
    a_wrong_setting_changes_no_pod,
    new_settings_restart_only_the_brokers,
    the_cron_job_renews_certificates_without_a_restart,
    only_an_announced_authority_replaces_the_old_one,
    the_console_takes_its_own_certificate_and_options,
    the_budget_allows_one_eviction,
    clients_outside_use_load_balancers,
    clients_outside_use_node_ports,
]
