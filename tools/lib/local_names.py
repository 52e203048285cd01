"""Checks that no two source files of a package define the same name in their unnamed namespaces.

usage: local_names.py FILE...

The build joins the source files of a package (docs/building.md). The compiler refuses most repeated
names, but only if both files are in the same group, and it accepts two functions as overloads. A
call may then reach the function of the other file. The files must be formatted by clang-format.
"""

import collections
import pathlib
import re
import sys

UNNAMED_NAMESPACE = re.compile(r"^namespace \{\n(.*?)^\}  // namespace$", re.MULTILINE | re.DOTALL)
NAMESPACE = re.compile(r"^namespace ([\w:]+) \{", re.MULTILINE)
RAW_STRING = re.compile(r'R"(\w*)\(.*?\)\1"', re.DOTALL)
TEMPLATE_ARGUMENTS = re.compile(r"<[^<>]*>")
TYPE = re.compile(r"(?:class|struct|enum class|enum) (\w+)(?: final)? [:{]")
ALIAS = re.compile(r"using (\w+) =")
FUNCTION_OR_VARIABLE = re.compile(r"(?:[\w:\[\]]+[ *&]+)+(?!operator)(\w+)(?:\(|(?:\[\w*\])* ?[={;])")


def defined_name(line):
    """Returns the name that a line without indentation defines, or None."""
    while TEMPLATE_ARGUMENTS.search(line):
        line = TEMPLATE_ARGUMENTS.sub("", line)
    found = TYPE.match(line) or ALIAS.match(line) or FUNCTION_OR_VARIABLE.match(line)
    return found[1] if found else None


def package_of(path):
    """Returns the nearest folder above a file that has a BUILD.bazel."""
    return next(folder for folder in pathlib.Path(path).parents if (folder / "BUILD.bazel").exists())


def main(paths):
    # For each name, the files that define it, with the first line of the definition.
    definitions = collections.defaultdict(dict)
    for path in paths:
        with open(path, encoding="utf-8") as file:
            text = RAW_STRING.sub('""', file.read())
        namespace = NAMESPACE.search(text)
        if not path.endswith(".cc") or not namespace or "\nint main(" in text:
            continue
        unit = (package_of(path), path.endswith("_test.cc"), namespace[1])
        for line in "".join(UNNAMED_NAMESPACE.findall(text)).splitlines():
            if name := defined_name(line):
                definitions[unit, name][path] = line
    status = 0
    for (_, name), files in definitions.items():
        lines = set(files.values())
        is_same_alias = len(lines) == 1 and ALIAS.match(lines.pop())
        if len(files) > 1 and not is_same_alias:
            print(f"{name} is defined in {' and '.join(files)}. Rename one of them, or move the "
                  "definition to a header.", file=sys.stderr)
            status = 1
    return status


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
