"""A node with what format version 16 added: evolved schemas, indexes, documents and removals.

Each collection has sealed segments, and writes that are only in its log.
"""

from pathlib import Path

from node_data import Collection, Record, describe
from release import Node, Release

FIELD = {"dimension": 2, "metric": "euclidean"}
RETENTION = {"tombstone-retention": "P7D"}
WORDS = ["whales hunt squid", "Pumps hum", "the hunting of whales", "grüne Ventile", "a storm"]
Contents = dict[str, list[Record]]


def point(number: int, **attributes: object) -> Record:
    vectors = {"v": [float(number), 1.0]}
    return {"id": number, "vectors": vectors} | ({"attributes": attributes} if attributes else {})


def write_evolved(node: Node) -> Contents:
    """Columns that were renamed, swapped, widened and dropped, and a snapshot from before."""
    types = {"left": "string", "right": "string", "year": "int32", "gone": "string"}
    table = Collection(
        node, {"name": "evolved", "shards": 2, "vectors": {"v": FIELD}, "attributes": types}
    )
    table.upsert([point(n, left=f"l{n}", right=f"r{n}", year=n, gone="g") for n in range(12)])
    table.post("snapshots", {"name": "first"})
    first = table.contents()

    def rename(former: str, name: str) -> Record:
        return {"op": "rename", "path": [former], "name": name}

    swap = [rename("left", "x"), rename("right", "left"), rename("x", "right")]
    widen = {"op": "widen", "path": ["year"], "type": "int64"}
    table.post("schema", {"changes": [*swap, widen, {"op": "drop", "path": ["gone"]}]})
    table.records = {n: point(n, left=f"r{n}", right=f"l{n}", year=n) for n in range(12)}
    table.upsert([point(12, left="a", right="b", year=2**40)])
    table.post("snapshots", {"name": "monday"})
    node.request("/v1/backups", {"snapshot": "evolved@monday"})
    monday = table.contents()

    table.upsert([point(13, left="c")], writer="loader", number=3, properties={"source": "ö"})
    table.post("records/write", {"changes": [{"merge": point(14, year=1)}]})
    table.records[14] = point(14, year=1)
    return {"evolved": table.contents(), "evolved@first": first, "evolved@monday": monday}


def write_indexes(node: Node) -> Contents:
    """An inverted file of float16 vectors, and a text index."""
    field = {"dimension": 4, "metric": "euclidean", "index": "ivf", "precision": "float16"}
    lists = Collection(node, {"name": "lists", "vectors": {"v": field}})
    grid = [[float(n // 7**axis % 7) for axis in range(4)] for n in range(2100)]
    records: list[Record] = [{"id": n, "vectors": {"v": v}} for n, v in enumerate(grid)]
    texts = Collection(
        node,
        {
            "name": "texts",
            "vectors": {"v": FIELD},
            "attributes": {"body": "string"},
            "text": {"body": {"analyzer": "english"}},
        },
    )
    sentences = [point(n, body=" ".join([WORDS[n % 5]] * (1 + n // 5))) for n in range(20)]
    for table, rows in ((lists, records), (texts, sentences)):
        table.upsert(rows[:-3])
        table.post("flush", {})
        table.upsert(rows[-3:])
        table.delete(2)
    return {"lists": lists.contents(), "texts": texts.contents()}


def chunk(document: str, number: int, version: int) -> Record:
    values = {"doc": document, "chunk": number, "body": WORDS[number], "ver": version}
    return {"id": (document, number), "vectors": {"v": [float(number), 1.0]}, "attributes": values}


def write_documents(node: Node) -> Contents:
    """Replacements, and plain chunks of an older version, which the release has acknowledged."""
    table = Collection(
        node,
        {
            "name": "documents",
            "primaryKey": ["doc", "chunk"],
            "partitionKey": "doc",
            "vectors": {"v": FIELD},
            "attributes": {"doc": "string", "chunk": "int32", "body": "string", "ver": "int64"},
            "versionField": "ver",
            "properties": RETENTION | {"chunking.text": "body"},
        },
    )

    def replace(document: str, version: int, count: int) -> None:
        chunks = [chunk(document, number, version) for number in range(count)]
        change = {"replace": {"document": document, "chunks": chunks}}
        table.post("records/write", {"changes": [change]})
        others = [each for each in table.contents() if each["id"][0] != document]
        table.records = {each["id"]: each for each in others + chunks}

    replace("edited", 1, 4)
    replace("sealed", 1, 2)
    replace("removed", 1, 3)
    table.post("flush", {})
    replace("edited", 5, 2)
    removal = {"replace": {"document": "removed", "chunks": []}, "version": 5}
    table.post("records/write", {"changes": [removal]})
    table.records = {each["id"]: each for each in table.contents() if each["id"][0] != "removed"}
    table.upsert([chunk("edited", 3, 1)])
    return {"documents": table.contents()}


def write_removals(node: Node) -> Contents:
    """Tombstones, an expiry that no record has reached, and a dropped collection that is kept."""
    definition = {"vectors": {"v": FIELD}, "attributes": {"ver": "int64", "ends": "timestamp"}}
    expiry = {"expiry.column": "ends", "expiry.after": "PT0S"}
    settings = {"versionField": "ver", "properties": RETENTION | expiry}
    table = Collection(node, {"name": "removals"} | definition | settings)
    table.upsert([point(number, ver=1, ends="9999-01-01T00:00:00Z") for number in range(6)])
    for number in (1, 2):
        table.post("flush", {})
        table.post("records/write", {"changes": [{"delete": number, "version": 5}]})
        del table.records[number]

    dropped = Collection(node, {"name": "dropped"} | definition)
    dropped.upsert([point(number, ver=1) for number in range(3)])
    node.request("/v1/collections/dropped", method="DELETE")
    return {"removals": table.contents()}


def write(release: Release, folder: Path) -> None:
    (folder / "backups").mkdir()
    settings = (f"backups.directory={folder / 'backups'}", "data.drop-retention=168h")
    with release.node(folder / "data", *settings) as node:
        contents: Contents = {}
        for part in (write_evolved, write_indexes, write_documents, write_removals):
            contents |= part(node)
        path = "/v1/collections"
        requests: list[tuple[str, object]] = [
            *((f"{path}/{name}/schema", None) for name in contents if "@" not in name),
            (f"{path}/evolved/last-commit?writer=loader", None),
            (f"{path}/lists/search", {"vector": [1, 2, 3, 4], "k": 1, "ef": 2000}),
            (f"{path}/texts/search", {"match": "hunting whale", "k": 3, "highlight": "utf16"}),
            ("/v1/dropped", None),
        ]
        describe(node, folder, contents, requests)
