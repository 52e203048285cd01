"""Asks a real Kafka and the system under test the same questions, and compares the answers.

The cache keeps Kafka's answers until the questions change. With --against kafka, this judge shows
whether Kafka gives the same answers twice."""

import contextlib
import fnmatch
import inspect
import json
from pathlib import Path

import install
from questions import (administration, classic_groups, consumer_groups, fetching, group_offsets,
                       interview, producing, replicas, settings, share_groups, transactions)
from session import describe_failure, in_parallel
from table import FAILED, PASSED, SKIPPED, read_list

# For each cluster: its brokers, how many scripts run at once, and the modules with the scripts.
# Kafka verifies the batches of several transactions together, and then mixes up their error codes.
_CLUSTERS = [(1, 4, [administration, settings, producing, fetching, group_offsets, classic_groups,
                     consumer_groups, share_groups]),
             (1, 1, [transactions]),
             (3, 1, [replicas])]
_ACCEPTED = read_list(Path(interview.__file__).with_name("accepted.txt"))
_ABSENT = "(absent)"
_SHOWN_FIELDS = 6


def _interview(script, cluster):
    with contextlib.closing(interview.Interview(cluster)) as it:
        failure = None
        try:
            script(it)
        except Exception as error:
            failure = describe_failure(error)
        return {"answers": it.answers, "messages": it.messages, "failure": failure}


def _ask(session, system, brokers, jobs, scripts):
    """Returns the result of each script by its name."""
    with session.cluster(brokers, system=system) as cluster:
        results = in_parallel(lambda script: _interview(script, cluster), scripts.values(), jobs)
    return dict(zip(scripts, results))


def _answers_of_kafka(session, brokers, jobs, scripts):
    files = {name: install.cache_path("answers", (
        install.KAFKA, name, inspect.getsource(interview),
        inspect.getsource(inspect.getmodule(script)))) for name, script in scripts.items()}
    missing = {name: script for name, script in scripts.items() if not files[name].exists()}
    results = _ask(session, "kafka", brokers, jobs, missing) if missing else {}
    for name, file in files.items():
        if name not in results:
            results[name] = json.loads(file.read_text(encoding="utf-8"))
        elif not results[name]["failure"]:
            file.write_text(json.dumps(results[name]), encoding="utf-8")
    return results


def _reason_to_accept(question, field):
    for entry, reason in _ACCEPTED.items():
        question_pattern, _, field_pattern = entry.partition(" ")
        if (fnmatch.fnmatchcase(question, question_pattern)
                and fnmatch.fnmatchcase(field, field_pattern.strip() or "*")):
            return reason
    return None


def _compare(session, script, kafka, tested):
    for system, result in (("Kafka", kafka), ("the system under test", tested)):
        if result["failure"]:
            session.add(script, FAILED,
                        f"the script ended early with {system}: {result['failure']}")
    for question, expected in kafka["answers"].items():
        name = f"{script}/{question}"
        if not session.admit(name) or tested["failure"] and question not in tested["answers"]:
            continue
        actual = tested["answers"].get(question, {})
        reasons = {field: _reason_to_accept(name, field) for field in {**expected, **actual}
                   if expected.get(field) != actual.get(field)}
        lines = [f"{field}: Kafka {expected.get(field, _ABSENT)}, here {actual.get(field, _ABSENT)}"
                 for field in sorted(reasons, key=lambda it: "error_code" not in it)
                 if not reasons[field]]
        if lines:
            lines[_SHOWN_FIELDS:] = ["and more"] * (len(lines) > _SHOWN_FIELDS)
            lines += [f"{label}: {result['messages'][question][0][:200]}"
                      for label, result in (("Kafka's message", kafka), ("message here", tested))
                      if question in result["messages"]]
            session.add(name, FAILED, "\n".join(lines))
        elif reasons:
            session.add(name, SKIPPED, "differs: " + "; ".join(sorted(set(reasons.values()))))
        else:
            session.add(name, PASSED)


def judge(session):
    for brokers, jobs, modules in _CLUSTERS:
        named = {f"{module.__name__.partition('.')[2]}.{it.__name__}".replace("_", "-"): it
                 for module in modules for it in module.SCRIPTS}
        scripts = {name: it for name, it in named.items() if session.may_admit(name + "/")}
        if scripts:
            kafka = _answers_of_kafka(session, brokers, jobs, scripts)
            for name, result in _ask(session, session.against, brokers, jobs, scripts).items():
                _compare(session, name, kafka[name], result)
