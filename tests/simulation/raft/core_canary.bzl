"""Tests that the Raft simulation detects deliberate bugs in the core."""

load("//third_party/bazel:conclave.bzl", "conclave_cc_test")

def core_canary(name, source, correct, faulty, caught_by):
    """Runs the simulation with a faulty copy of one source file of the core.

    The copy is linked before the libraries. It defines the same symbols as the correct object, so
    the linker does not take that one from its archive.

    Args:
      name: the name of the bug.
      source: the source file. Its package must export it.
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
    conclave_cc_test(
        name = name + "_canary_test",
        srcs = [name + ".cc"],
        args = ["'" + caught_by + "'"],
        # The copy includes headers that the core may include, but not this test.
        features = ["-layering_check"],
        deps = [":core_canary_main"],
    )
