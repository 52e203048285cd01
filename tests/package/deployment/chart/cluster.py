"""What the scenarios share. Each has the release `conclave` in a new namespace `conclave`."""

import base64
import json
import os
import re
import tempfile
from pathlib import Path

from steps import ROOT, code_blocks, expect_equal, expect_in, run, succeeds, wait_until

CHART = ROOT / "tools/packaging/helm/conclave"
KUBERNETES = ROOT / "tests/package/deployment/kubernetes"
ONE_MACHINE = f"--values {Path(__file__).with_name('one_machine.yaml')}"
CONTROLLERS = [f"conclave-controller-{i}" for i in (1, 2, 3)]
BROKERS = [f"conclave-broker-{i}" for i in (1, 2, 3)]
ADMIN = "conclave --client-config admin/client.toml --timeout 300"


def page(heading):
    """Returns the commands of a section of the documentation."""
    return [re.sub(r"\bCHART\b", str(CHART), block).strip() for block in code_blocks("docs/kubernetes.md", heading)]


def load_image(file, version):
    run(f"""ctr --namespace k8s.io images import {file}
            ctr --namespace k8s.io images tag --force docker.io/library/conclave:{version} registry.example.com/conclave:{version}""")


def a_new_namespace_exists():
    os.chdir(tempfile.mkdtemp())
    run("""kubectl config set-context --current --namespace conclave
           kubectl delete statefulsets --all
           kubectl delete pods --all --grace-period 1 --wait=false
           kubectl delete namespace conclave --ignore-not-found
           kubectl delete --selector app.kubernetes.io/name=conclave \\
             clusterroles,clusterrolebindings,validatingadmissionpolicies,validatingadmissionpolicybindings
           kubectl create namespace conclave
           kubectl label namespace conclave pod-security.kubernetes.io/enforce=restricted""")


def install_command(options=""):
    return f"{page('Install')[0]} {ONE_MACHINE} {options}"


def helm_upgrade(options="", fails=False):
    return run(f"helm upgrade conclave {CHART} --reuse-values --wait --timeout 14m {options}", fails=fails)


def expect_failed_job(command, reason):
    """Checks that the job `prepare` ends a command of Helm, and that its log has the reason."""
    job = re.search(r"conclave-prepare-\w{8}", error := run(command, fails=True))
    assert job, error
    expect_in(reason, run(f"kubectl logs job/{job[0]} --all-containers --ignore-errors"))


def expect_refused_upgrade(options, reason):
    before = specifications(), running()
    expect_failed_job(f"helm upgrade conclave {CHART} --reuse-values {options}", reason)
    expect_equal((specifications(), running()), before)


def copy_admin_files():
    run(page("Install")[2])


def admin(command, stdin=""):
    return run(f"{ADMIN} {command}", stdin)


def brokers():
    return {each["id"]: each for each in json.loads(admin("broker list --output json"))["brokers"]}


def get(name):
    return json.loads(run(f"kubectl get {name} -o json"))


def secret(name):
    return {key: base64.b64decode(value).decode() for key, value in get(f"secret/conclave-{name}")["data"].items()}


def change_secret(name, files):
    """Sets keys of a secret. The value None removes a key."""
    data = {key: text and base64.b64encode(text.encode()).decode() for key, text in files.items()}
    run(["kubectl", "patch", f"secret/conclave-{name}", "--type=merge", "--patch", json.dumps({"data": data})])


def specifications():
    return [each["spec"] for each in get("statefulsets")["items"]]


def running():
    """Returns values that change if one of the first six nodes restarts."""
    return {pod["metadata"]["name"]: (pod["metadata"]["uid"], pod["status"]["containerStatuses"][0]["restartCount"])
            for pod in get("pods")["items"] if pod["metadata"]["name"] in CONTROLLERS + BROKERS}


def wait_until_ready(*names):
    for name in names:
        wait_until(lambda: succeeds(f"kubectl wait pod/{name} --for condition=Ready"), f"{name} is ready")


def wait_for_log(name, container, text):
    wait_until(lambda: succeeds(f"kubectl logs {name} -c {container} | grep -F -e '{text}'"), f"{name} prints '{text}'")


def volume_of(pod, volume=1):
    return Path("/volumes", get(f"pvc/data-{volume}-{pod}")["spec"]["volumeName"])


def lose_volume(pod, volume=1):
    run(page("A volume is lost")[0].replace("data-1", f"data-{volume}").replace(BROKERS[1], pod))


def expect_refusal(name, volume=1):
    """Checks that a pod waits for the operator, and has not touched its empty volume."""
    wait_for_log(name, "format", "--set replaceLostDisk.")
    pod = get(f"pod/{name}")
    expect_in(f"--set replaceLostDisk.{name}={pod['metadata']['uid']}\n", run(f"kubectl logs {name} -c format"))
    expect_in("running", pod["status"]["initContainerStatuses"][0]["state"])
    expect_equal(os.listdir(volume_of(name, volume)), ["lost+found"])


def expect_no_founding(controllers):
    """Restarts the controllers, so that they see the present state, and checks that they wait."""
    run(f"kubectl delete pod --ignore-not-found {' '.join(controllers)}")
    for name in controllers:
        expect_refusal(name)
    for name in ("authority", "admin"):
        expect_equal(secret(name)["ca.crt"], Path("admin/ca.crt").read_text())
