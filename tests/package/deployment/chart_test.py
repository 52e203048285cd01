"""Starts Kubernetes, and runs the scenarios of the folder `chart` that the arguments name."""

import sys

from chart import losses, operation, template, upgrade, values
from chart.cluster import KUBERNETES, load_image
from steps import IMAGE_FILE, VERSION, run, run_steps

SCENARIOS = {"values": values, "operation": operation, "losses": losses, "template": template, "upgrade": upgrade}
DIAGNOSIS = """kubectl get pods; kubectl events --types Warning | tail
    kubectl logs --selector app.kubernetes.io/name=conclave --all-containers --ignore-errors --prefix --tail 6 | cut -c 1-400"""


def kubernetes_starts():
    run(f"bash {KUBERNETES}/start.sh")
    load_image(IMAGE_FILE, VERSION)


if __name__ == "__main__":
    names = sys.argv[1:] or list(SCENARIOS)
    if not SCENARIOS.keys() >= set(names):
        sys.exit(f"a scenario is unknown; choose from: {' '.join(SCENARIOS)}")
    run_steps([kubernetes_starts, *(step for name in names for step in SCENARIOS[name].STEPS)], DIAGNOSIS)
