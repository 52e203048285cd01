"""The store with the bucket of the cluster: MinIO, or a directory that all brokers share."""

import contextlib
import os
import secrets
import signal
import subprocess

from machines.system import run

_ENDPOINT = "http://10.77.0.1:9000"


class DirectoryStore:
    def __init__(self, directory):
        self._directory = directory
        self.url, self.allowed = f"file://{directory}", str(directory)

    def start(self):
        """The first broker creates the directory."""

    @contextlib.contextmanager
    def failing(self, _):
        os.rename(self._directory, f"{self._directory}.away")
        yield
        os.rename(f"{self._directory}.away", self._directory)


class MinioStore:
    """MinIO runs beside the clients. Nodes that start later get its credentials from the environment."""

    def __init__(self, directory, program):
        self._directory, self._program, self._process = directory, program, None
        self.url, self.allowed = f"s3://soak/cluster?endpoint={_ENDPOINT}", _ENDPOINT
        self._secret = secrets.token_hex(16)
        os.environ.update(AWS_ACCESS_KEY_ID="soak", AWS_SECRET_ACCESS_KEY=self._secret)

    def start(self):
        self._launch()
        run("/usr/bin/curl", "--silent", "--show-error", "--fail", "--retry", 60, "--retry-delay", 1, "--retry-all-errors",
            "--aws-sigv4", "aws:amz:us-east-1:s3", "--user", f"soak:{self._secret}",
            "--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD", "--request", "PUT", f"{_ENDPOINT}/soak")

    @contextlib.contextmanager
    def failing(self, random):
        """A paused store carries out requests long after their clients have given up."""
        is_paused = random.random() < 0.5
        self._process.send_signal(signal.SIGSTOP if is_paused else signal.SIGKILL)
        yield
        if is_paused:
            self._process.send_signal(signal.SIGCONT)
        else:
            self._process.wait()
            self._launch()

    def _launch(self):
        with open(f"{self._directory}.log", "ab") as log:
            self._process = subprocess.Popen(
                [self._program, "server", "--address", _ENDPOINT.removeprefix("http://"), self._directory],
                env={**os.environ, "MINIO_ROOT_USER": "soak", "MINIO_ROOT_PASSWORD": self._secret,
                     "MINIO_BROWSER": "off", "MINIO_UPDATE": "off"},
                stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True)
