"""Runs the examples of the documentation."""

import glob
import os
import re
import shutil
import signal
import subprocess
import tarfile
import unittest

import test_main
from conclave_cluster import Cluster, current_grpc_prefix, run, runfile
from waiting import wait_until


PROJECT = "client/examples/project"


def must_run(*arguments, **options):
    """Runs a program that must succeed, and returns what it prints."""
    result = run(*arguments, **options)
    if result.returncode != 0:
        raise AssertionError(f"{arguments} exited {result.returncode}:\n"
                             f"{result.stdout}{result.stderr}")
    return result.stdout


def flags_of_current_grpc():
    """Returns the flags with which a user finds the libraries of `tools/test --current-libraries`.
    The list is empty if the programs use Debian's libraries."""
    prefix = current_grpc_prefix()
    if not prefix:
        return []
    flags = must_run("pkg-config", "--cflags", "--libs", "protobuf",
                     env={**os.environ, "PKG_CONFIG_PATH": f"{prefix}/lib/pkgconfig"})
    return [*flags.split(), f"-Wl,--disable-new-dtags,-rpath,{prefix}/lib"]


class ExamplesTest(unittest.TestCase):

    @classmethod
    def setUpClass(cls):
        # These tests keep one shard, to cover a broker without a router.
        cls.cluster = Cluster(controllers=1, brokers=1, shards=1)
        cls.broker = cls.cluster.node("broker-1")["endpoint"]

    @classmethod
    def tearDownClass(cls):
        cls.cluster.close()

    def test_the_client_library(self):
        for stored in (0, 1):
            result = run(runfile("client/examples/hello"), self.broker)
            self.assertEqual(result.returncode, 0, result.stderr)
            self.assertIn(f"stored at offset {stored}\n", result.stdout)
            self.assertIn("0: hello, log\n", result.stdout)

    def test_programs_with_the_installed_client_library(self):
        prefix = os.path.join(os.environ["TEST_TMPDIR"], "prefix")
        build = os.path.join(os.environ["TEST_TMPDIR"], "build")
        with tarfile.open(runfile("client/package/conclave-client.tar")) as tar:
            tar.extractall(prefix)
        flags = " ".join(flags_of_current_grpc())
        must_run("cmake", "-S", runfile(PROJECT), "-B", build, f"-DCMAKE_PREFIX_PATH={prefix}",
                 f"-DCMAKE_CXX_FLAGS={flags}", f"-DCMAKE_CXX_STANDARD_LIBRARIES={flags}")
        must_run("cmake", "--build", build, timeout=280)
        self.check_blocking_clients(f"{build}/greet")
        self.check_worker(f"{build}/worker")
        self.check_upper(f"{build}/upper")
        self.check_jobs(f"{build}/jobs")
        self.check_grpc_is_unchanged(f"{build}/greet")
        self.check_pkg_config(prefix)
        self.check_cmake_version(prefix)

    def check_blocking_clients(self, greet):
        self.cluster.must("topic", "create", "greetings", "--replicas", 1)
        # The second run does not read the first record again, because its offset is committed.
        for offset in (0, 1):
            self.assertEqual(must_run(greet, self.broker, "greetings"),
                             f"stored at offset {offset}\n{offset}: hello, log\n")
        result = run(greet, self.broker, "missing")
        self.assertEqual(result.returncode, 1)
        self.assertIn("UNKNOWN_TOPIC_OR_PARTITION", result.stderr)

    def check_worker(self, worker):
        """Needs the two records of check_blocking_clients()."""
        with subprocess.Popen([worker, self.broker, "greetings"], stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE, text=True) as process:
            lines = [process.stdout.readline() for _ in range(2)]
            process.send_signal(signal.SIGTERM)
            _, log = process.communicate(timeout=60)
        self.assertEqual(lines, ["0: hello, log\n", "1: hello, log\n"])
        self.assertEqual(process.returncode, 0, log)
        # The library writes its messages only to the program's log.
        self.assertIn("library INFO: ", log)
        for line in log.splitlines():
            self.assertTrue(line.startswith("library "), line)
        group = self.cluster.json("group", "describe", "workers")["groups"][0]
        self.assertEqual([offset["committed"] for offset in group["offsets"]], [2])

    def check_upper(self, upper):
        """Needs the two records of check_blocking_clients()."""
        self.cluster.must("topic", "create", "shouts", "--replicas", 1)
        with subprocess.Popen([upper, self.broker, "greetings", "shouts", "upper-1"]) as process:
            try:
                copied = self.cluster.must("consume", "shouts", "--from-beginning", "--count", 2)
            finally:
                process.send_signal(signal.SIGTERM)
        self.assertEqual(process.returncode, 0)
        self.assertEqual(copied, "HELLO, LOG\n" * 2)
        self.assertEqual(self.cluster.json("group", "describe", "upper")["groups"][0]["lag"], 0)

    def check_jobs(self, jobs):
        """Needs the two records of check_blocking_clients()."""
        with subprocess.Popen([jobs, self.broker, "greetings"], stdout=subprocess.PIPE, text=True) as process:
            try:
                self.assertEqual([process.stdout.readline() for _ in range(2)], ["hello, log\n"] * 2)
                wait_until(lambda: self.cluster.json("offsets", "get", "printers")["queue"]["accepted"] == 2,
                           "both jobs are accepted")
            finally:
                process.kill()

    def check_grpc_is_unchanged(self, program):
        """Checks that the library replaces no function of gRPC in the program of a user."""
        symbols = must_run("nm", "--dynamic", "--defined-only", "--demangle", program)
        self.assertNotIn("grpc_core::chttp2::StreamFlowControl::", symbols)
        self.assertNotIn("grpc_core::BdpEstimator::", symbols)

    def test_only_the_servers_replace_a_function_of_grpc(self):
        """See docs/decisions/0017. With a current gRPC, no program replaces one."""
        for program in ("broker/conclave-broker", "controller/conclave-controller"):
            symbols = must_run("nm", "--dynamic", "--defined-only", "--demangle", runfile(program))
            if flags_of_current_grpc():
                self.assertEqual(re.findall(r" T (?:grpc|gpr_|google::protobuf|absl).*", symbols), [])
            else:
                self.assertIn("grpc_core::chttp2::StreamFlowControl::UpdateAction(", symbols)
        self.check_grpc_is_unchanged(runfile("tools/conclave"))

    def check_pkg_config(self, prefix):
        flags = must_run("pkg-config", "--cflags", "--libs", "conclave",
                         env={**os.environ, "PKG_CONFIG_PATH": f"{prefix}/lib/pkgconfig"}).split()
        source = os.path.join(os.environ["TEST_TMPDIR"], "uuid.cc")
        with open(source, "w", encoding="utf-8") as file:
            file.write("#include <conclave/common/base/types/uuid.h>\n"
                       "int main() { return conclave::Uuid<int>().ToString().empty() ? 1 : 0; }\n")
        program = source[:-len(".cc")]
        must_run("g++", "-std=c++23", source, "-o", program, *flags, *flags_of_current_grpc())
        must_run(program)
        # The whole program, with its main(), comes from a shared library.
        must_run("g++", "-std=c++23", "-shared", "-fPIC", runfile(f"{PROJECT}/greet.cc"), "-o", program + ".so",
                 *flags, *flags_of_current_grpc(), timeout=280)
        must_run("g++", program + ".so", "-o", program, *flags_of_current_grpc())
        self.assertIn("stored at offset 2", must_run(program, self.broker, "greetings"))

    def check_cmake_version(self, prefix):
        version = re.search(r"[\d.]+", must_run(runfile("tools/conclave"), "--version"))[0]
        for wanted, exit_code in ((version, 0), ("99", 1)):
            project = os.path.join(os.environ["TEST_TMPDIR"], wanted)
            os.mkdir(project)
            with open(f"{project}/CMakeLists.txt", "w", encoding="utf-8") as file:
                file.write("cmake_minimum_required(VERSION 3.25...4.4)\n"
                           f"project(p NONE)\nfind_package(Conclave {wanted} REQUIRED)\n")
            result = run("cmake", "-S", project, "-B", project, f"-DCMAKE_PREFIX_PATH={prefix}")
            self.assertEqual(result.returncode, exit_code, result.stderr)

    def test_the_public_api_needs_no_other_file(self):
        directory = os.path.join(os.environ["TEST_TMPDIR"], "api")
        shutil.copytree(runfile("proto/conclave/v1"), f"{directory}/conclave/v1")
        files = glob.glob(f"{directory}/conclave/v1/*.proto")
        must_run("protoc", f"-I{directory}", *(f"--{it}_out={directory}" for it in ("java", "csharp", "python")), *files)
        for path in files:
            with open(path, encoding="utf-8") as file:
                text = file.read()
            self.assertRegex(text, "(?s)option csharp_namespace.*option go_package.*option java_package", path)
            self.assertNotRegex(text, "callers: (BROKERS|CONTROLLERS|NODES)", path)

    def test_the_documentation_shows_the_code_that_is_tested(self):
        for name, path in (("transactions", f"{PROJECT}/upper.cc"), ("queues", f"{PROJECT}/jobs.cc"),
                           ("queues", "docs/examples/worker.py"), ("client", f"{PROJECT}/greet.cc")):
            with open(runfile(f"docs/{name}.md"), encoding="utf-8") as page, \
                    open(runfile(path), encoding="utf-8") as source:
                self.assertIn(source.read(), page.read())


if __name__ == "__main__":
    test_main.main(__name__)
