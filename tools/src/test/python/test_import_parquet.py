"""Parquet as pyarrow, pandas, Polars and DuckDB write it, compared with what pyarrow reads."""

import datetime as dt
import json
import pathlib
import uuid
from decimal import Decimal

import duckdb
import numpy as np
import pandas as pd
import polars as pl
import pyarrow as pa
import pyarrow.parquet as pq
import pytest

UTC = dt.UTC
NOON = dt.datetime(2024, 3, 5, 12, 30, 0, 123456)
VECTORS = [[0.5, 1.0], [-2.0, 0.25], [3.0, 0.0]]

# Values, their type in Arrow, and the type that is inferred.
COLUMNS = {
    "flag": ([True, None, False], pa.bool_(), "boolean"),
    "i8": ([-128, None, 127], pa.int8(), "int8"),
    "i16": ([-32768, None, 1], pa.int16(), "int16"),
    "u8": ([255, None, 0], pa.uint8(), "int16"),
    "u32": ([2**32 - 1, None, 0], pa.uint32(), "int64"),
    "u64": ([2**64 - 1, None, 0], pa.uint64(), "decimal(20,0)"),
    "f16": ([0.5, None, 65504.0], pa.float16(), "float32"),
    "f64": ([0.1, None, float("inf")], pa.float64(), "float64"),
    "d9": ([Decimal("-1.25"), None, Decimal(0)], pa.decimal128(9, 2), "decimal(9,2)"),
    "d38": ([Decimal(-(10**27)), None, Decimal("1e-10")], pa.decimal128(38, 10), "decimal(38,10)"),
    "a b.c": (["Ä 🦆\n\ufffd", None, ""], pa.large_string(), "string"),
    "raw": ([b"\x00\xff", None, b"ab"], pa.binary(2), "binary"),
    "day": ([dt.date(1, 1, 1), None, NOON.date()], pa.date32(), "date"),
    "time": ([dt.time(23, 59, 59, 999000), None, dt.time()], pa.time32("ms"), "time"),
    "local": ([NOON, None, dt.datetime(1969, 12, 31)], pa.timestamp("ns"), "timestamp_ntz"),
    "at": ([NOON.replace(tzinfo=UTC), None, None], pa.timestamp("us", "Asia/Tokyo"), "timestamp"),
    "nothing": ([None] * 3, pa.null(), "string"),
    "tags": ([["a", None], None, []], pa.large_list(pa.string()), "list<string nullable>"),
    "grid": (
        [[[1, 2], None, []], None, [[None]]],
        pa.list_(pa.list_(pa.int32())),
        "list<list<int32 nullable> nullable>",
    ),
    "counts": (
        [[("b", 1), ("a", None)], None, []],
        pa.map_(pa.string(), pa.int64()),
        "map<string, int64>",
    ),
    "who": (
        [{"name": "a", "ages": [1]}, None, {"name": None, "ages": None}],
        pa.struct({"name": pa.string(), "ages": pa.list_(pa.int64())}),
        "struct<name: string, ages: list<int64 nullable>>",
    ),
}


def small(ids=(1, 2, 3), **columns):
    return pa.table({"id": list(ids), "v": VECTORS[: len(ids)], **columns})


def every_type(first=1):
    columns = {name: pa.array(values, kind) for name, (values, kind, _) in COLUMNS.items()}
    return pa.table({**columns, "v": VECTORS, "id": range(first, first + 3)})


def write(table, path, **options):
    path.parent.mkdir(parents=True, exist_ok=True)
    pq.write_table(table, path, **options)
    return path


def test_every_type_in_every_codec_and_page_version_has_pyarrows_values(tools, tmp_path):
    expected = []
    for codec in ["none", "snappy", "gzip", "zstd", "lz4", "brotli"]:
        for version in ["1.0", "2.0"]:
            file = write(
                every_type(len(expected)),
                tmp_path / f"part-{codec}-{version}.parquet",
                compression=codec,
                data_page_version=version,
                use_dictionary=version == "1.0",
                store_decimal_as_integer=version == "1.0",
                write_page_checksum=True,
                row_group_size=2,
            )
            expected += pq.read_table(file).to_pylist()
    for hidden in ["_SUCCESS", ".part-0.parquet.crc", "_temporary/0/part-9.parquet"]:
        (tmp_path / hidden).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / hidden).write_text("no data")

    name = tools.load(tmp_path)

    assert tools.rows(name) == expected
    assert list(tools.types(name).items()) == [
        *((column, inferred) for column, (_, _, inferred) in COLUMNS.items()),
        ("v", "vector of 2 float64, cosine"),
        ("id", "int64, primary key"),
    ]


def test_says_what_it_inferred_and_names_the_collection_by_the_path(tools, tmp_path):
    table = pa.table({"text": ["a"], "doc": ["x"], "n": pa.array([3], pa.int32()), "v": [[1.0]]})
    file = write(table, tmp_path / "my chunks.snappy.parquet")

    done = tools.done("import", file, "--key", "doc", "--key", "N", "--metric", "dot")

    assert done.err == ""
    assert done.out.splitlines() == [
        f"creating my_chunks, as inferred from {file}:",
        "  text  string",
        "  doc   string, primary key 1",
        "  n     int32, primary key 2",
        "  v     vector of 1 float64, dot",
        "imported 1 records to my_chunks",
    ]
    again = tools.done("import", file, "--key", "doc", "--key", "n", "--metric", "dot")
    assert again.out == "imported 1 records to my_chunks\n"
    assert "--metric" in tools.run("import", file, "--metric", "euclidean").err


def test_vectors_of_every_layout(tools, tmp_path):
    matrix = np.array(VECTORS, np.float32)
    layouts = {
        "half": pa.array(list(matrix.astype(np.float16))),
        "large": pa.array(VECTORS, pa.large_list(pa.float32())),
        "fixed": pa.array(VECTORS, pa.list_(pa.float64(), 2)),
        "tensor": pa.FixedShapeTensorArray.from_numpy_ndarray(matrix),
    }
    file = write(pa.table({"id": [1, 2, 3], **layouts}), tmp_path / "v.parquet")

    assert "[half, large, fixed, tensor]; name those that are vectors" in tools.refused(file)
    name = tools.load(file, *(f"--vector={column}" for column in layouts))

    assert all(tools.column(name, column) == VECTORS for column in layouts)
    assert tools.types(name)["half"] == "vector of 2 float16, cosine"


def test_a_tensor_is_flattened_in_its_logical_order(tools, tmp_path):
    logical = np.arange(12, dtype=np.float32).reshape(2, 2, 3).transpose(0, 2, 1)
    prices = pa.array([1, None]).cast(pa.decimal128(21, 2)).cast(pa.decimal32(4, 2))
    tensors = pa.FixedShapeTensorArray.from_numpy_ndarray(logical)
    table = pa.table({"id": [1, 2], "v": tensors, "price": prices})

    name = tools.load(write(table, tmp_path / "t.parquet"))

    assert tools.column(name, "v") == logical.reshape(2, 6).tolist()
    assert tools.column(name, "price") == prices.to_pylist()


def test_mllibs_vectors_are_vectors(tools, tmp_path):
    lists = {"indices": pa.list_(pa.int32()), "values": pa.list_(pa.float64())}
    kind = pa.struct({"type": pa.int8(), "size": pa.int32(), **lists})
    dense = {"type": 1, "values": [1, 2, 3]}
    sparse = {"type": 0, "size": 3, "indices": [1], "values": [4]}
    table = pa.table({"id": [1, 2], "features": pa.array([dense, sparse], kind)})

    name = tools.load(write(table, tmp_path / "ml.parquet"))

    assert tools.column(name, "features") == [[1, 2, 3], [0, 4, 0]]


def test_pandas_frames(tools, tmp_path):
    frame = pd.DataFrame(
        {
            "id": [1, 2, 3, 4],
            "v": [*VECTORS, [9.0, 9.0]],
            "gap": [1965, None, 3, 4],
            "whole": [1, 2, 3, 4],
            "meta": [{"a": 1, "b": "x"}, None, {"a": 2, "b": "y"}, None],
            "kind": pd.Categorical(["oak", "elm", "oak", "ash"]),
            "at": pd.to_datetime(["2024-03-05 12:30:00.123456789"] * 4),
            "score": [0.123456789012, 0.5, 0.1, 0],
        }
    )
    frame.iloc[[0, 2, 1]].to_parquet(tmp_path / "f.parquet")
    kinds = "gap:int64 whole:float64 meta:json kind:string at:timestamp score:float32 more:date"
    name = tools.create("--vector=v:2:dot", *(f"--attribute={each}" for each in kinds.split()))

    done = tools.done("import", tmp_path / "f.parquet", "--collection", name)

    assert done.err.splitlines() == [
        f"vicinal: null in these records, as {tmp_path}/f.parquet has no such columns: [more]",
        "vicinal: column 'at': 3 values were truncated to microseconds",
        "vicinal: column 'score': 1 values were rounded to float32",
    ]
    assert tools.column(name, "gap") == [1965, None, 3]
    assert tools.column(name, "whole") == [1.0, 2.0, 3.0]
    assert json.loads(tools.column(name, "meta")[0]) == {"a": 1, "b": "x"}
    assert tools.column(name, "kind") == ["oak", "elm", "oak"]
    assert tools.column(name, "at") == [NOON.replace(tzinfo=UTC)] * 3
    assert list(tools.types(tools.load(tmp_path / "f.parquet"))) == list(frame.columns)


def test_a_range_index_with_a_name_is_a_column(tools, tmp_path):
    frame = pd.DataFrame({"v": VECTORS}, index=pd.RangeIndex(10, 15, 2, name="id"))
    frame.to_parquet(tmp_path / "range.parquet")

    assert tools.column(tools.load(tmp_path / "range.parquet"), "id") == [10, 12, 14]


def test_polars_frames(tools, tmp_path):
    frame = pl.DataFrame(
        {"v": np.array(VECTORS, np.float32), "t": pl.Series(["a", "b", None], dtype=pl.Categorical)}
    ).with_row_index("id")
    frame.write_parquet(tmp_path / "p.parquet")
    frame.write_parquet(tmp_path / "parts", partition_by="t")

    assert tools.rows(tools.load(tmp_path / "p.parquet")) == frame.to_dicts()
    assert tools.rows(tools.load(tmp_path / "parts")) == frame.to_dicts()


def test_duckdb_tables(tools, tmp_path):
    key = uuid.UUID(int=2**127 + 5)
    duckdb.sql(
        f"""COPY (SELECT '{key}'::UUID AS doc_id, [1, 1]::FLOAT[2] AS v,
              1.5::DECIMAL(18,3) AS price,
              '2024-03-05 12:30:00.123456+00'::TIMESTAMPTZ AS "at", '{{"a": [1]}}'::JSON AS meta,
              {{'a': 1, 'b': ['x']}}::VARIANT AS doc, INTERVAL 1 DAY AS span)
            TO '{tmp_path}/d.parquet'"""
    )

    message = tools.refused(tmp_path / "d.parquet")
    assert "primary-key with --key" in message
    assert "column 'span'" in message and "--ignore" in message
    name = tools.load(tmp_path / "d.parquet", "--key=doc_id", "--ignore=span", "--type=doc:json")

    [row] = tools.rows(name, "doc_id")
    assert tools.types(name)["doc_id"] == "uuid, primary key"
    assert (str(row["doc_id"]), row["v"], row["price"]) == (str(key), [1, 1], Decimal("1.5"))
    assert row["at"] == NOON.replace(tzinfo=UTC)
    assert (json.loads(row["meta"]), json.loads(row["doc"])) == ({"a": [1]}, {"a": 1, "b": ["x"]})


def test_int96_is_an_instant(tools, tmp_path):
    moments = [NOON, dt.datetime(1969, 12, 31, 23, 59, 59, 999999), dt.datetime(9999, 12, 31)]
    file = write(small(at=moments), tmp_path / "s.parquet", use_deprecated_int96_timestamps=True)

    assert tools.column(tools.load(file), "at") == [each.replace(tzinfo=UTC) for each in moments]


def test_hive_partitions_are_typed_and_unescaped(tools, tmp_path):
    table = small(
        year=[2023, None, 2024],
        place=["a/b=c%d+e", "Köln", None],
        day=[NOON.date()] * 3,
        zip=["01067", "10115", "10115"],
    )
    pq.write_to_dataset(table, tmp_path, partition_cols=["year", "place", "day", "zip"])

    assert tools.rows(tools.load(tmp_path)) == table.to_pylist()


def test_padded_partitions_fill_a_column_of_numbers(tools, tmp_path):
    pq.write_to_dataset(small(month=["01", "10", "00"]), tmp_path, partition_cols=["month"])
    name = tools.name()

    tools.done("import", tmp_path, "--as", name, "--type", "month:int32")

    assert tools.column(name, "month") == [1, 10, 0]


def test_the_unit_of_durations_is_told(tools, tmp_path):
    write(small([1], took=pa.array([1500], pa.duration("ms"))), tmp_path / "a.parquet")
    name = tools.name()

    done = tools.done("import", tmp_path / "a.parquet", "--as", name)

    assert "column 'took' holds durations, which are imported as int64 milliseconds" in done.err
    assert tools.column(name, "took") == [1500]


def test_part_files_may_differ_in_their_columns(tools, tmp_path):
    write(small([1], n=pa.array([1], pa.int32()), note=[None]), tmp_path / "part-2.parquet")
    write(small([1, 2], note=["a", "b"], n=[2**40, 2], new=[7, 8]), tmp_path / "part-10.parquet")
    (tmp_path / "README.md").write_text("about")
    (tmp_path / "lost+found").mkdir()
    write(small([9]), tmp_path / "lost+found/part-1.parquet")
    name = tools.name()

    done = tools.done("import", tmp_path, "--as", name)

    assert "README.md" in done.err
    assert "1 of 3 rows have the key [id] of an earlier row" in done.err
    assert done.out.endswith(f"imported 2 records to {name}\n")
    assert [(row["n"], row["note"], row["new"]) for row in tools.rows(name)] == [
        (2**40, "a", 7),
        (2, "b", 8),
    ]


def test_equal_names_are_matched_before_positions(tools, tmp_path):
    first = pa.table({"doc_id": [1], "chunk": [2], "text": [[1.0]], "image": [[2.0]]})
    second = pa.table({"doc": [3], "Chunk": [4], "txt": [[3.0]], "image": [[4.0]]})
    flags = ["--key=doc_id", "--key=chunk", "--vector=text", "--vector=image"]
    name = tools.load(write(first, tmp_path / "a.parquet"), *flags)

    flags = ["--key=chunk", "--key=doc", "--vector=image", "--vector=txt"]
    tools.done("import", write(second, tmp_path / "b.parquet"), "--as", name, *flags)

    assert tools.rows(name, "doc_id")[1] == {"doc_id": 3, "chunk": 4, "text": [3], "image": [4]}


def test_decimals_of_part_files_are_widened(tools, tmp_path):
    prices = [Decimal("1.50"), Decimal("123.45"), Decimal("0.125")]
    for part, price in enumerate(prices):
        columns = {"price": [price], "all": [[price]], "n": [price if part else 2**62]}
        write(small([part], **columns), tmp_path / f"part-{part}.parquet")

    name = tools.load(tmp_path)

    assert tools.types(name)["price"] == "decimal(6,3)"
    assert tools.column(name, "price") == prices
    assert tools.column(name, "all") == [[price] for price in prices]
    assert tools.column(name, "n") == [2**62, *prices[1:]]


def test_columns_that_are_left_out_are_not_read(tools, tmp_path):
    options = {"compression": "none", "write_page_checksum": True, "write_statistics": False}
    file = write(small(t=["precious"] * 3), tmp_path / "part-0.parquet", **options)
    file.write_bytes(file.read_bytes().replace(b"precious", b"previous"))

    assert tools.column(tools.load(file, "--ignore=t"), "v") == VECTORS
    write(pa.table({"t": ["none of the others"]}), tmp_path / "part-1.parquet")
    assert "part-1.parquet, row 0: column 'id'" in tools.refused(tmp_path, "--ignore=t")


def test_the_directory_of_a_delta_table_is_refused(tools, tmp_path):
    write(small(), tmp_path / "part-0.parquet")
    (tmp_path / "_delta_log").mkdir()

    assert "may hold deleted rows" in tools.refused(tmp_path)


def test_other_columns_feed_the_key_and_the_vector_of_a_collection(tools, tmp_path):
    name = tools.create("--vector=v:2:dot", "--attribute=Title:string")
    table = pa.table({"doc_id": [7], "emb": [[1.0, 2.0]], "title": ["a"], "url": ["b"]})
    file = write(table, tmp_path / "d.parquet")

    refused = tools.run("snapshot", "import", file, "--as", name, "--append").err
    done = tools.done(
        "snapshot", "import", file, "--as", name, "--append", "--key=doc_id", "--vector=emb"
    )

    assert "no column 'id'" in refused and "no column 'v'" in refused
    assert done.err == f"vicinal: left out, as '{name}' has no such fields: [url]\n"
    assert tools.rows(name) == [{"id": 7, "v": [1, 2], "Title": "a"}]


def test_null_vectors_need_a_flag(tools, tmp_path):
    file = write(pa.table({"id": [1, 2], "v": [None, [1.0, 2.0]]}), tmp_path / "n.parquet")

    message = tools.refused(file)

    assert "row 0" in message and "--nullable-vectors" in message
    assert tools.column(tools.load(file, "--nullable-vectors"), "v") == [None, [1, 2]]


def test_all_columns_that_do_not_fit_are_named_and_nothing_changes(tools, tmp_path):
    hostile = "a\nb\x1b[31m"
    flags = ["--attribute=n:int32", "--attribute=u:int64", f"--attribute={hostile}:date"]
    name = tools.create("--vector=v:2:dot", *flags)
    table = pa.table(
        {
            "id": [1, 2, None, 4, 5],
            "v": [[1.0, 1.0], [1.0, 2.0, 3.0], [1.0, 1.0], [1.0, None], [1.0, 1e39]],
            "n": [1, 1, 1, 5_000_000_000, 1],
            "u": pa.array([1, 1, 1, 1, 2**64 - 1], pa.uint64()),
            hostile: [None, "\x1b[2J", None, None, None],
            "c\rd": [0] * 5,
        }
    )
    file = write(table, tmp_path / "bad.parquet")

    outcome = tools.run("import", file, "--as", name)

    assert outcome.code == 1
    note, headline, vector, text, key, narrow, unsigned = outcome.err.splitlines()
    assert note.endswith(r"no such fields: [c\rd]")
    assert f"nothing was imported to '{name}'" in headline
    assert f"{file}, row 1: column 'v'" in vector and "dimension 3; expected 2 (3 rows)" in vector
    assert r"""row 1: column 'a\nb\u001b[31m': "\u001b[2J"; expected a date""" in text
    assert "row 2: column 'id'" in key
    assert "row 3: column 'n': 5000000000; expected a whole number from -2^31" in narrow
    assert "row 4: column 'u': 18446744073709551615; expected" in unsigned
    assert tools.rows(name) == []


def test_a_damaged_part_leaves_no_collection(tools, tmp_path):
    write(small(), tmp_path / "part-0.parquet")
    options = {"compression": "none", "write_page_checksum": True, "write_statistics": False}
    second = write(small(t=["precious"] * 3), tmp_path / "part-1.parquet", **options)
    second.write_bytes(second.read_bytes().replace(b"precious", b"previous"))

    assert f"cannot read {second} as Parquet" in tools.refused(tmp_path)


@pytest.mark.slow  # It needs a large file.
def test_a_large_append_is_one_transaction_in_which_the_highest_version_wins(tools, tmp_path):
    rows = 21_000
    ids = np.append(np.arange(rows), [0, 1])
    versions = np.append(np.full(rows, 5), [4, 6])
    vectors = [[float(i)] for i in range(len(ids))]
    good = pa.table({"id": ids, "v": vectors, "version": versions})
    name = tools.name()
    field = {"dimension": 1, "metric": "euclidean", "hnsw": {"m": 4, "efConstruction": 4}}
    tools.post(
        "/v1/collections",
        {
            "name": name,
            "shards": 2,
            "vectors": {"v": field},
            "attributes": {"version": "int64"},
            "versionField": "version",
        },
    )
    newest = pa.table({"id": [2], "v": [[-1.0]], "version": [9]})
    tools.done("import", write(newest, tmp_path / "first.parquet"), "--as", name)
    write(good, tmp_path / "parts" / "a.parquet")
    bad = write(small([7]), tmp_path / "parts" / "b.parquet")

    assert tools.run("import", tmp_path / "parts", "--as", name).code == 1
    assert tools.table(name).num_rows == 1
    bad.unlink()
    tools.done("import", tmp_path / "parts", "--as", name)

    found = tools.rows(name)
    assert len(found) == rows
    assert [row["v"] for row in found[:4]] == [[0], [rows + 1], [-1], [3]]


@pytest.fixture(scope="module")
def declared(tools, tmp_path_factory):
    """A collection with all that a table can declare, and the file that filled it."""
    table = every_type().append_column("uuid", pa.array([uuid.UUID(int=i) for i in range(3)]))
    file = write(table, tmp_path_factory.mktemp("declared") / "all.parquet")
    document = tools.document(tools.load(file, "--key=uuid", "--key=id", "--nullable-vectors"))
    document |= {"name": "declared", "comments": {"v": "of the text"}, "properties": {"a": "b"}}
    document["vectors"]["v"] |= {"metric": "dot", "hnsw": {"m": 8}}
    document["attributes"] |= {"a b.c": "varchar(9)", "who": "variant"}
    tools.post("/v1/collections", document)
    tools.done("import", file, "--as=declared")
    return file


def test_an_export_is_the_table_as_declared(tools, declared, tmp_path):
    tools.done("snapshot", "export", "declared", tmp_path / "out.parquet")

    source = pq.read_table(declared)
    export = pq.read_table(tmp_path / "out.parquet").sort_by("id")
    assert export.column_names == source.column_names
    assert [field.name for field in export.schema if not field.nullable] == ["id", "uuid"]
    same = [name for name in source.column_names if name not in ("uuid", "who")]
    assert export.select(same).to_pylist() == source.select(same).to_pylist()
    for name in ["i8", "i16", "d9", "d38", "day", "grid", "counts"]:
        assert export.schema.field(name).type == source.schema.field(name).type
    assert export.schema.field("v").type.value_type == pa.float64()
    assert export.schema.field("local").type == pa.timestamp("us")
    assert export["uuid"].to_pylist() == [str(each) for each in source["uuid"].to_pylist()]
    [who] = duckdb.sql(f"SELECT who::JSON FROM '{tmp_path}/out.parquet' WHERE id = 1").fetchall()
    assert json.loads(who[0]) == {"name": "a", "ages": [1]}


def test_an_export_recreates_its_collection(tools, declared, tmp_path):
    tools.done("snapshot", "export", "declared", tmp_path / "out.parquet")

    copy = tools.load(tmp_path / "out.parquet")

    assert tools.document(copy) == tools.document("declared") | {"name": copy}
    assert tools.rows(copy) == tools.rows("declared")


@pytest.mark.parametrize("file", ["a.jsonl", "a.tsv.gz"])
def test_an_export_as_text_has_the_values_of_every_type(tools, declared, tmp_path, file):
    copy = tools.name()
    tools.post("/v1/collections", tools.document("declared") | {"name": copy})

    tools.done("export", "declared", tmp_path / file)
    tools.done("import", tmp_path / file, "--as", copy, "--keep-nan", "--unescape-formulas")

    # Equal variants can differ in their bytes, so those are compared as DuckDB reads them.
    found, expected = (tools.table(name).sort_by("id").drop("who") for name in (copy, "declared"))
    assert found.to_pydict() == expected.to_pydict()
    tools.done("export", copy, tmp_path / "out.parquet")
    [who] = duckdb.sql(f"SELECT who::JSON FROM '{tmp_path}/out.parquet' WHERE id = 1").fetchall()
    assert json.loads(who[0]) == {"name": "a", "ages": [1]}


def test_an_export_of_the_first_release_recreates_its_collection(tools):
    file = pathlib.Path(__file__).parents[1] / "resources" / "exported-by-0.1.0.parquet"
    name = tools.name()

    done = tools.done("snapshot", "import", file, "--as", name)

    assert (done.out, done.err) == (f"imported 2 records to {name}\n", "")
    saved = json.loads(pq.read_metadata(file).metadata[b"vicinal.collection"])
    assert tools.document(name) == saved | {"name": name}
    assert tools.rows(name) == pq.read_table(file).to_pylist()
