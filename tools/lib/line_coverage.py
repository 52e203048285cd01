"""Prints the line coverage of each top folder, without tests and generated code.

usage: llvm-cov export --format=lcov ... | line_coverage.py OUTPUT

The input may describe several programs. OUTPUT gets their sum in the format of LCOV.
"""

import collections
import functools
import re
import sys
from pathlib import Path

from compile_commands import FILE_MARK

_LEFT_OUT = re.compile(r"^(/|bazel-out/|tests/)|_test\.cc$|testing")


@functools.cache
def origins(group):
    """Returns the original file and line for each line of a group of the unity build."""
    places = []
    for text in Path(group).read_text(encoding="utf-8").split("\n"):
        mark = FILE_MARK.match(text)
        places.append((mark[1], 0) if mark else (places[-1][0], places[-1][1] + 1))
    return places


def count(report):
    """Returns for each source file how often each of its lines has run."""
    files = collections.defaultdict(collections.Counter)
    for text in report:
        if text.startswith("SF:"):
            path = text[3:].strip().removeprefix("/proc/self/cwd/")
        elif text.startswith("DA:"):
            number, runs = map(int, text[3:].split(","))
            file, line = origins(path)[number - 1] if ".unity_" in path else (path, number)
            files[file][line] += runs
    return {file: lines for file, lines in sorted(files.items()) if not _LEFT_OUT.search(file)}


def main(output):
    folders = collections.defaultdict(list)
    with open(output, "w", encoding="utf-8") as lcov:
        for file, lines in count(sys.stdin).items():
            print(f"SF:{file}", *(f"DA:{line},{runs}" for line, runs in lines.items()), "end_of_record", sep="\n", file=lcov)
            folders[file.split("/")[0]] += map(bool, lines.values())
    for folder, lines in folders.items():
        print(f"{folder:12}{sum(lines) / len(lines):7.1%} of {len(lines):,} lines")


if __name__ == "__main__":
    main(sys.argv[1])
