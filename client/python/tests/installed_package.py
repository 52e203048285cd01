"""Installs the package as users do, and makes it importable. Import this module before `conclave`.
"""

import os
import shutil
import subprocess
import sys
import tempfile

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])
for _folder in ("tests/integration", "tests/formats"):
    sys.path.insert(0, os.path.join(ROOT, _folder))


def _install():
    """Returns the directory with the installed package."""
    work = tempfile.mkdtemp(prefix="package.", dir=os.environ.get("TEST_TMPDIR"))
    # pip writes into the source directory, which belongs to the user.
    for folder in ("client/python", "proto"):
        shutil.copytree(os.path.join(ROOT, folder), os.path.join(work, folder))
    target = os.path.join(work, "installed")
    result = subprocess.run(
        [sys.executable, "-m", "pip", "install", "--quiet", "--no-build-isolation", "--no-deps",
         "--no-index", "--no-cache-dir", "--disable-pip-version-check", "--target", target,
         os.path.join(work, "client/python")],
        stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False,
        env={**os.environ, "HOME": work})
    if result.returncode != 0:
        sys.exit(f"pip could not install the package:\n{result.stdout}")
    return target


PACKAGE = _install()
sys.path.insert(0, PACKAGE)
