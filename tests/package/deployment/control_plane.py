"""Starts Kubernetes' real control plane, without a scheduler."""

import http.client
import json
import os
import secrets
import ssl
import subprocess

from network import GATEWAY
from steps import run, wait_until

PORT = 6443
CONTROLLERS = ["statefulset", "deployment", "replicaset", "job", "disruption", "garbagecollector",
               "serviceaccount", "root-ca-cert-publisher", "pvc-protection"]


class ControlPlane:
    """The API server enforces RBAC and Pod Security. Sets KUBECONFIG for helm and kubectl."""

    def __init__(self, work, logs):
        self._logs = logs
        self._token = secrets.token_hex(16)
        directory = work / "control-plane"
        directory.mkdir()
        (directory / "tokens").write_text(f"{self._token},admin,1,system:masters\n")
        key, certificate = directory / "tls.key", directory / "tls.crt"
        run(["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=kubernetes",
             "-addext", f"subjectAltName=IP:{GATEWAY}", "-keyout", key, "-out", certificate])
        self._tls = ssl.create_default_context(cafile=certificate)
        self._start("etcd", f"--data-dir={directory}/etcd")
        # This version of etcd cannot tell a watch cache that it is up to date.
        self._start("kube-apiserver", "--etcd-servers=http://127.0.0.1:2379", "--watch-cache=false",
                    f"--bind-address={GATEWAY}", f"--advertise-address={GATEWAY}", f"--secure-port={PORT}",
                    f"--tls-cert-file={certificate}", f"--tls-private-key-file={key}",
                    f"--token-auth-file={directory}/tokens", "--authorization-mode=RBAC",
                    f"--service-account-key-file={key}", f"--service-account-signing-key-file={key}",
                    "--service-account-issuer=kubernetes", "--service-cluster-ip-range=10.78.0.0/24")
        os.environ["KUBECONFIG"] = str(directory / "kubeconfig")
        run(f"""kubectl config set-cluster test --server https://{GATEWAY}:{PORT} \
                  --certificate-authority {certificate}
                kubectl config set-credentials admin --token {self._token}
                kubectl config set-context test --cluster test --user admin
                kubectl config use-context test""")
        wait_until(self._is_ready, "the API server is ready")
        self._start("kube-controller-manager", f"--kubeconfig={directory}/kubeconfig",
                    f"--controllers={','.join(CONTROLLERS)}", f"--root-ca-file={certificate}",
                    "--leader-elect=false", "--secure-port=0")

    def _start(self, *arguments):
        with (self._logs / f"{arguments[0]}.log").open("w") as log:
            subprocess.Popen(arguments, stdin=subprocess.DEVNULL, stdout=log, stderr=log)

    def _is_ready(self):
        try:
            return self._send("GET", "/readyz", None)[0] == 200
        except OSError:
            return False

    def _send(self, method, path, body):
        connection = http.client.HTTPSConnection(GATEWAY, PORT, context=self._tls, timeout=60)
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        try:
            connection.request(method, path, body and json.dumps(body),
                               {"Authorization": f"Bearer {self._token}", "Content-Type": kind})
            response = connection.getresponse()
            return response.status, response.read()
        finally:
            connection.close()

    def request(self, method, path, body=None):
        """Calls the core API. Returns None if the object is gone, or was replaced by another one."""
        status, text = self._send(method, f"/api/v1/{path}", body)
        if status in (404, 409):
            return None
        assert status < 300, f"{method} {path}: {text}"
        return json.loads(text)
