"""Draws the chart of the README: one pair of bars for the main figure of each load."""

from xml.sax.saxutils import escape

from comparison.loads import EVERYDAY_LOADS, HIGHER_IS_BETTER, LOADS, figure_name
from tables import KAFKA, median, number
from versions import CURRENT

_WIDTH, _LEFT, _LONGEST_BAR, _BAR, _ROW = 760, 250, 400, 15, 44
_COLOURS = {CURRENT: "#1565c0", KAFKA: "#b0b7bf"}
_ROWS = [*(("plain", load) for load in EVERYDAY_LOADS), ("volumes", "quiet"), ("volumes", "keyed")]
# Each group has its title, its unit, and whether a higher figure is better.
_GROUPS = [("Median latency: shorter is better", "ms", False), ("Throughput: longer is better", "MB/s", True)]
_DETAILS = {"ack_p50_ms": "until the acknowledgement", "delivery_p50_ms": "until the delivery"}


def _text(x, y, words, attributes=""):
    return f'<text x="{x:.0f}" y="{y}" {attributes}>{escape(words)}</text>'


def _row(y, label, detail, medians, unit):
    """The longer bar of each row has the same length, because the loads differ by orders of magnitude."""
    parts = [_text(_LEFT - 12, y + (13 if detail else 20), label, 'text-anchor="end"'),
             _text(_LEFT - 12, y + 28, detail, 'text-anchor="end" font-size="11" fill="#59636e"')]
    for system, value in medians.items():
        length = _LONGEST_BAR * value / max(medians.values())
        parts += [f'<rect x="{_LEFT}" y="{y}" width="{length:.1f}" height="{_BAR}" fill="{_COLOURS[system]}"/>',
                  _text(_LEFT + length + 6, y + 12, f"{number(value)} {unit}", 'font-size="12"')]
        y += _BAR + 2
    return parts


def svg(figures, kafka_version, footnote):
    """Returns the chart, or None if no load was measured with both systems."""
    parts, y = [], 44
    for title, unit, higher_is_better in _GROUPS:
        rows = []
        for variant, load in _ROWS:
            figure = LOADS[load].figures[0]
            systems = figures.get(figure_name(variant, load, figure), {})
            if (figure in HIGHER_IS_BETTER) == higher_is_better and systems.keys() >= _COLOURS.keys():
                detail = "on limited volumes" if variant == "volumes" else _DETAILS.get(figure, "")
                rows.append((LOADS[load].text, detail, {it: median(systems[it]) for it in _COLOURS}))
        if rows:
            parts.append(_text(_LEFT, y + 18, title, 'font-weight="bold"'))
            y += 30
        for row in rows:
            parts += _row(y, *row, unit)
            y += _ROW
    if not parts:
        return None
    for x, system, words in ((_LEFT, CURRENT, "Conclave, which syncs"),
                             (_LEFT + 200, KAFKA, f"Kafka {kafka_version}, which does not")):
        parts += [f'<rect x="{x}" y="16" width="{_BAR}" height="{_BAR}" fill="{_COLOURS[system]}"/>',
                  _text(x + 22, 29, words)]
    parts.append(_text(_WIDTH / 2, y + 14, footnote, 'text-anchor="middle" font-size="11" fill="#59636e"'))
    return "\n".join([f'<svg xmlns="http://www.w3.org/2000/svg" width="{_WIDTH}" height="{y + 28}" '
                      f'viewBox="0 0 {_WIDTH} {y + 28}" font-family="sans-serif" font-size="14" fill="#1f2328">',
                      '<rect width="100%" height="100%" fill="#ffffff"/>', *parts, "</svg>\n"])
