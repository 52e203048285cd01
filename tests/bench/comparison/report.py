"""Writes the tables of the comparison. `figures[name][system]` has the values of each figure."""

import statistics

from comparison.loads import AIMS, FIGURES, HIGHER_IS_BETTER, LOADS, MANY_PARTITIONS_AIM, VARIANTS, figure_name, select_rows
from comparison.usage import limit_of
from tables import KAFKA, cell, compared, median, number, ratios, spread, table
from versions import BEFORE, CURRENT

_USAGE = ("cpu_busy", "disk_busy", "broker_cores", "client_cores", "records_s", "disk_writes_s")


def _usage(figures, variant, load):
    """Returns the medians of what each system has used during a load."""
    return {system: {name: median(figures[figure_name(variant, load, name)][system]) for name in _USAGE}
            for system in figures.get(figure_name(variant, load, "cpu_busy"), {})}


def _limits(figures, variant, load):
    limits = {system: limit_of(used, LOADS[load].rate) for system, used in _usage(figures, variant, load).items()}
    if len(set(limits.values())) == 1:
        return next(iter(limits.values()))
    return "; ".join(f"{system}: {limit}" for system, limit in limits.items())


def _aim_row(load, figure, before, now, aim, is_minimum=False, limit=""):
    is_met = statistics.median(now) >= aim if is_minimum else statistics.median(now) <= aim
    return {"load": load, "figure": figure, "before": spread(before), "now": spread(now),
            "aim": f"{'≥' if is_minimum else '≤'} {aim}", "met": "yes" if is_met else "**no**", "limited by": limit}


def _aims(figures, of_slow_disk):
    rows = []
    for (variant, load, figure), (aim, peer) in AIMS.items():
        systems = figures.get(figure_name(variant, load, figure), {})
        if now := ratios(systems.get(CURRENT), systems.get(peer)):
            rows.append(_aim_row(
                f"`{load}`" + " on limited volumes" * (variant == "volumes") + ", with `quorum`" * (load == "disk-stalls"),
                f"{FIGURES[figure].split(',')[0]}, times {KAFKA if peer == KAFKA else 'bare messages and syncs'}",
                ratios(systems.get(BEFORE), systems[peer]), now, aim, figure in HIGHER_IS_BETTER,
                _limits(figures, variant, load)))
    if syncs := of_slow_disk.get("conclave.ack_slow_1000_p99_syncs"):
        before, now = ([value for _, value in syncs.get(version, [])] for version in (BEFORE, CURRENT))
        rows.append(_aim_row("1,000 partitions on a slow disk", "acknowledgement p99, in syncs", before, now, MANY_PARTITIONS_AIM))
    return table(rows)


def _variant(figures, variant):
    rows = []
    for load in (it for it in VARIANTS[variant][1] if _usage(figures, variant, it)):
        shown = LOADS[load].figures + ("disk_bytes_per_byte",) * (variant == "volumes")
        for figure in shown:
            systems = figures[figure_name(variant, load, figure)]
            default = figures.get(figure_name("plain", load, figure), {}) if variant == "shards" else {}
            is_first = figure == shown[0]
            rows.append({"load": f"`{load}`: {LOADS[load].text}" * is_first, "figure": FIGURES[figure],
                         **compared(systems),
                         "times default shards": spread(ratios(systems.get(CURRENT), default.get(CURRENT))),
                         "the same before": spread(ratios(systems.get(BEFORE), default.get(BEFORE))),
                         "limited by": _limits(figures, variant, load) * is_first})
    return table(rows)


def _small_record(figures):
    """Shows the load `quiet` beside the same messages and syncs without Conclave."""
    rows = []
    for variant in ("plain", "volumes"):
        of_figure = {it: figures.get(figure_name(variant, "quiet", it), {}) for it in LOADS["quiet"].figures}
        rows += [{"disk": "limited volumes" if variant == "volumes" else "one disk",
                  "system": system if system in (CURRENT, BEFORE, KAFKA) else f"only messages and syncs, {system}",
                  **{FIGURES[figure]: cell(systems[system]) for figure, systems in of_figure.items()}}
                 for system in of_figure["ack_p50_ms"]]
    return table(rows)


def _usage_table(figures):
    return table([{"load": f"`{load}`, {variant}", "system": system, "CPU busy": f"{used['cpu_busy']:.0%}",
                   "cores of the brokers": number(used["broker_cores"]),
                   "cores of the client": number(used["client_cores"]), "disk busy": f"{used['disk_busy']:.0%}",
                   "writes a second for each broker": number(used["disk_writes_s"]),
                   "limited by": limit_of(used, LOADS[load].rate)}
                  for variant, load in select_rows() for system, used in _usage(figures, variant, load).items()])


def sections(figures, of_slow_disk, with_usage):
    """Returns pairs of a title and a table. The table is empty if none of its rows was measured."""
    return [("Aims", _aims(figures, of_slow_disk)),
            *((title, _variant(figures, variant)) for variant, (title, _) in VARIANTS.items()),
            ("The limit of the machine for `quiet`", _small_record(figures)),
            ("Use of the machine", _usage_table(figures) if with_usage else "")]
