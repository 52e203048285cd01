"""Runs the steps of a test, and the commands that a document shows."""

import re
import socket
import ssl
import subprocess
import sys
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
VERSION = subprocess.check_output(["conclave", "--version"], text=True, timeout=60).split()[1]
IMAGE_FILE = ROOT / f"dist/conclave-{VERSION}-image.tar"


def run(command, stdin="", fails=False, timeout=900):
    """Runs a list of arguments or a bash script, and returns its output. With `fails`, the command
    must fail, and the result is its error output."""
    arguments = ["bash", "-euo", "pipefail", "-c", command] if isinstance(command, str) else command
    result = subprocess.run([str(each) for each in arguments], input=stdin, capture_output=True,
                            text=True, timeout=timeout, check=False)
    assert (result.returncode != 0) == fails, (
        f"exit code {result.returncode} of: {command}\n{result.stdout}{result.stderr}")
    return result.stderr if fails else result.stdout


def succeeds(command):
    return subprocess.run(["bash", "-c", command], capture_output=True, timeout=300, check=False).returncode == 0


def wait_until(condition, what, timeout=400):
    """Waits until the condition is true, and returns its result."""
    deadline = time.monotonic() + timeout
    while not (value := condition()):
        assert time.monotonic() < deadline, f"after {timeout} s this is still not true: {what}"
        time.sleep(1)
    return value


def expect_equal(actual, expected):
    assert actual == expected, f"expected {expected!r}, but got {actual!r}"


def expect_in(part, text):
    assert part in text, f"{part!r} is missing in:\n{text}"


def fetch_https(address, name, ca_file):
    """Returns the status of a GET request for the host `name`, whose certificate must be valid."""
    context = ssl.create_default_context(cafile=ca_file)
    with context.wrap_socket(socket.create_connection(address, timeout=30), server_hostname=name) as connection:
        connection.sendall(f"GET / HTTP/1.1\r\nHost: {name}:{address[1]}\r\n\r\n".encode())
        return int(connection.makefile("rb").readline().split()[1])


def code_blocks(document, heading):
    """Returns the code blocks between a heading of a Markdown file and the next heading."""
    text = (ROOT / document).read_text()
    section = re.search(rf"^##+ {re.escape(heading)}\n(.*?)(?=^##+ |\Z)", text, re.M | re.S)
    assert section, f"{document} has no section '{heading}'"
    blocks = re.findall(r"^( *)```\w*\n(.*?)^ *```", section[1], re.M | re.S)
    return [re.sub(rf"^{indent}", "", block, flags=re.M) for indent, block in blocks]


def run_steps(steps, diagnosis):
    """Runs functions that build on each other. After a failure, runs the script `diagnosis`."""
    for step in steps:
        start = time.monotonic()
        try:
            step()
        except BaseException:
            subprocess.run(["bash", "-c", diagnosis], timeout=300, check=False)
            print(f"FAILED  {step.__name__}", file=sys.stderr)
            raise
        print(f"ok      {step.__name__} ({time.monotonic() - start:.0f} s)", flush=True)
