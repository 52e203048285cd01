"""Prints a compilation database for editors and clang-tidy. Run it in the root of the repository.

usage: compile_commands.py [--groups] <ACTIONS

ACTIONS are compilations, as `bazel aquery --output=jsonproto` prints them. With --groups, a group of
the unity build has only one entry, which includes its other files.
"""

import json
import re
import sys
from pathlib import Path

# _unity() in conclave.bzl writes this line before each file of a group.
FILE_MARK = re.compile(r'(?m)^#line 1 "(.*)"$')


def split(action, directory):
    """Returns the command of a compilation without its input and outputs, and its source files."""
    words = list(action["arguments"])
    source = words[words.index("-c") + 1]
    for option in ("-c", "-o", "-MF"):
        del words[words.index(option):words.index(option) + 2]
    words.remove("-MD")
    return words, FILE_MARK.findall((directory / source).read_text(encoding="utf-8")) or [source]


def portable(words, file):
    """Removes the module maps and the precompiled header, which only this build's compiler can read."""
    words = ["/usr/bin/clang-19", *(word for word in words[1:] if not word.startswith("-fmodule"))]
    if "-include-pch" in words:
        at = words.index("-include-pch")
        header = Path(words[at + 1]).with_suffix(".h")
        # Only tests may rely on the includes of that header.
        words[at:at + 2] = ["-include", str(header), f"-isystem{header.parents[2]}/proto"] if "test" in file else []
    return words


def entries(actions, directory, in_groups):
    for action in actions:
        words, files = split(action, directory)
        for *others, file in [files] if in_groups else zip(files):
            if not file.startswith("bazel-out/"):
                yield {"directory": str(directory), "file": file,
                       "arguments": [*portable(words, file), *(f"--include={it}" for it in others), "-c", file]}


if __name__ == "__main__":
    json.dump(list(entries(json.load(sys.stdin)["actions"], Path.cwd(), "--groups" in sys.argv)), sys.stdout)
