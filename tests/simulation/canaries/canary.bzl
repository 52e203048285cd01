"""Tests that the cluster simulation detects deliberate bugs."""

load("//third_party/bazel:conclave.bzl", "conclave_cc_library", "conclave_cc_test")

def _faulty_library(name, source, main):
    """A library with a copy of `source` that has the bug in <name>.edit.

    The copy is linked before the libraries of `main`. It defines the same symbols as the correct
    object, so the linker does not take that one from its archive.
    """
    native.genrule(
        name = name + "_source",
        srcs = [
            source,
            name + ".edit",
        ],
        outs = [name + ".cc"],
        cmd = "/usr/bin/python3 $(location mutate.py) $(location %s) $(location %s.edit) $@" %
              (source, name),
        tools = ["mutate.py"],
    )
    conclave_cc_library(
        name = name,
        srcs = [name + ".cc"],
        kind = "cold",
        # A bug may leave code unused.
        copts = ["-Wno-error"],
        # //common/network/rpc selects the largest precompiled header.
        deps = main + ["//common/network/rpc"],
        alwayslink = True,
    )

def canary(name, source, caught_by, first_seed = 1, needs = [], size = "medium"):
    """Tests that the simulation detects the bug in <name>.edit.

    Args:
      name: the name of the edit.
      source: the changed source file. It must be one of the `separate_srcs` of its library.
      caught_by: a part of the expected invariant's message.
      first_seed: the seed to try first; the next ones follow. Set it to the seed that the test prints,
        if the search takes long. A change of the simulation or of a protocol may make it outdated.
      needs: the features of a seed that help to detect the bug; Swarm::Features() lists them. The
        search skips the seeds without them. A run has a bucket or a queue only if it is among them.
      size: the size of the test. A bug that only few seeds detect needs "large".
    """
    _faulty_library(name, source, [":canary_main"])
    conclave_cc_test(
        name = name + "_canary_test",
        size = size,
        args = [
            name,
            "'" + caught_by + "'",
            str(first_seed),
        ] + needs,
        tags = ["canary"],
        deps = [name],
    )

def log_canary(name, source, cases = "crash_cases"):
    """Tests that a test of the log detects the bug in <name>.edit.

    The whole cluster tolerates many bugs of one log, because the replicas compare their logs.

    Args:
      name: the name of the edit.
      source: the changed source file. It must be one of the `separate_srcs` of its library.
      cases: the library in //broker/log that contains the test cases.
    """
    _faulty_library(name, source, [":log_canary_main", "//broker/log:" + cases, "//broker/journal"])
    conclave_cc_test(
        name = name + "_canary_test",
        tags = ["canary"],
        deps = [name],
    )

def tier_canary(name, source):
    """Tests that the simulation of the tier detects the bug in <name>.edit.

    Args:
      name: the name of the edit.
      source: the changed source file. It must be one of the `separate_srcs` of its library.
    """
    _faulty_library(name, source, [":log_canary_main", "//tests/simulation/bucket:cases"])
    conclave_cc_test(
        name = name + "_canary_test",
        tags = ["canary"],
        deps = [name],
    )

def read_canary(name, source, scenario):
    """Tests that a scenario of the cluster simulation detects the bug in <name>.edit.

    Use this for a bug that needs a sequence of faults which random seeds hardly ever produce.

    Args:
      name: the name of the edit.
      source: the changed source file. It must be one of the `separate_srcs` of its library.
      scenario: the name of a test in read_scenario_test.cc.
    """
    _faulty_library(name, source, [":log_canary_main", "//tests/simulation/cluster:read_scenarios"])
    conclave_cc_test(
        name = name + "_canary_test",
        args = ["--gtest_filter=*." + scenario + "/*"],
        tags = ["canary"],
        deps = [name],
    )

def link_canary(name, source, caught_by, first_seed = 1):
    """Like canary(), for the simulation of two linked clusters."""
    canary(name, source, caught_by, first_seed, needs = ["link"])

def share_canary(name, source, caught_by):
    """Like canary(), for the simulation of one share partition."""
    _faulty_library(name, source, [":share_canary_main"])
    conclave_cc_test(
        name = name + "_canary_test",
        args = ["'" + caught_by + "'"],
        tags = ["canary"],
        deps = [name],
    )
