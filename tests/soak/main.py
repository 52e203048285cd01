"""Runs all features together on real processes, under overlapping faults, and checks every record.
It needs root, and uses only its own namespaces and loop devices. See tests/soak/README.md."""

import argparse
import importlib
import os
import random
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parent.parent
sys.path += [str(ROOT / "tests" / folder) for folder in ("compat/harness", "bench/harness", "integration")]

from clients.libraries import LIBRARIES, QUICK_LIBRARIES  # noqa: E402
from journal import Journal, show_line  # noqa: E402
from machines.system import STOP_SIGNALS, CommandFailed, enter_namespaces  # noqa: E402
from processes import ProgramFailed  # noqa: E402
from report import write_report  # noqa: E402
from soak import Soak  # noqa: E402

PROGRAMS = ["tools:conclave", "broker:conclave-broker", "controller:conclave-controller"]
TOOLS = ["tests/soak:conclave_cpp", "tests/soak:libclock_shift.so", "tests/soak:libskip_journal_sync.so",
         "tests/soak:volatile_device"]


def add_modules_option(parser, folder):
    known = sorted(file.stem for file in (HERE / folder).glob("*.py"))

    def load(text):
        for name in set(text.split(",")) - set(known):
            raise argparse.ArgumentTypeError(f"'{name}' does not exist; choose from {', '.join(known)}")
        return {name: importlib.import_module(f"{folder}.{name}") for name in text.split(",")}

    parser.add_argument(f"--{folder}", type=load, default=",".join(known), metavar="NAME,...",
                        help=f"use only some of these {folder}: {', '.join(known)}")


def program_directory(text):
    for name in (target.partition(":")[2] for target in PROGRAMS):
        if not os.access(Path(text) / name, os.X_OK):
            raise argparse.ArgumentTypeError(f"{text} does not contain the program {name}")
    return Path(text).resolve()


def parse_options():
    parser = argparse.ArgumentParser(prog="tools/soak", description=__doc__)
    parser.add_argument("--minutes", type=int, required=True, metavar="N",
                        help="how long faults are injected; the soak ends a few minutes later")
    parser.add_argument("--seed", type=int, default=random.randrange(1, 10**6), metavar="S",
                        help="chooses the faults and the clients, but not their timing (default: random)")
    parser.add_argument("--quick", action="store_true",
                        help="leave out the upgrade, MinIO and the second cluster, and use only the clients "
                        f"{', '.join(QUICK_LIBRARIES)}")
    parser.add_argument("--single", action="store_true",
                        help="break only one node in each round, and check the cluster meanwhile (default: in every second round)")
    parser.add_argument("--plant-bug", action="store_true",
                        help="test the soak itself: the brokers do not sync their journals, so it must fail")
    parser.add_argument("--flush-policy", choices=["fsync", "quorum"], default="fsync",
                        help="the flush policy of all topics, after the upgrade (default: fsync)")
    parser.add_argument("--dir", type=lambda it: Path(it).resolve(),
                        help="a new directory for the report, the logs and the disks (default: a temporary one)")
    parser.add_argument("--keep-going", action="store_true", help="do not stop at the first failure")
    parser.add_argument("--programs", type=program_directory, metavar="DIR",
                        help="test the three programs in DIR instead of this source tree")
    parser.add_argument("--upgrade-from", type=program_directory, metavar="DIR",
                        help="start with the programs in DIR (default: the last release, built from Git; "
                        "no upgrade with --quick or --programs)")
    add_modules_option(parser, "workloads")
    add_modules_option(parser, "faults")
    options = parser.parse_args()
    if options.minutes < 1:
        parser.error("--minutes must be at least 1")
    if options.upgrade_from and "upgrade" not in options.faults:
        parser.error("--upgrade-from needs the fault 'upgrade' in --faults")
    if not options.upgrade_from and (options.quick or options.programs):
        options.faults.pop("upgrade", None)
    if not options.faults:
        parser.error("with --quick or --programs, the fault 'upgrade' needs --upgrade-from")
    if options.single:
        options.faults = {kind: it for kind, it in options.faults.items() if hasattr(it, "SINGLE_WEIGHT") or kind == "upgrade"}
        if not options.faults.keys() - {"upgrade"}:
            parser.error("--single needs a fault that breaks one node, such as 'kill'")
    if options.quick and len(options.workloads) == len(list(HERE.glob("workloads/*.py"))):
        del options.workloads["failover"]
    if options.dir and options.dir.exists():
        parser.error(f"{options.dir} exists already; name a new directory")
    if os.geteuid() != 0:
        parser.error("the soak mounts file systems and creates network namespaces; run it as root")
    return options


def install(options):
    """Copies the programs, so that a later build does not replace them. Returns the drivers' commands."""
    targets = TOOLS + ([] if options.programs else PROGRAMS)
    subprocess.run(["bash", "-c", '. tools/lib/common.sh; install_packages dnsmasq-base e2fsprogs iproute2 iptables '
                    'libfuse3-dev; run_bazel build "$@"', "build", *(f"//{it}" for it in targets)], cwd=ROOT, check=True)
    if "upgrade" in options.faults and not options.upgrade_from:
        options.upgrade_from = Path(subprocess.check_output([ROOT / "tools/lib/build-release"], text=True).strip())
    options.minio = None if options.quick else subprocess.check_output([ROOT / "tools/lib/install-minio"], text=True).strip()
    options.dir = options.dir or Path(tempfile.mkdtemp(prefix="conclave-soak."))
    directory = options.dir / "programs"
    directory.mkdir(parents=True)
    for target in TOOLS + PROGRAMS:
        folder, name = target.split(":")
        shutil.copy((ROOT / "bazel-bin" / folder if target in targets else options.programs) / name, directory)
    return {name: LIBRARIES[name].install(directory) for name in (QUICK_LIBRARIES if options.quick else LIBRARIES)}


def ignore_stop_signals():
    for number in STOP_SIGNALS:
        signal.signal(number, lambda *_: None)


def interrupt(*_):
    ignore_stop_signals()
    raise KeyboardInterrupt()


def run(options, commands):
    """Returns the exit code."""
    for number in STOP_SIGNALS:
        signal.signal(number, interrupt)
    journal = Journal(open(options.dir / "journal.txt", "w", encoding="utf-8"))
    journal.note(f"The soak has the seed {options.seed} and the directory {options.dir}.", show=True)
    soak = Soak(options, commands, journal)
    try:
        soak.run()
    except KeyboardInterrupt:
        journal.fail("interrupted", "A signal has stopped the soak before its end.")
    ignore_stop_signals()
    journal.close()
    command = ["tools/soak", *sys.argv[1:]]
    if not any(it.startswith("--seed") for it in command):
        command += ["--seed", str(options.seed)]
    verdict = write_report(options.dir / "report.html", soak, command)
    if journal.failures:
        lines = (options.dir / "journal.txt").read_text(encoding="utf-8").partition("] FAILED, ")[0].splitlines()
        show_line("\n  ".join(["Before the first failure, the journal has:", *(it[:300] for it in lines[-21:-1])]))
        show_line(f"The soak saves the state of the cluster, and keeps all logs and disks in {options.dir}.\n"
                  "Start with journal.txt and state.txt there; tests/soak/README.md explains all files.\n"
                  f"The command was: {shlex.join(command)}")
        soak.save_evidence()
    else:
        for folder in ("programs", "store", "restored"):
            shutil.rmtree(options.dir / folder, ignore_errors=True)
        for image in options.dir.glob("*/*.image"):
            image.unlink()
    show_line(f"The report is {options.dir / 'report.html'}.\n{verdict}")
    return 1 if journal.failures else 0


def main():
    options = parse_options()
    try:
        commands = install(options)
        enter_namespaces(options.dir)
        # The end of this process ends all nodes and clients, so nobody needs to wait for their threads.
        os._exit(run(options, commands))
    except (CommandFailed, ProgramFailed, subprocess.CalledProcessError, OSError) as failure:
        sys.exit(f"tools/soak: {failure}")
    except KeyboardInterrupt:
        sys.exit("tools/soak: a signal has stopped the preparation")


if __name__ == "__main__":
    main()
