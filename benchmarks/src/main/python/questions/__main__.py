"""Asks a node real questions and single words, and writes the page of the results."""

import argparse
import os
import shutil
import sys

import kernels
from ann import commandline, environment, options, page, tables, wordnet
from ann.commandline import positive, say

from cluster import processes

PROG = "bin/bench questions"
WORK = kernels.WORK / "questions"
INDEXES = ["hnsw", "ivf"]


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Measures recall and CPU for held-out rows, questions and single words. Linux only.",
        "Writes questions-ROWS.md. Beyond 116,000 rows, the rows are blends of real embeddings.",
    )
    add = made.add_argument
    add("--rows", type=positive, default=116_000, metavar="N", help="default 116000")
    add("--heap", type=positive, default=2048, metavar="MIB", help="of the node; default 2048")
    add("--index", choices=["both", "auto", *INDEXES], default="both", help="default both")
    add("--mapped", action="store_true", help="keep only the codes and links of graphs on the heap")
    add("--model", metavar="NAME", help="another model of Sentence Transformers; installs PyTorch")
    add("--growth", action="store_true", help="also time a collection with a tenth of the rows")
    add("--no-peers", action="store_true", help="leave LanceDB out")
    options.add_out(add, "the page goes")
    return made


def measure(settings: argparse.Namespace, node: processes.Node) -> tuple[str, list[str]]:
    """The first words of the page, and its tables."""
    from scale import engines
    from scale.trials import TARGETS

    from questions import data, trials

    corpus = data.Corpus(settings.rows, settings.model)
    indexes = INDEXES if settings.index == "both" else [settings.index]
    storage = "mapped" if settings.mapped else "auto"
    ours = [engines.Vicinal(node, index, collection=index, storage=storage) for index in indexes]
    peers = [] if settings.no_peers else [engines.Lance(WORK / "lance")]
    systems: list[engines.Engine] = [*peers, *ours]
    loaded = [(engine, corpus) for engine in systems]
    if settings.growth:
        tenth = data.Corpus(max(1, settings.rows // 10), settings.model)
        loaded.append((engines.Vicinal(node, indexes[-1], "tenth", storage), tenth))
    loads = []
    for engine, table in loaded:
        say(f"{engine.name}: loading {table.rows:,} rows")
        before = engine.cpu_seconds()
        engine.load(table)
        loads.append(f"{engine.cpu_seconds() - before:.0f}")
    for peer in peers:
        peer.start()
    with engines.resident(WORK):
        defaults = trials.defaults(ours, corpus)
        changes = [trials.changes(engine, corpus) for engine in ours]
        rejected = [
            trials.rejected_surroundings(engine, corpus) for engine in ours if not corpus.is_blended
        ]
        equal = trials.at_equal_recall(loaded)
    names = [peer.name for peer in peers]
    names += [f"`{engine.index}`, {engine.segments()} segments" for engine in ours]
    names += [f"`{indexes[-1]}`, a tenth of the rows"] if settings.growth else []
    rows = "blends of definitions" if corpus.is_blended else "definitions"
    rows += f" with {corpus.queries['questions'].shape[1]} dimensions"
    shares = [f"{100 * share:g} %" for share in trials.REJECTED_SHARES]
    return f"{corpus.rows:,} {rows}. The node has {settings.heap} MiB of heap.", [
        *tables.table(
            ["nothing set", "queries", f"recall of the first {trials.FIRST}", "later", "CPU, ms"],
            defaults,
        ),
        "",
        *tables.table(["words after rows", *(f"target {each}" for each in TARGETS)], changes),
        "",
        *([*tables.table(["nearest rows rejected", *shares], rejected), ""] if rejected else []),
        *tables.table(
            ["questions", "effort", "recall", "CPU, ms", "against the first", "CPU to load, s"],
            [[name, *line, load] for name, line, load in zip(names, equal, loads, strict=True)],
        ),
    ]


def main() -> None:
    settings = parser().parse_args()
    environment.enter("questions")
    for distribution in ("pyarrow", "lancedb", *wordnet.PACKAGES):
        environment.install(distribution)
    flags = os.environ.get("VICINAL_JAVA_OPTS", processes.JAVA_OPTIONS)
    os.environ["VICINAL_JAVA_OPTS"] = f"{flags} -Xmx{settings.heap}m"
    from scale.data import shared

    # A missing data set is refused before minutes of embedding.
    shared("text")
    # Before the node starts, because this may build its jars.
    if settings.model:
        wordnet.make_texts()
    else:
        wordnet.make()
    try:
        with processes.cluster(1, WORK / "node", options=["--set=search.cache=none"]) as (node,):
            words, lines = measure(settings, node)
    finally:
        shutil.rmtree(WORK / "lance", ignore_errors=True)
    command = commandline.command(parser(), settings, options.PLACES)
    name = f"questions-{settings.rows}" + ("-mapped" if settings.mapped else "")
    page.write(settings.out, name, words, lines, command)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
