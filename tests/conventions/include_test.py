"""Compares all includes of the state machines without I/O with a list of allowed headers. Bazel's
visibility and clang's layering check cannot do this for system headers."""

import os
import re
import sys
import unittest

sys.path.insert(0, os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"],
                                "tests/integration"))
import test_main  # noqa: E402

ROOT = os.path.join(os.environ["TEST_SRCDIR"], os.environ["TEST_WORKSPACE"])

# The standard library without threads, clocks, files and random numbers, and without containers
# whose order differs between runs.
STANDARD = {
    "algorithm", "any", "array", "bit", "bitset", "charconv", "cmath", "compare", "concepts", "cstddef",
    "cstdint", "cstring", "deque", "functional", "initializer_list", "iterator", "limits", "list",
    "map", "memory", "new", "numeric", "optional", "ostream", "queue", "set", "span", "sstream",
    "string", "string_view", "tuple", "type_traits", "utility", "variant", "vector",
}

LIBRARIES = [
    r"absl/(algorithm|base|container|functional|memory|meta|numeric|status|strings|types)/.*\.h",
    # For CHECK. Only drivers write log messages.
    r"glog/logging\.h",
]

COMMON = [
    r"common/(base/(types|random|error|buffer|bytes)|data/(metadata|config|record|feature|throttle))/[a-z0-9_]+\.h",
]

# Messages, but no services.
MESSAGES = [r"conclave/(v1|internal)/(?!\w+_service)\w+\.pb\.h"]

CORES = {
    "raft/core": [r"raft/core/.*\.h"],
    "controller/core": [r"controller/core/.*\.h"],
    "controller/core/base": [r"controller/core/base/.*\.h"],
    "controller/core/recovery": [r"controller/core/(recovery|base)/.*\.h"],
    "controller/core/placement": [r"controller/core/(placement|base)/.*\.h"],
    "controller/core/leadership": [r"controller/core/(leadership|placement|recovery|base)/.*\.h"],
    "controller/core/topics": [r"controller/core/(topics|leadership|placement|recovery|base)/.*\.h"],
    "controller/core/brokers": [r"controller/core/(brokers|leadership|placement|base)/.*\.h"],
    "controller/core/health": [r"controller/core/(health|base)/.*\.h"],
    "controller/balance": [r"controller/(balance|core)/.*\.h"],
    "broker/replication": [r"broker/replication/.*\.h"],
    "broker/coordinator": [r"broker/coordinator/.*\.h"],
    "broker/group": [r"broker/(coordinator|group)/.*\.h", r"common/data/redrive/.*\.h", r"re2/re2\.h"],
    "broker/group/classic": [r"broker/group/.*\.h", r"common/data/kafka/.*\.h"],
    "broker/group/share": [r"broker/(group|share)/.*\.h"],
    "broker/share": [r"broker/share/.*\.h", r"broker/coordinator/types\.h"],
    "broker/transaction": [r"broker/(coordinator|transaction)/.*\.h"],
    # Several state machines use the metadata image, so the same rules apply to it.
    "common/data/metadata": [r"common/.*\.h"],
    "common/data/throttle": [],
}

TEST_FILE = re.compile(r"(_test|_harness|testing|test_cluster|test_\w+)\.(cc|h)$")


def includes(path):
    with open(path, encoding="utf-8") as file:
        for number, line in enumerate(file, 1):
            found = re.match(r'\s*#\s*include\s*[<"]([^>"]+)[>"]', line)
            if found:
                yield number, found.group(1)


def sources(core):
    folder = os.path.join(ROOT, core)
    for name in sorted(os.listdir(folder)) if os.path.isdir(folder) else []:
        if name.endswith((".h", ".cc")) and not TEST_FILE.search(name):
            yield os.path.join(folder, name)


class IncludeTest(unittest.TestCase):

    def test_cores_include_only_allowed_headers(self):
        checked = 0
        wrong = []
        for core, own in CORES.items():
            allowed = [re.compile(p + "$") for p in LIBRARIES + COMMON + MESSAGES + own]
            for path in sources(core):
                checked += 1
                for number, header in includes(path):
                    if header in STANDARD or any(p.match(header) for p in allowed):
                        continue
                    wrong.append(f"{os.path.relpath(path, ROOT)}:{number}: {header}")
        self.assertEqual(wrong, [])
        self.assertGreater(checked, 60)

    def test_every_subfolder_of_the_controller_core_has_a_rule(self):
        for folder, _, _ in os.walk(os.path.join(ROOT, "controller/core")):
            self.assertIn(os.path.relpath(folder, ROOT), CORES)

    def test_the_list_refuses_threads_clocks_and_files(self):
        allowed = [re.compile(p + "$") for p in LIBRARIES + COMMON + MESSAGES]
        for header in ("thread", "mutex", "chrono", "fstream", "iostream", "random", "atomic",
                       "grpcpp/grpcpp.h", "rocksdb/db.h", "unistd.h", "absl/time/time.h",
                       "absl/synchronization/mutex.h", "conclave/internal/raft_service.pb.h",
                       "common/base/executor/executor.h", "common/network/transport/transport.h"):
            self.assertFalse(
                header in STANDARD or any(p.match(header) for p in allowed), header)


if __name__ == "__main__":
    test_main.main(__name__)
