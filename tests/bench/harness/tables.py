"""Formats figures as tables in Markdown. The values of a figure are pairs of a round and a number."""

import statistics

from versions import BEFORE, CURRENT

KAFKA, RABBITMQ = "Kafka", "RabbitMQ"


def number(value):
    if value is None:
        return "-"
    return f"{value:,.0f}" if abs(value) >= 100 else f"{value:.3g}"


def median(values):
    return statistics.median(value for _, value in values) if values else None


def spread(numbers):
    """Returns the median, followed by the lowest and the highest number if there are several."""
    if len(numbers) < 2:
        return number(numbers[0] if numbers else None)
    return f"{number(statistics.median(numbers))} ({number(min(numbers))} to {number(max(numbers))})"


def cell(values):
    return spread([value for _, value in values or []])


def ratios(above, below):
    """Returns the ratio within each round, because other work on the machine affects both values."""
    def of_round(values, wanted):
        return median([pair for pair in values or [] if pair[0] == wanted])
    pairs = [(of_round(above, it), of_round(below, it)) for it in sorted(dict(above or []))]
    return [top / bottom for top, bottom in pairs if bottom]


def table(rows):
    """Returns a table of dictionaries with the same keys. It leaves out columns without any value."""
    columns = [key for key in rows[0] if any(row[key] not in ("", "-") for row in rows)] if rows else []
    lines = [columns, ["---"] * len(columns), *([row[key] for key in columns] for row in rows)]
    return "\n".join("| " + " | ".join(line) + " |" for line in lines) if columns else ""


def compared(systems):
    """Returns the columns that compare the values of the systems for one figure."""
    ours = systems.get(CURRENT)
    return {**{name: cell(systems.get(name)) for name in (CURRENT, BEFORE, KAFKA, RABBITMQ)},
            "times before": spread(ratios(ours, systems.get(BEFORE))),
            "times Kafka": spread(ratios(ours, systems.get(KAFKA)))}
