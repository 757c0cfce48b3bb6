"""The command bin/bench stream: what Flink's sink writes a second, and how old a record is when it can be read."""

import contextlib
import itertools
import json
import os
import statistics
import sys

import kernels
from ann import commandline, engines, options, page, tables
from ann.commandline import positive, say
from ann.results import Spread, percentile
from cluster import processes

PROG = "bin/bench stream"
MAIN = "io.vicinal.benchmarks.StreamLoad"
INDEXES = ("default", "cheapest")
GUARANTEES = ("at-least-once", "exactly-once")
WAYS = ("raw", *GUARANTEES)
BATCH = 1000
WARM_SECONDS = 4
DISCARDING_SECONDS = 2
# Parts of the throughput that are tried as the highest rate, until one is held.
PARTS = (0.8, 0.6, 0.4, 0.25)
# The part of the passing time by which ages may grow at a rate that is held.
GROWTH = 0.05


def parser():
    made = commandline.Parser(
        PROG,
        "Writes from Flink to a node, at least once and exactly once, beside a raw Flight DoPut of the same\n"
        "batches and a sink that discards; then at fixed rates, while a reader looks for the records.\n"
        "Takes about 6 minutes.",
        "Writes stream.md, and all figures to target/benchmarks/stream.json.")
    add = made.add_argument
    add("--dimensions", type=commandline.numbers, default=[128, 384, 768], metavar="LIST",
        help="default 128,384,768; freshness is measured at the least")
    add("--index", choices=INDEXES, help="only this one; default both")
    add("--rounds", type=positive, default=3, metavar="N", help="turns of each way; default 3")
    add("--turn-ms", type=positive, default=2000, metavar="N", help="about so long a turn takes; default 2000")
    add("--rates", type=commandline.numbers, default=[1000, 10_000], metavar="LIST",
        help="records a second, beside the highest that is held; default 1000,10000")
    add("--rate-seconds", type=positive, default=6, metavar="N", help="of each rate; default 6")
    add("--interval-ms", type=positive, default=1000, metavar="N",
        help="between checkpoints, and the sink's flush interval; default 1000")
    add("--in-flight", type=positive, default=4, metavar="N", help="batches without acknowledgement; default 4")
    add("--json", action="store_true", help="print the figures as one line of JSON, in place of the tables")
    options.add_out(add, "stream.md goes")
    return made


def speed(client, way, index, dimension, records):
    return records * 1e9 / client.run("write", way, index, dimension, records)["nanos"]


def size(client, way, index, dimension, seconds):
    """The records, in whole batches, that a way takes about so long for; finding them warms it up."""
    records = BATCH
    while (expected := speed(client, way, index, dimension, records) * seconds) > 3 * records:
        records *= 3
    return max(1, round(expected / BATCH)) * BATCH


def throughput(client, index, dimension, settings):
    """Records a second in each round. Each way is the first in turn."""
    say(f"{dimension} dimensions, {index} index")
    records = size(client, "raw", index, dimension, settings.turn_ms / 1000)
    found = {way: [] for way in WAYS}
    for first in range(settings.rounds):
        for way in itertools.islice(itertools.cycle(WAYS), first, first + len(WAYS)):
            found[way].append(speed(client, way, index, dimension, records))
    return {"index": index, "dimension": dimension, "records": records, **found}


def discarding(client, dimension):
    records = size(client, "discarding", INDEXES[0], dimension, DISCARDING_SECONDS)
    return speed(client, "discarding", INDEXES[0], dimension, records)


def is_held(ages, seconds):
    """Whether all records came, and those of the last third no later than those of the first."""
    if not ages:
        return False
    third = max(1, len(ages) // 3)
    growth = statistics.median(ages[-third:]) - statistics.median(ages[:third])
    return growth <= GROWTH * 1000 * seconds * 2 / 3


def freshness(client, cell, way, settings):
    """At the given rates, and at parts of what the way wrote in a cell of throughput, down to one that is held."""
    def at(rate):
        say(f"{way} at {rate:,} records a second, {cell['index']} index")
        ages = client.run("follow", way, cell["index"], cell["dimension"], rate, settings.rate_seconds)["millis"]
        held = is_held(ages, settings.rate_seconds)
        return {"index": cell["index"], "guarantee": way, "rate": rate, "held": held,
                **{f"p{part}_ms": percentile(ages, part) if held else None for part in (50, 99)}}

    tried = [at(rate) for rate in settings.rates]
    for part in PARTS:
        rate = int(float(f"{part * statistics.median(cell[way]):.2g}"))
        if rate <= highest(tried):
            break
        tried.append(at(rate))
    return sorted(tried, key=lambda line: line["rate"])


def highest(tried):
    return max((line["rate"] for line in tried if line["held"]), default=0)


def measure(client, settings):
    least = settings.dimensions[0]
    indexes = [settings.index] if settings.index else INDEXES
    say("warming up")
    for index, way in itertools.product(indexes, WAYS):
        size(client, way, index, least, WARM_SECONDS)
    cells = [throughput(client, index, dimension, settings) for index in indexes for dimension in settings.dimensions]
    discarded = {dimension: discarding(client, dimension) for dimension in settings.dimensions}
    return {"throughput": [cell | {"discarding": discarded[cell["dimension"]]} for cell in cells],
            "freshness": [freshness(client, cell, way, settings)
                          for cell in cells if cell["dimension"] == least for way in GUARANTEES]}


def ratio(cell, way, other):
    """Of the turns of the same round."""
    return Spread.of([one / two for one, two in zip(cell[way], cell[other])])


def throughput_table(cells):
    return tables.table(
        ["index", "dimension", "records", "raw DoPut", "at least once", "exactly once", "discarding",
         "at least once / raw", "exactly once / at least once", "at least once / discarding"],
        [[cell["index"], str(cell["dimension"]), tables.number(cell["records"]),
          *(tables.number(statistics.median(cell[way])) for way in WAYS), tables.number(cell["discarding"]),
          tables.spread(ratio(cell, "at-least-once", "raw")), tables.spread(ratio(cell, "exactly-once", "at-least-once")),
          f"{statistics.median(cell['at-least-once']) / cell['discarding']:.3f}"] for cell in cells])


def freshness_table(series):
    return tables.table(
        ["index", "guarantee", "records/s", "held", "p50, ms", "p99, ms"],
        [[line["index"], line["guarantee"].replace("-", " "), tables.number(line["rate"]),
          "no" if not line["held"] else "the highest" if line["rate"] == highest(tried) else "yes",
          tables.number(line["p50_ms"]), tables.number(line["p99_ms"])] for tried in series for line in tried])


def lines(found, dimension):
    return ["Records a second:", "", *throughput_table(found["throughput"]), "",
            f"From making a record of {dimension} dimensions to reading it:", "", *freshness_table(found["freshness"])]


def main():
    settings = parser().parse_args()
    java = os.environ["BENCH_JAVA"]
    # Both build what is due, which must not happen under a node that runs.
    kernels.classpath()
    engines.Vicinal().prepare()
    os.environ.setdefault("VICINAL_JAVA_OPTS", "-Xmx4g")
    folder = kernels.WORK / "stream"
    with processes.cluster(1, folder) as (node,), contextlib.closing(processes.Client(
            java, [f"-Djava.io.tmpdir={folder}", MAIN, f"grpc://127.0.0.1:{node.flight}", settings.interval_ms,
                   settings.in_flight],
            folder / "client.log")) as client:
        found = measure(client, settings)
    (kernels.WORK / "stream.json").write_text(json.dumps(found) + "\n", encoding="utf-8")
    words = (f"One subtask and one shard, batches of {BATCH:,} records, a checkpoint each {settings.interval_ms:,} ms, "
             f"{tables.rounds(settings.rounds)}.")
    command = commandline.command(parser(), settings, {"json", *options.PLACES})
    with contextlib.redirect_stdout(sys.stderr if settings.json else sys.stdout):
        page.write(settings.out, "stream", words, lines(found, settings.dimensions[0]), command)
    if settings.json:
        print(json.dumps(found))


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
