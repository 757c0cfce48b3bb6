"""Exported files, as other programs read them."""

import csv
import datetime as dt
import json
from decimal import Decimal
from math import inf, nan

import duckdb
import numpy as np
import pyarrow as pa
import pyarrow.csv
import pyarrow.json
import pyarrow.parquet as pq
import pytest

FORMULAS = ["=1+1", "+49 30", "-x", "@SUM(A1)", "\t=1", " =1", "'=1"]
TEXTS = [*FORMULAS, "'tis", 'a "b",\r\nc;\\', "Ä 🦆", "", None]
MOMENT = dt.datetime(2024, 3, 5, 12, 0, 0, 1, dt.UTC)
TABLE = pa.table(
    {
        "=text": TEXTS,
        "sku": [2**53 + n for n in range(12)],
        "x": [nan, -inf, -0.1, None] * 3,
        "price": [Decimal("-0.00000001"), None] * 6,
        "at": [MOMENT, MOMENT.replace(microsecond=0), None] * 4,
        "ok": [True, False, None] * 4,
        "v": pa.array([[0.1, n * 1e-9] for n in range(12)], pa.list_(pa.float32())),
    }
)


@pytest.fixture(scope="module")
def source(tools, tmp_path_factory):
    file = tmp_path_factory.mktemp("export") / "source.parquet"
    pq.write_table(TABLE, file)
    return tools.load(file, "--key=sku", "--shards=2")


def assert_same(table, expected=TABLE):
    """By their texts, in which NaN equals itself."""
    assert repr(table.cast(expected.schema).sort_by("sku").to_pylist()) == repr(
        expected.to_pylist()
    )


def test_pyarrow_reads_each_format(tools, source, tmp_path):
    for file in ("a.parquet", "a.csv"):
        tools.done("export", source, tmp_path / file, "--no-escape-formulas")
    # From release 27 on, it reads no spelling of NaN in JSON.
    tools.done("export", source, tmp_path / "a.jsonl.gz", "--drop=x")
    nulls = pyarrow.csv.ConvertOptions(
        null_values=[""], strings_can_be_null=True, quoted_strings_can_be_null=False
    )
    text = pyarrow.csv.read_csv(tmp_path / "a.csv", convert_options=nulls)

    assert_same(pq.read_table(tmp_path / "a.parquet"))
    assert_same(pyarrow.json.read_json(tmp_path / "a.jsonl.gz"), TABLE.drop("x"))
    assert_same(text.set_column(6, "v", [list(map(json.loads, text["v"].to_pylist()))]))


@pytest.mark.parametrize(
    ("file", "reader"),
    [
        ("a.parquet", "read_parquet(?)"),
        ("a.jsonl", "read_json(?)"),
        ("a.csv.zst", "read_csv(?, allow_quoted_nulls = false)"),
    ],
)
def test_duckdb_reads_each_format(tools, source, tmp_path, file, reader):
    tools.done("export", source, tmp_path / file, "--no-escape-formulas")

    query = f"SELECT * REPLACE (v::FLOAT[] AS v) FROM {reader}"
    assert_same(pa.table(duckdb.sql(query, params=[str(tmp_path / file)])))


def test_a_formula_stays_text_and_an_import_restores_it(tools, source, tmp_path):
    file = tmp_path / "a.csv"

    assert "8 texts got a leading '" in tools.done("export", source, file).err

    with open(file, newline="", encoding="utf-8") as lines:
        rows = sorted(csv.DictReader(lines), key=lambda row: row["sku"])
    assert [row["'=text"] for row in rows[:8]] == [*(f"'{each}" for each in FORMULAS), "'tis"]
    assert rows[2]["x"] == "-0.1"
    assert "--unescape" in tools.done("import", file, "--key=sku", "--as", tools.name()).err
    assert_same(tools.table(tools.load(file, "--key=sku", "--unescape-formulas", "--keep-nan")))


@pytest.mark.parametrize("file", ["a.parquet", "a.jsonl", "a.csv"])
def test_a_filter_and_columns_combine_with_anonymization(tools, source, tmp_path, file):
    def exported(*flags):
        tools.done("export", source, tmp_path / file, "--overwrite", "--filter=x = -0.1", *flags)
        return pa.table(duckdb.sql(f"FROM '{tmp_path / file}'"))

    assert_same(exported("--columns=OK, at"), TABLE.take([2, 6, 10]).select(["sku", "ok", "at"]))
    masked = exported("--columns=v,sku", "--mask=sku")
    assert (masked.column_names[:2], masked["sku"].to_pylist()) == (["v", "sku"], ["****"] * 3)


@pytest.mark.parametrize("file", ["a.jsonl", "a.csv"])
def test_sparse_vectors_and_json_come_back(tools, tmp_path, file):
    names = tools.name(), tools.name()
    fields = {"vectors": {"v": {"dimension": 1, "metric": "dot"}}, "sparse": {"s": {}}}
    for name in names:
        tools.post("/v1/collections", {"name": name, **fields, "attributes": {"j": "json"}})
    rows = [
        {"id": n, "v": [1], "s": {"indices": [n], "values": [0.1]} if n else None, "j": value}
        for n, value in enumerate([{"a\n": [None, 2**70, "🦆"]}, "=1", -5, "NA", None])
    ]
    (tmp_path / "rows.json").write_text(json.dumps(rows))
    tools.done("import", tmp_path / "rows.json", "--as", names[0])

    tools.done("export", names[0], tmp_path / file)
    tools.done("import", tmp_path / file, "--as", names[1])

    assert tools.rows(names[1]) == tools.rows(names[0])


def test_snapshot_export_says_that_it_writes_parquet(tools, source, tmp_path):
    command = "snapshot", "export", source, tmp_path / "a.csv"

    assert "will hold Parquet" in tools.done(*command).err
    assert_same(pq.read_table(tmp_path / "a.csv"))
    tools.done(*command, "--overwrite", "--format=csv", "--filter=FALSE", "--columns=ok")
    assert (tmp_path / "a.csv").read_bytes() == b'"sku","ok"\r\n'


@pytest.mark.parametrize(
    ("file", "flag", "message"),
    [
        ("a.xlsx", "--overwrite", "or pass --format"),
        ("a.npy", "--overwrite", "expected parquet, jsonl or csv"),
        ("a.csv", "--columns=prize", "'price'"),
        ("a.csv.gz", "--filter=prize > 1", "no field 'prize'"),
    ],
)
def test_a_refused_export_leaves_nothing(tools, source, tmp_path, file, flag, message):
    outcome = tools.run("export", source, tmp_path / file, flag)

    assert outcome.code != 0 and message in outcome.err
    assert list(tmp_path.iterdir()) == []
    assert "vicinal-export" not in tools.done("snapshot", "list", source).out


@pytest.mark.parametrize(
    ("file", "column"),
    [
        ("a.parquet", "text"),
        ("a.csv", "v"),
        # The cases of CSV also write text.
        pytest.param("a.jsonl.gz", "text", marks=pytest.mark.slow),
        ("older.csv", "text"),
    ],
)
def test_a_flipped_bit_fails_the_export_and_leaves_no_file(tools, tmp_path, file, column):
    source, folder = tmp_path / "source.parquet", tmp_path / "out"
    texts = [f"{file}-{n:03}" for n in range(600)]
    vectors = np.random.default_rng(list(file.encode())).random((600, 2), np.float32)
    pq.write_table(pa.table({"id": range(600), "text": texts, "v": list(vectors)}), source)
    name = tools.load(source, "--shards=2")
    tools.post(f"/v1/collections/{name}/flush", {})
    last = tools.table(name)[column][-1].as_py()  # The export reads a sound shard before it.
    flip(tools.data, last.encode() if column == "text" else np.float32(last).tobytes())
    folder.mkdir()
    (folder / "older.csv").write_text("sound")

    outcome = tools.run("export", name, folder / file, "--overwrite")

    assert (outcome.code, outcome.out) == (6, ""), outcome
    assert outcome.err.count("damaged file") == 1 and "stays for a day" in outcome.err, outcome
    assert {each.name: each.read_text() for each in folder.iterdir()} == {"older.csv": "sound"}


def flip(data, value):
    """Changes one bit of a value in place, where the node's mapping of the segment shows it."""
    [file] = [each for each in data.glob("**/segment-*/*") if value in each.read_bytes()]
    with open(file, "r+b") as opened:
        opened.seek(file.read_bytes().index(value))
        opened.write(bytes([value[0] ^ 1]))
