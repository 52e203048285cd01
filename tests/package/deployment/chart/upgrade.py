"""Installs release 0.2.1 as its documents say, and upgrades it while a producer writes."""

from pathlib import Path

from chart.cluster import (BROKERS, CHART, CONTROLLERS, KUBERNETES, ONE_MACHINE, a_new_namespace_exists, admin, brokers,
                           copy_admin_files, expect_failed_job, get, helm_upgrade, load_image, page, running, secret)
from chart.load import create_topic, under_load
from steps import VERSION, code_blocks, expect_equal, expect_in, run

OLD = Path("/inputs/old")
OLD_CHART = str(OLD / "dist/conclave-0.2.1.tgz")


def expect_version(version):
    for name in CONTROLLERS + BROKERS:
        expect_equal(run(f"kubectl exec {name} -- conclave --version"), f"conclave {version}\n")


def the_old_release_runs():
    load_image(OLD / "dist/conclave-0.2.1-image.tar", "0.2.1")
    run(f"bash {KUBERNETES}/import_program.sh registry.k8s.io/kubectl:v1.34.3 kubectl")
    commands = "".join(code_blocks(OLD / "docs/kubernetes.md", "Install")[1:5])
    run("PATH=/inputs/conclave-0.2.1/bin:$PATH\n" + commands.replace("CHART", f"{OLD_CHART} {ONE_MACHINE}"))
    copy_admin_files()
    create_topic()
    expect_version("0.2.1")


@under_load()
def an_unprepared_upgrade_says_what_to_do():
    before = running()
    expect_in("--reset-then-reuse-values", helm_upgrade(fails=True))
    expect_failed_job(f"helm upgrade conclave {CHART} --reset-then-reuse-values", "--from-file=cluster/authority")
    expect_equal(running(), before)


@under_load()
def the_upgrade_keeps_the_records_and_the_certificates():
    before = secret("broker-tls"), get("configmap/conclave-broker")["data"]
    run(page("Upgrade from 0.2.1")[0].replace("OLD_CHART", OLD_CHART), timeout=1800)
    expect_version(VERSION)
    expect_equal((secret("broker-tls"), get("configmap/conclave-broker")["data"]), before)
    expect_equal([each["rack"] for each in brokers().values()], ["zone-a"] * 3)


@under_load()
def a_rollback_returns_to_the_old_chart():
    run("helm rollback conclave --wait --timeout 14m")
    expect_equal(run(f"kubectl exec {BROKERS[0]} -- conclave --version"), "conclave 0.2.1\n")
    run(page("Upgrade from 0.2.1")[0].splitlines()[-1])


@under_load()
def the_upgraded_cluster_grows_and_gets_a_topic():
    admin("cluster upgrade")
    Path("cluster.toml").write_text('[[topic]]\nname = "wide"\nreplicas = 4\n')
    helm_upgrade("--set brokers.replicas=4 --set-file clusterFile=cluster.toml")
    expect_in("wide", admin("topic list"))
    expect_in("not found", run("kubectl get configmap/conclave-broker", fails=True))


STEPS = [
    a_new_namespace_exists,
    the_old_release_runs,
    an_unprepared_upgrade_says_what_to_do,
    the_upgrade_keeps_the_records_and_the_certificates,
    a_rollback_returns_to_the_old_chart,
    the_upgraded_cluster_grows_and_gets_a_topic,
]
