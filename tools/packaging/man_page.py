"""Prints the man page of a program, made from the --help of the program and of all its commands.

Usage: man_page.py PROGRAM SECTION VERSION [EMULATOR...]
"""

import os
import re
import subprocess
import sys
import time

PAGES = {"conclave": 1, "conclave-broker": 1, "conclave-controller": 1, "conclave-install-node": 8}
# The headings of a help text that begin like this list terms with their descriptions.
LISTS = ("options", "arguments:", "positionals:", "positional arguments:", "commands")
# A description begins in this column at the latest, also after a single space.
DESCRIPTION_COLUMN = 30
# The command that runs a program for another processor.
EMULATOR = sys.argv[4:]


def escape(text):
    return "\\&" + text.replace("\\", "\\e").replace("-", "\\-").replace("'", "\\(aq")


def read_help(program, command):
    text = subprocess.run([*EMULATOR, program, *command, "--help"], stdout=subprocess.PIPE, text=True, check=True,
                          env={**os.environ, "COLUMNS": "1000"}).stdout
    return text.replace(program, os.path.basename(program)).splitlines()


def split_item(line, next_line):
    """Returns the term and the description in a line of a list. One of them may be empty."""
    if line.startswith("   "):
        return "", line.strip()
    term, _, description = line.strip().partition("  ")
    if description or next_line.startswith("   ") or line[DESCRIPTION_COLUMN - 1:DESCRIPTION_COLUMN] != " ":
        return term, description.strip()
    return line[:DESCRIPTION_COLUMN].strip(), line[DESCRIPTION_COLUMN:]


def convert(lines):
    """Returns a help text as lines of roff, and the names of the subcommands that it lists."""
    roff, subcommands, heading = [], [], ""
    for line, next_line in zip(lines, lines[1:] + [""]):
        if not line.startswith(" "):
            continues_sentence = heading and not heading.endswith((".", ":")) and not line.startswith("Usage:")
            heading = line.lower()
            if line:
                roff += [escape(line)] if continues_sentence else [".PP", escape(line)]
        elif heading.startswith(LISTS):
            term, description = split_item(line, next_line)
            if term:
                roff += [".TP", f"\\fB{escape(term)}\\fR"]
            if term and heading.startswith("commands"):
                subcommands.append(re.split("[ ,]", term)[0])
            if description:
                roff.append(escape(description))
        else:
            roff += [".IP", escape(line.strip())]
    return roff, subcommands


def describe_commands(program, parent, names):
    for name in names:
        command = [*parent, name]
        roff, subcommands = convert(read_help(program, command))
        yield f'.SS "{escape(" ".join([os.path.basename(program), *command]))}"'
        yield from roff
        yield from describe_commands(program, command, subcommands)


def main(program, section, version):
    name = os.path.basename(program)
    lines = read_help(program, [])
    summary = next(line for line in lines if line.startswith(f"{name}: "))
    lines.remove(summary)
    roff, subcommands = convert(lines)
    date = time.strftime("%Y-%m-%d", time.gmtime(int(os.environ["SOURCE_DATE_EPOCH"])))
    page = [f'.TH {name.upper()} {section} {date} "Conclave {version}"', ".nh", ".ad l",
            ".SH NAME", f"{name} \\- {summary.partition(': ')[2].rstrip('.')}", ".SH DESCRIPTION", *roff]
    if subcommands:
        page += [".SH COMMANDS", *describe_commands(program, [], subcommands)]
    page += [".SH SEE ALSO", ", ".join(f"\\fB{escape(other)}\\fR({number})"
                                       for other, number in PAGES.items() if other != name)]
    print("\n".join(page))


if __name__ == "__main__":
    main(*sys.argv[1:4])
