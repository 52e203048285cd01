"""Runs a small cluster with `helm template | kubectl apply`. The steps build on each other."""

import re
from pathlib import Path

from chart.cluster import (BROKERS, CHART, CONTROLLERS, ONE_MACHINE, a_new_namespace_exists, admin, brokers, copy_admin_files,
                           expect_no_founding, expect_refusal, get, lose_volume, page, running, secret, specifications,
                           volume_of, wait_until_ready)
from steps import expect_equal, expect_in, run

SMALL = """
controllers: {replicas: 1}
console: {enabled: false}
brokers:
  replicas: 1
  storage: {volumes: 2}
  extraVolumes: [{name: bucket, persistentVolumeClaim: {claimName: bucket}}]
  extraVolumeMounts: [{name: bucket, mountPath: /bucket}]
"""
BUCKET_CLAIM = """
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: bucket}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
"""


def render(options=""):
    run(f"helm template conclave {CHART} {ONE_MACHINE} --values values.yaml {options} >conclave.yaml")


def apply(options="", fails=False):
    render(options)
    return run("kubectl apply -f conclave.yaml", fails=fails)


def wait_for_jobs():
    run("kubectl wait jobs --all --for condition=Complete --timeout 10m")


def kubectl_apply_installs_a_cluster_with_topics_and_a_bucket():
    Path("values.yaml").write_text(SMALL + re.sub(r"s3://\S+", "file:///bucket/conclave", page("Topics, ACLs and a bucket")[0]))
    run("kubectl create -f -; kubectl create secret generic my-bucket --from-literal AWS_ACCESS_KEY_ID=key", BUCKET_CLAIM)
    apply()
    wait_for_jobs()
    copy_admin_files()
    expect_in("shop", admin("acl list"))
    admin("produce orders", "hello\n")
    admin("bucket flush")
    expect_in("file:///bucket/conclave", admin("bucket status"))
    expect_in("AWS_ACCESS_KEY_ID=key\n", run(f"kubectl exec {BROKERS[0]} -- env"))


def a_repetition_changes_nothing():
    def state():
        return running(), secret("authority"), secret("broker-tls"), get("configmap/conclave-founding")

    before = state()
    apply()
    run("kubectl delete jobs --all")
    apply()
    wait_for_jobs()
    expect_equal(state(), before)


def the_guard_refuses_an_unchecked_setting():
    before = specifications()
    expect_in("have not been checked", apply(r"--set 'brokers.settings.num\.partition=6'", fails=True))
    expect_equal(specifications(), before)


def the_job_refuses_another_bucket():
    before = specifications()
    run("kubectl delete jobs --all")
    render("--set bucket.url=file:///bucket/other --show-only templates/prepare.yaml")
    run("kubectl apply -f conclave.yaml; kubectl wait jobs --all --for condition=Failed --timeout 5m")
    expect_in("The bucket of the cluster is file:///bucket/conclave", run("kubectl logs $(kubectl get jobs -o name)"))
    expect_equal(specifications(), before)


def a_stopped_cluster_cannot_return_with_fewer_nodes():
    run("kubectl delete jobs --all")
    apply("--set brokers.replicas=2")
    wait_for_jobs()
    scale = "kubectl scale statefulset conclave-broker --replicas"
    run(f"{scale} 0; kubectl wait pod/{BROKERS[0]} pod/{BROKERS[1]} --for delete --timeout 10m")
    expect_in("must leave the cluster", run(f"{scale} 1", fails=True))
    run(f"{scale} 2")
    for name in BROKERS[:2]:
        wait_until_ready(name)


def a_broker_leaves_only_after_the_job():
    expect_equal(list(brokers()), [1, 2])
    render()
    expect_in("must leave the cluster", run("kubectl apply -f conclave.yaml -l app.kubernetes.io/component=broker", fails=True))
    run(page("Without Helm's releases")[0])
    wait_for_jobs()
    expect_equal(list(brokers()), [1])
    expect_equal(admin("consume orders --from-beginning --exit-at-end"), "hello\n")


def one_empty_volume_of_several_is_formatted_only_on_request():
    name = BROKERS[0]
    # These partitions have one replica, so the broker could never be in sync again.
    admin("topic delete orders")
    kept = volume_of(name) / "data/meta.properties"
    identity = kept.read_text()
    lose_volume(name, volume=2)
    expect_refusal(name, volume=2)
    apply(f"--set replaceLostDisk.{name}={get(f'pod/{name}')['metadata']['uid']}")
    wait_until_ready(name)
    expect_equal(kept.read_text(), identity)
    expect_equal(admin("broker describe 1").count("online"), 2)


def initial_voters_are_refused_for_an_existing_cluster():
    run("""kubectl delete configmap conclave-founding
           kubectl create configmap conclave-founding --from-literal cluster.id=other
           kubectl delete job --selector app.kubernetes.io/instance=conclave
           kubectl apply -f conclave.yaml --selector app.kubernetes.io/component=prepare
           kubectl wait job --selector app.kubernetes.io/component=prepare --for condition=Failed --timeout 10m""")
    expect_in("is founding the new cluster other", run("kubectl logs --selector app.kubernetes.io/component=prepare"))


def kubectl_apply_founds_no_second_quorum():
    lose_volume(CONTROLLERS[0])
    run(page("Without Helm's releases")[0])
    expect_no_founding(CONTROLLERS[:1])


STEPS = [
    a_new_namespace_exists,
    kubectl_apply_installs_a_cluster_with_topics_and_a_bucket,
    a_repetition_changes_nothing,
    the_guard_refuses_an_unchecked_setting,
    the_job_refuses_another_bucket,
    a_stopped_cluster_cannot_return_with_fewer_nodes,
    a_broker_leaves_only_after_the_job,
    one_empty_volume_of_several_is_formatted_only_on_request,
    kubectl_apply_founds_no_second_quorum,
    initial_voters_are_refused_for_an_existing_cluster,
]
