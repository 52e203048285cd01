"""Starts consoles, calls their API, and is the base of the tests with a browser."""

import base64
import http.client
import json
import os
import ssl
import subprocess
import sys
import unittest
import urllib.parse

sys.path.insert(0, os.path.join(os.path.dirname(os.path.dirname(os.path.abspath(__file__))), "integration"))
from browser import Browser  # noqa: E402
from conclave_cluster import CONCLAVE  # noqa: E402


def encoded(text):
    return base64.b64encode(text.encode()).decode()


class Console:
    """A process of `conclave console` for a cluster. It gets the administrator's credentials file of a
    secured cluster, whose login it must not use."""

    def __init__(self, cluster, *options):
        config = ["--client-config", cluster.description["client_config_file"]] if cluster.description["secure"] else []
        self.process = subprocess.Popen(
            [CONCLAVE, "--bootstrap", cluster.bootstrap, *config, "console", "--listen", f"{cluster.host}:0", *options],
            stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, text=True)
        self.url = self.process.stdout.readline().split()[-1]

    def close(self):
        """Returns the exit code."""
        self.process.terminate()
        self.process.stdout.close()
        return self.process.wait(60)


class Api:
    """Sends the requests of one browser, without a browser."""

    def __init__(self, url, ca_file=None):
        self.address = urllib.parse.urlsplit(url).netloc
        self.tls = ca_file and ssl.create_default_context(cafile=ca_file)
        self.headers = {"Content-Type": "application/json"}

    def request(self, method, path, body=None, headers=None):
        """Returns the response, with its bytes in the attribute `body`."""
        connection = (http.client.HTTPSConnection(self.address, timeout=60, context=self.tls) if self.tls
                      else http.client.HTTPConnection(self.address, timeout=60))
        try:
            connection.request(method, path, body, {**self.headers, **(headers or {})})
            response = connection.getresponse()
            response.body = response.read()
            return response
        finally:
            connection.close()

    def call(self, method, request=None, headers=None):
        """Returns the HTTP status and the JSON."""
        response = self.request("POST", "/api/" + method, json.dumps(request or {}), headers)
        return response.status, json.loads(response.body)

    def log_in(self, user, password):
        response = self.request("POST", "/api/LogIn", json.dumps({"user": user, "password": password}))
        assert response.status == 200, response.body
        self.headers["Cookie"] = response.headers["Set-Cookie"].split(";")[0]
        self.headers["Conclave-Proof"] = json.loads(response.body)["proof"]
        return response


class BrowserTest(unittest.TestCase):
    """A subclass calls start() in setUpClass(). A test fails if a script of the page has an error."""

    @classmethod
    def start(cls, cluster, *browser_flags, console_options=()):
        cls.cluster = cluster
        cls.addClassCleanup(cluster.close)
        cls.console = Console(cluster, *console_options)
        cls.addClassCleanup(cls.console.close)
        cls.page = Browser(*browser_flags)
        cls.addClassCleanup(cls.page.close)

    def tearDown(self):
        errors = self.page.errors()
        self.page.open("about:blank")
        self.assertEqual(errors, [])

    def visit(self, path):
        self.page.open(self.console.url + path)

    def produce(self, topic, records, *options):
        """Sends records that are dictionaries for `conclave produce --format json`."""
        self.cluster.must("produce", topic, "--format", "json", *options, stdin="".join(json.dumps(record) + "\n" for record in records))

    def in_background(self, *arguments):
        """Runs a conclave command until the end of the test."""
        process = subprocess.Popen([CONCLAVE, "--bootstrap", self.cluster.bootstrap, *arguments], text=True,
                                   stdin=subprocess.PIPE, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self.addCleanup(process.communicate, timeout=60)
        self.addCleanup(process.kill)
        return process

    def run_shown_command(self):
        """Runs the command that the page shows in a shell, and returns its output."""
        environment = {**os.environ, "CONCLAVE_BOOTSTRAP": self.cluster.bootstrap,
                       "PATH": os.path.dirname(CONCLAVE) + os.pathsep + os.environ["PATH"]}
        result = subprocess.run(["bash", "-c", self.page.command()], env=environment, stdin=subprocess.DEVNULL,
                                capture_output=True, text=True, timeout=120)
        self.assertEqual(result.returncode, 0, f"{self.page.command()}: {result.stderr}")
        return result.stdout
