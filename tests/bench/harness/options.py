"""Parses the options of tests/bench/run. A run takes long, so wrong options are refused before it starts."""

import argparse
import json
import os

from comparison.loads import LOADS, VARIANTS, select_rows
from parts import COMPARISON, GROUPS, PARTS
from versions import PROGRAMS

WARM_UP_MINUTES = 10
# The report needs these entries of a file that --json has written.
EARLIER = ("machine", "notes", "figures")


def _names_from(known):
    def parse_names(text):
        for name in text.split(","):
            if name not in known:
                raise argparse.ArgumentTypeError(f"'{name}' is unknown; choose from {', '.join(known)}")
        return text.split(",")
    return parse_names


def _programs_in(directory):
    for name in map(os.path.basename, PROGRAMS):
        if not os.access(os.path.join(directory, name), os.X_OK):
            raise argparse.ArgumentTypeError(f"there is no program {name} in '{directory}'")
    return os.path.abspath(directory)


def _parser(description):
    parser = argparse.ArgumentParser(description=description, allow_abbrev=False)
    add = parser.add_argument
    add("parts", nargs="*", metavar="PART", help=f"measure these parts or groups of parts (default: {COMPARISON})")
    add("--list", action="store_true", help="list the parts, and measure nothing")
    add("--quick", action="store_true", help="measure small amounts, only to see whether everything works")
    add("--rounds", type=int, help="number of rounds (default: as in --list, or 1 with --quick)")
    add("--dir", metavar="DIR", help="directory for all data, on the disk to measure (default: TMPDIR or /var/tmp)")
    add = parser.add_argument_group("programs").add_argument
    add("--programs", type=_programs_in, metavar="DIR",
        help="measure the programs of Conclave in this directory. Bazel builds only those programs of the "
        "benchmark, such as ceilings, that are not there")
    add("--before", type=_programs_in, metavar="DIR", help="also measure the older programs in this directory")
    add("--no-build", action="store_true", help="never run Bazel; use only programs that are already built")
    add = parser.add_argument_group("the comparison").add_argument
    for name, known in (("loads", LOADS), ("variants", VARIANTS)):
        add(f"--{name}", type=_names_from(known), metavar="NAME,...",
            help=f"measure only these {name}: {', '.join(known)}")
    add("--aims", action="store_true", help="measure only the rows that have an aim")
    add("--no-kafka", dest="kafka", action="store_false", help="do not measure Kafka and RabbitMQ")
    add("--warm-up", type=float, metavar="MINUTES", help="begin no further pass of Kafka's warm-up after this time "
        f"(default: {WARM_UP_MINUTES}, or 0 with --quick)")
    add = parser.add_argument_group("results").add_argument
    add("--json", metavar="FILE", help="write all measured values to this file")
    add("--from", dest="earlier", action="append", metavar="FILE",
        help="measure nothing, and report the values that --json has written (repeatable)")
    add("--docs", action="store_true", help="also write docs/benchmarks.md and docs/benchmarks.svg")
    return parser


def parse(description, words=None):
    """Parses the command line. In the result, `parts` has the rounds of each chosen part, `rows` has
    the rows of the comparison, and `earlier` has the runs given with --from as one run."""
    parser = _parser(description)
    options = parser.parse_intermixed_args(words)
    if options.rounds is not None and options.rounds < 1:
        parser.error(f"--rounds: {options.rounds} is too small; the minimum is 1")
    chosen = [part for name in options.parts or [COMPARISON] for part in GROUPS.get(name, [name])]
    for name in chosen:
        if name not in PARTS:
            parser.error(f"there is no part '{name}'; --list shows the parts")
    options.parts = {name: options.rounds or (1 if options.quick else part.rounds)
                     for name, part in PARTS.items() if name in chosen}
    options.rows = select_rows(options.loads, options.variants, options.aims)
    if not options.rows:
        parser.error("no row of the comparison fits --loads, --variants and --aims; --list shows the rows")
    if options.warm_up is None:
        options.warm_up = 0 if options.quick else WARM_UP_MINUTES
    if options.json is not None:
        _check_output(parser, options.json)
    if options.earlier:
        runs = [_earlier(parser, path) for path in options.earlier]
        options.earlier = {key: {name: value for run in runs for name, value in run[key].items()} for key in EARLIER}
    elif options.docs and not (COMPARISON in options.parts and options.kafka):
        parser.error("--docs needs the comparison with Kafka, or --from with the file of such a run")
    _check_directory(parser, options)
    return options


def listing():
    lines = [f"{'PART':22}ROUNDS  WHAT IT MEASURES"]
    lines += [f"{name:22}{part.rounds:<8}{part.text}" for name, part in PARTS.items()]
    lines += ["", f"{'GROUP':22}PARTS", *(f"{name:22}{parts[0]} to {parts[-1]}" for name, parts in GROUPS.items())]
    lines += ["", f"{'VARIANT':22}LOADS OF THE COMPARISON"]
    return "\n".join(lines + [f"{name:22}{', '.join(loads)}" for name, (_, loads) in VARIANTS.items()])


def _check_output(parser, path):
    folder = os.path.dirname(os.path.abspath(path))
    if os.path.isdir(path) or not path:
        parser.error(f"--json: '{path}' is not the name of a file")
    if not os.path.isdir(folder):
        parser.error(f"--json: cannot write '{path}': there is no directory {folder}")
    if not os.access(path if os.path.exists(path) else folder, os.W_OK):
        parser.error(f"--json: cannot write '{path}': permission denied")


def _earlier(parser, path):
    try:
        with open(path, encoding="utf-8") as file:
            run = json.load(file)
    except OSError as failure:
        parser.error(f"--from: cannot read '{path}': {failure.strerror}")
    except ValueError as failure:
        parser.error(f"--from: '{path}' was not written by --json: {failure}")
    wrong = [name for name in EARLIER if not isinstance(run, dict) or not isinstance(run.get(name), dict)]
    if wrong:
        parser.error(f"--from: '{path}' was not written by --json: it lacks {', '.join(wrong)}")
    return run


def _check_directory(parser, options):
    given = options.dir is not None
    path = options.dir if given else os.environ.get("TMPDIR") or "/var/tmp"
    what = "--dir: " if given else "the directory for temporary files (TMPDIR): "
    if not os.path.isdir(path):
        parser.error(f"{what}there is no directory '{path}'; choose one on the disk to measure "
                     "with --dir")
    if not os.access(path, os.W_OK | os.X_OK):
        parser.error(f"{what}cannot write to '{path}': permission denied")
    options.dir = os.path.abspath(path)
