"""Tests that the Raft simulation detects deliberate bugs in the core."""

load("//third_party/bazel:conclave.bzl", "conclave_cc_library", "conclave_cc_test")

def core_canary(name, source, correct, faulty, caught_by):
    """Runs the simulation with a faulty copy of one source file of the core.

    The copy is linked before the libraries. It defines the same symbols as the correct object, so
    the linker does not take that one from its archive.

    Args:
      name: the name of the bug.
      source: the source file. It must be one of the `separate_srcs` of //raft/core.
      correct: a pattern for sed. The build fails unless exactly one line contains it.
      faulty: the replacement for the pattern.
      caught_by: the name of the invariant that must detect the bug.
    """
    native.genrule(
        name = name + "_source",
        srcs = [source],
        outs = [name + ".cc"],
        cmd = """
            if [ "$$(grep -c '{0}' $<)" != 1 ]; then
              echo '$< must contain this text exactly once: {0}' >&2
              exit 1
            fi
            sed 's/{0}/{1}/' $< > $@
        """.format(correct, faulty),
    )
    conclave_cc_library(
        name = name,
        srcs = [name + ".cc"],
        kind = "cold",
        deps = [":core_canary_main"],
        alwayslink = True,
    )
    conclave_cc_test(
        name = name + "_canary_test",
        args = ["'" + caught_by + "'"],
        tags = ["canary"],
        deps = [name],
    )
