"""Writes the result of a soak as one HTML page, which needs no other file."""

import collections
import html
import json
import shlex
import string
from pathlib import Path

from journal import format_time

_CHART_LIBRARY = Path("/usr/share/nodejs/chart.js/dist/chart.min.js")
_POINTS = 360


def _highest(points, step):
    """Returns the highest value of each series in each step. A point has a time, a series and a value."""
    series = collections.defaultdict(dict)
    for time, name, value in points:
        minute = round(time // step * step / 60, 3)
        series[name][minute] = max(series[name].get(minute, 0), round(value, 1))
    return {name: [{"x": x, "y": y} for x, y in sorted(values.items())] for name, values in sorted(series.items())}


def _chart_data(soak):
    journal, end = soak.journal, soak.journal.now()
    step = max(3, end / _POINTS)
    usages = [(time, node, usage) for (node, _), samples in soak.growth.samples.items() for time, usage in samples]
    return {
        "minutes": end / 60,
        "faults": [{"x": [it.begin / 60, min(it.end, end) / 60], "y": it.kind.replace("_", " "), "text": it.text}
                   for it in journal.faults] + [
                       {"x": [time / 60] * 2, "y": "FAILURE", "text": kind} for time, kind, _ in journal.failures],
        "waits": _highest(((time, name, seconds * 1000) for time, name, seconds in journal.acknowledgements), step),
        **{resource: _highest(((time, node, usage[resource]) for time, node, usage in usages), step)
           for resource in ("memory", "files", "threads")}}


def _rows(rows):
    return "\n".join("<tr>" + "".join(f"<td>{html.escape(cell)}" for cell in row) for row in rows)


def _verdict(soak):
    journal = soak.journal
    records = sum(count for what, count in journal.counts.copy().items() if what.startswith("records acknowledged"))
    kinds = collections.Counter(kind for _, kind, _ in journal.failures)
    result = f"FAILED ({', '.join(f'{kind}: {count}' for kind, count in kinds.items())})" if kinds else "Passed"
    return (f"{result}: seed {soak.seed}, {journal.now() / 60:.1f} minutes, faults: {len(journal.faults)}, "
            f"acknowledged records: {records:,}")


def write_report(path, soak, command):
    """Returns the verdict as one line."""
    journal, verdict = soak.journal, _verdict(soak)
    page = string.Template(Path(__file__).with_name("report.html").read_text(encoding="utf-8"))
    path.write_text(page.substitute(
        verdict=html.escape(verdict), result="failed" if journal.failures else "passed",
        command=html.escape(shlex.join(command)),
        failures=_rows((format_time(time), kind, text) for time, kind, text in journal.failures[:100]),
        counts=_rows((f"{count:,}", what) for what, count in sorted(journal.counts.items())),
        faults=_rows((format_time(it.begin), f"{min(it.end, journal.now()) - it.begin:.0f} s", it.text)
                     for it in journal.faults),
        library=_CHART_LIBRARY.read_text(encoding="utf-8"),
        data=json.dumps(_chart_data(soak)).replace("<", "\\u003c")), encoding="utf-8")
    return verdict
