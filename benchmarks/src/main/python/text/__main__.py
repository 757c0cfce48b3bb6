"""Measures keyword search, and writes its page."""

import shutil
import sys

import kernels
from ann import commandline, engines, environment, options, page, tables
from ann.commandline import positive

PROG = "bin/bench text"
WORK = kernels.WORK / "text"


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Measures the rankings of keyword search, and its CPU and size beside Lucene and tantivy.",
        "Writes text.md. Takes about 12 minutes, and 4 GB of disk. Linux only.",
    )
    add = made.add_argument
    add("--documents", type=positive, default=1_000_000, metavar="N", help="default 1000000")
    options.add_out(add, "text.md goes")
    return made


def main() -> None:
    settings = parser().parse_args()
    environment.enter("text")
    for distribution in ("pyarrow", "tantivy"):
        environment.install(distribution)
    from text import relevance, speed

    WORK.mkdir(parents=True, exist_ok=True)
    lines = [
        *tables.table(*speed.measure(settings.documents, WORK)),
        "",
        *tables.table(["data", "analyzer", *relevance.KINDS], relevance.measure(WORK)),
    ]
    shutil.rmtree(WORK)
    words = f"{settings.documents:,} English documents of {speed.SENTENCES} sentences, and k = 10."
    facts = [("Peers", f"Lucene 9.12, tantivy {engines.pinned('tantivy')}")]
    command = commandline.command(parser(), settings, {"out"})
    page.write(settings.out, "text", words, lines, command, facts)


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
