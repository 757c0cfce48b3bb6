"""Figures as text: the cells and lines of tables."""

NONE = "–"
MIB = 1 << 20


def table(heads, rows):
    """The lines of a table, whose first column is of words and all others of numbers."""
    ruled = [heads, ["---"] + ["--:"] * (len(heads) - 1), *rows]
    return ["| " + " | ".join(row) + " |" for row in ruled]


def number(value, form=",.0f", unit=1):
    return NONE if value is None else format(value / unit, form)


def spread(value):
    """A median with the least and the greatest."""
    if value is None:
        return NONE
    return f"{'≥ ' if value.at_least else ''}{value.median:.2f} ({value.least:.2f}–{value.greatest:.2f})"


def rounds(count):
    return f"{count} round{'s' if count > 1 else ''}"


def engines(versions):
    return "Engines", ", ".join(f"{name} {version}" for name, version in versions.items())


def processor_time(lines):
    least = min(line["processor_share"] for line in lines)
    return "Processor time", f"every process got {least:.0%} of its processor or more"
