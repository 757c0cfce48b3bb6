"""Embeds a JSON array of texts from standard input. The arguments are a model and a NumPy file.

It runs as an isolated process, because Transformers takes the benchmarks' module "kernels" for a
library of that name.
"""

import json
import sys

import numpy
from sentence_transformers import SentenceTransformer


def main(model: str, file: str) -> None:
    texts = json.load(sys.stdin)
    numpy.save(file, SentenceTransformer(model).encode(texts, normalize_embeddings=True))


if __name__ == "__main__":
    main(*sys.argv[1:])
