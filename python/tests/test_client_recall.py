"""The recall of real texts in a collection whose rows are on other topics."""

from pathlib import Path

import numpy as np
import pytest
import vicinal
from pyarrow import parquet

FOLDERS = (each / "shared/data" for each in Path(__file__).resolve().parents)
PARTS = ("er", "movies", "stream")
DATA = next((each for each in FOLDERS if all((each / part).is_dir() for part in PARTS)), None)
K = 10


def embeddings(file):
    return np.stack(parquet.read_table(DATA / file)["embedding"].to_numpy())


@pytest.mark.slow  # Needs the real data sets.
@pytest.mark.skipif(DATA is None, reason="needs er, movies and stream in shared/data")
@pytest.mark.parametrize("index", ["hnsw", "ivf"])
@pytest.mark.parametrize("file", ["er/abt_buy/abt.parquet", "er/dblp_acm/dblp.parquet"])
def test_the_default_finds_the_neighbors_of_queries_between_two_topics(db, name, index, file):
    random = np.random.default_rng(1)
    films = embeddings("movies/movie_embeddings.parquet")
    advisories = embeddings("stream/go_text_embeddings.parquet")
    rows = random.permutation(np.vstack([films, advisories]))
    queries = random.permutation(embeddings(file))[:400]
    collection = db.create_collection(
        name,
        {"id": np.arange(len(rows)), "v": rows},
        vectors={"v": vicinal.Vector(384, index=index)},
    )
    collection.flush()

    found = []
    for query in queries:
        similarities = rows @ query
        hits = [hit["id"] for hit in collection.search(query, k=K, columns=[])]
        found.append(np.sum(similarities[hits] >= np.sort(similarities)[-K] - 1e-6) / K)

    print(f"recall: {np.mean(found[:40]):.3f} at first, and {np.mean(found):.3f} in all")
    assert np.mean(found[:40]) >= 0.94
    assert np.mean(found) >= 0.94
