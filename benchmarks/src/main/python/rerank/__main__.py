"""Measures what a reranking model adds to a hybrid search, and writes its figures."""

import pathlib
import sys

import kernels
from ann import commandline, environment, options, page, tables

from cluster import processes

PROG = "bin/bench rerank"


def parser() -> commandline.Parser:
    made = commandline.Parser(
        PROG,
        "Measures the rankings of hybrid searches with and without a reranking model.",
        "Writes the figures of text.md on reranking. Takes about 10 minutes with a small model.",
    )
    made.add_argument(
        "model",
        type=pathlib.Path,
        metavar="FOLDER",
        help="a cross-encoder, such as embedding/src/test/scripts/export_reranker.py writes",
    )
    options.add_out(made.add_argument, "the figures go")
    return made


def main() -> None:
    settings = parser().parse_args()
    environment.enter("rerank")
    for distribution in ("pyarrow", "pandas", "tantivy"):
        environment.install(distribution)
    sys.path.append(str(kernels.ROOT / "python" / "src"))
    from rerank import rankings  # It needs the virtual environment.

    model = settings.model.resolve()
    loaded = [f"--set=reranking.models={model.parent}"]
    with processes.cluster(1, kernels.WORK / "rerank", options=loaded) as (node,):
        rows = rankings.measure(node, model.name)
    words = f"Hybrid searches on one node, with and without the model `{model.name}`."
    page.write(settings.out, "rerank", words, tables.table(rankings.HEADS, rows), f"{PROG} FOLDER")


if __name__ == "__main__":
    sys.exit(commandline.run(PROG, main))
