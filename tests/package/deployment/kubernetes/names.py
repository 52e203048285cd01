"""Gives dnsmasq the names of the headless services, as CoreDNS would. systemd restarts it after an error."""

import json
import ssl
import subprocess
import time
import urllib.request
from pathlib import Path


def host_lines():
    request = urllib.request.Request(
        "https://10.50.0.1:6443/apis/discovery.k8s.io/v1/endpointslices?labelSelector=service.kubernetes.io/headless",
        headers={"Authorization": "Bearer " + Path("token").read_text().strip()})
    with urllib.request.urlopen(request, timeout=60, context=ssl.create_default_context(cafile="crt")) as answer:
        slices = json.load(answer)["items"]
    for each in slices:
        metadata = each["metadata"]
        service = f"{metadata['labels']['kubernetes.io/service-name']}.{metadata['namespace']}.svc.cluster.local"
        for endpoint in each["endpoints"] or []:
            if endpoint["conditions"]["ready"]:
                yield f"{endpoint['addresses'][0]} {endpoint['hostname']}.{service} {service}\n"


while True:
    hosts = "".join(sorted(host_lines()))
    if hosts != Path("hosts").read_text():
        Path("hosts").write_text(hosts)
        subprocess.run(["systemctl", "kill", "--signal=HUP", "test-dnsmasq"], check=True, timeout=60)
    time.sleep(1)
