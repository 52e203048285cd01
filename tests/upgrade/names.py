"""Collects the names that docs/stability.md promises. Each name is a line that begins with its kind:

    command conclave topic create
    option conclave topic create --partitions
    json topic list: .topics[].name
    metric conclave_brokers gauge
    label conclave_brokers state
    setting topics retention.ms
    alert ConclavePartitionsOffline

tour.py collects those that need a running cluster."""

import functools
import re
from pathlib import Path

from cluster_base import output_of, run


def in_files(root):
    """Returns metrics, settings and alerts. tests/conventions compares the two pages with the code."""
    def find(pattern, path):
        return re.findall(pattern, Path(root, path).read_text(encoding="utf-8"), re.MULTILINE)

    names = {f"metric {name} {kind}" for name, kind in find(r"^\| `(\w+)` \| (\w+) \|", "docs/metrics.md")}
    names |= {f"alert {name}" for name in find(r"- alert: (\w+)", "monitoring/alerts.yml")}
    for owner, text in find(r"^## (Controllers|Brokers|Topics|Groups)\b((?:(?!## ).*\n)*)", "docs/configuration.md"):
        names |= {f"setting {owner.lower()} {key}" for key in re.findall(r"(?m)^\| `([^`]+)`", text)}
    return names


def json_keys(value, path=""):
    """Yields the paths of all keys, in the notation of jq."""
    if isinstance(value, list):
        for item in value:
            yield from json_keys(item, path + "[]")
    elif isinstance(value, dict):
        # Other keys are data, such as the names of settings or the ids of brokers.
        for key in filter(str.isidentifier, value):
            yield f"{path}.{key}"
            yield from json_keys(value[key], f"{path}.{key}")


def labels(page):
    """Returns the labels in a page of metrics."""
    return {f"label {metric} {label}" for metric, text in re.findall(r"(?m)^(\w+)\{(.*)\}", page)
            for label in re.findall(r'(\w+)="[^"]*"', text)}


def in_help(programs, words):
    """Returns a command, its options, and all commands and options below it."""
    text = _help(programs[words[0]], *words[1:])
    names = {" ".join(["command", *words])} | {" ".join(["option", *words, it]) for it in _options(text)}
    for section in re.findall(r"(?m)^(?:Commands|Subcommands).*:\n((?: .*\n)+)", text):
        for word in re.findall(r"(?m)^  ([\w-]+)", section):
            names |= in_help(programs, [*words, word])
    return names


def is_accepted(programs, name):
    """Returns true if a command or an option exists, also as an old spelling that the help hides."""
    kind, program, *words = name.split()
    path = programs[program]
    if kind == "command":
        return not words or f"Usage: {program} {' '.join(words)} " in _help(path, *words) or _parses(path, *words)
    *command, option = words
    if option in _options(_help(path, *command)):
        return True
    # The parser passes over short and global options, so only the help shows where they work.
    return option.startswith("--") and option not in _options(_help(path)) and _parses(path, *command, option + "=1")


def _parses(*words):
    # The error names the first unknown word, and the command does not run.
    return "has no option --end-of-probe" in run(*words, "--end-of-probe").stderr


@functools.cache
def _help(*words):
    return output_of(*words, "--help")


def _options(text):
    lists = re.findall(r"(?m)^(?:  |Global options: )(-[\w-]+(?:,\s?-[\w-]+)*)", text)
    return set(re.findall(r"[\w-]+", " ".join(lists))) - {"-h", "--help"}
