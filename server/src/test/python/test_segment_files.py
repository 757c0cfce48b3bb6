"""What a user of pyarrow finds in the files of a node, without asking the node."""

import json
import random
import re
import urllib.request

import numpy
import pyarrow

DIMENSION = 5
ROWS = 10_000


def post(node, path, body):
    request = urllib.request.Request(node.rest + path, json.dumps(body).encode())
    with urllib.request.urlopen(request) as answer:
        return json.load(answer)


def test_rows_of_a_sealed_segment_open_as_an_arrow_file(node, docs):
    before = set(node.data.glob("collection-*"))
    vectors = {"v": {"dimension": DIMENSION, "metric": "cosine"}}
    attributes = {"title": "string", "year": "int32", "tags": "list<string>"}
    post(
        node, "/v1/collections", {"name": "files", "vectors": vectors, "attributes": attributes}
    )
    generator = random.Random(11)
    written = [
        {
            "id": i,
            "vectors": {"v": [generator.randrange(1, 100) / 4 for _ in range(DIMENSION)]},
            "attributes": {"title": f"título {i}", "year": i % 7 or None, "tags": ["a"] * (i % 3)},
        }
        for i in range(ROWS)
    ]
    post(node, "/v1/collections/files/records", {"records": written})
    post(node, "/v1/collections/files/flush", {})

    (home,) = set(node.data.glob("collection-*")) - before
    (file,) = home.glob("shard-0/segment-*/rows.arrow")
    allocated = pyarrow.total_allocated_bytes()
    rows = read_as_documented(docs, file)

    assert pyarrow.total_allocated_bytes() - allocated < file.stat().st_size / 10
    assert rows.column("id").to_pylist() == [each["id"] for each in written]
    assert rows.column("v").to_pylist() == [each["vectors"]["v"] for each in written]
    for name in attributes:
        values = [each["attributes"][name] for each in written]
        assert rows.column(name).to_pylist() == values, name


def test_float16_is_stored_as_numpy_rounds_it(node, docs):
    before = set(node.data.glob("collection-*"))
    vectors = {"v": {"dimension": 1024, "metric": "dot", "precision": "float16"}}
    post(node, "/v1/collections", {"name": "halves", "vectors": vectors})
    exact = numpy.arange(0x7C00, dtype=numpy.uint16).view(numpy.float16).astype(numpy.float32)
    ties = numpy.append((exact[:-1] + exact[1:]) / 2, numpy.float32(1e-30))
    near = [numpy.nextafter(ties, numpy.float32(side)) for side in (0, numpy.inf)]
    positive = numpy.concatenate([exact, ties, *near])
    written = numpy.concatenate([positive, -positive[1:], [0]]).reshape(-1, 1024)
    records = [{"id": i, "vectors": {"v": row}} for i, row in enumerate(written.tolist())]
    post(node, "/v1/collections/halves/records", {"records": records})
    post(node, "/v1/collections/halves/flush", {})

    (home,) = set(node.data.glob("collection-*")) - before
    (file,) = home.glob("shard-0/segment-*/rows.arrow")
    stored = read_as_documented(docs, file).column("v").combine_chunks().flatten()

    assert stored.type == pyarrow.float16()
    assert stored.to_numpy().tobytes() == written.astype(numpy.float16).tobytes()


def read_as_documented(docs, file):
    """Runs the example of the page about segments on another file."""
    page = (docs / "format" / "segment.md").read_text(encoding="utf-8")
    (example,) = re.findall(r"^```python\n(.*?)^```$", page, re.MULTILINE | re.DOTALL)
    names = {}
    exec(re.sub(r'"data/.*?"', lambda _: repr(str(file)), example), names)
    return names["rows"]
