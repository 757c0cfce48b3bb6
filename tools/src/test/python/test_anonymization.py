"""Anonymized exports, read by pyarrow and compared with pyarrow.compute and hmac."""

import hmac
import json
import struct
from datetime import UTC, date, datetime, time
from decimal import Decimal
from pathlib import Path
from typing import Any

import numpy as np
import pyarrow as pa
import pyarrow.compute as pc
import pyarrow.parquet as pq
import pytest

DATA = Path(__file__).resolve().parents[5] / "shared" / "data"
SECRET = b"a secret of more than thirty-two bytes"
MOMENT = datetime(1969, 8, 17, 23, 59, 58, 120000)
UUID = "00112233-4455-6677-8899-aabbccddeeff"
# The type of a column, its value in REST, and the bytes that are hashed.
SCALARS = {
    "name": ("string", "Zoë 😀 Smith😀", "Zoë 😀 Smith😀".encode()),
    "code": ("char(6)", "ab  ", b"ab"),
    "uuid": ("uuid", UUID, UUID.encode()),
    "flag": ("boolean", True, b"true"),
    "tiny": ("int8", -125, b"-125"),
    "age": ("int32", -37, b"-37"),
    "big": ("int64", 2**63 - 1, b"9223372036854775807"),
    "price": ("decimal(9,2)", "1230.70", b"1230.7"),
    "single": ("float32", 2.75, struct.pack(">d", 2.75)),
    "double": ("float64", 0.3, struct.pack(">d", 0.3)),
    "bytes": ("binary", "AP8=", b"\x00\xff"),
    "born": ("date", "1969-08-17", b"1969-08-17"),
    "time": ("time", "08:30:00", b"08:30:00.000000"),
    "seen": ("timestamp", f"{MOMENT.isoformat()}Z", b"1969-08-17T23:59:58.120000Z"),
    "local": ("timestamp_ntz", MOMENT.isoformat(), b"1969-08-17T23:59:58.120000"),
    "a.b:c": ("string", "", b""),
}
DOCUMENT = {"to": [{"mail": "m@x", "age": 47, "ip": "::1"}, {"mail": None}, 5], "n": 2**70}
NESTED = {
    "tags": ("list<int32 nullable>", [7, None]),
    "homes": ("list<struct<street: string, zip: string>>", [{"street": "Elm", "zip": "01067"}, {}]),
    "calls": ("map<string, struct<phone: string>>", {"ann": {"phone": "5550100"}, "bob": None}),
    "labels": ("map<string, string>", {"ssn": "078-05", "mail": "m@x", "team": "red"}),
    "doc": ("json", DOCUMENT),
    "var": ("variant", DOCUMENT),
}


def slow(*cases: str) -> list[Any]:
    return [pytest.param(case, marks=pytest.mark.slow) for case in cases]


def digest(value: bytes) -> str:
    return hmac.new(SECRET, value, "sha256").hexdigest()


class Exports:
    def __init__(self, tools: Any, folder: Path) -> None:
        self.tools = tools
        self.file = folder / "out" / "export.parquet"
        self.file.parent.mkdir()
        self.key = folder / "key"
        self.key.write_bytes(SECRET + b"\r\n")

    def run(self, source: str, flags: str) -> Any:
        self.file.unlink(missing_ok=True)
        key = ["--hash-key-file", self.key] if "--hash " in flags else []
        return self.tools.run("snapshot", "export", source, self.file, *flags.split(), *key)

    def table(self, source: str, flags: str) -> pa.Table:
        outcome = self.run(source, flags)
        assert outcome.code == 0, outcome.err
        return pq.read_table(self.file)

    def person(self, source: str, flags: str) -> dict[str, Any]:
        full, empty = self.table(source, flags).sort_by("rank").to_pylist()
        assert all(empty.get(column) is None for column in SCALARS | NESTED)
        return full

    def load(self, table: pa.Table, *flags: str) -> str:
        pq.write_table(table, self.file)
        return self.tools.load(self.file, *flags)

    def noisy(self, source: str, level: float) -> np.ndarray:
        return np.stack(self.table(source, f"--noise v:{level}").sort_by("id")["v"].to_numpy())


@pytest.fixture
def exports(tools: Any, tmp_path: Path) -> Exports:
    return Exports(tools, tmp_path)


@pytest.fixture(scope="module")
def people(tools: Any) -> str:
    name = tools.name()
    columns = SCALARS | NESTED | {"rank": ("int32", 0)}
    definition = {
        "name": name,
        "vectors": {"v": {"dimension": 2, "metric": "dot"}},
        "attributes": {column: each[0] for column, each in columns.items()},
        "properties": {"source": "patients"},
    }
    tools.post("/v1/collections", definition)
    values = [{column: each[1] for column, each in columns.items()}, {"rank": 1}]
    records = [
        {"id": 42 + i, "vectors": {"v": [1, 2]}, "attributes": each}
        for i, each in enumerate(values)
    ]
    tools.post(f"/v1/collections/{name}/records", {"records": records})
    tools.post(f"/v1/collections/{name}/snapshots", {"name": "s"})
    return f"{name}@s"


def test_every_type_and_the_id_are_hashed_as_hmac_does(exports: Exports, people: str) -> None:
    expected = {column: digest(each[2]) for column, each in SCALARS.items()} | {"id": digest(b"42")}
    row = exports.person(people, " ".join(f"--hash {column}" for column in expected))
    assert {column: row[column] for column in expected} == expected
    content = exports.file.read_bytes()
    assert [each for each in (SECRET, b"Smith", b"patients") if each in content] == []
    copy = exports.tools.load(exports.file)
    assert exports.tools.column(copy, "id") == sorted(map(digest, [b"42", b"43"]))


def test_masks_show_neither_a_length_nor_a_whole_value(exports: Exports, people: str) -> None:
    expected = {"name:last2": "****h😀", "big:last4": "****5807", "code:last2": "****"}
    expected |= dict.fromkeys(["bytes", "double", "born", "flag"], "****")
    row = exports.person(people, " ".join(f"--mask {rule}" for rule in expected))
    assert {rule: row[rule.partition(":")[0]] for rule in expected} == expected


def test_generalized_values_keep_their_types(exports: Exports, people: str) -> None:
    expected = {
        "name:first5": "Zoë 😀",
        "tiny:10": -128,
        "age:10": -40,
        "big:1000": 2**63 - 808,
        "price:0.25": Decimal("1230.50"),
        "single:0.5": 2.5,
        "double:0.1": 0.3,
        "born:quarter": date(1969, 7, 1),
        "time:hour": time(8),
    }
    row = exports.person(people, " ".join(f"--generalise {rule}" for rule in expected))
    assert {rule: row[rule.partition(":")[0]] for rule in expected} == expected
    assert pq.read_schema(exports.file).types == exports.table(people, "").schema.types


@pytest.mark.parametrize("unit", ["week", *slow("year", "month", "day", "minute", "second")])
def test_times_are_floored_as_pyarrow_does(exports: Exports, people: str, unit: str) -> None:
    row = exports.person(people, f"--generalize seen:{unit} --generalize local:{unit}")
    floor = pc.floor_temporal(pa.scalar(MOMENT), unit=unit).as_py()
    assert (row["local"], row["seen"]) == (floor, floor.replace(tzinfo=UTC))


def test_paths_reach_into_every_nested_type(exports: Exports, people: str) -> None:
    flags = (
        "--hash tags --drop homes.street --generalize homes.zip:first2 --hash calls.@key"
        " --mask calls.*.phone:last2 --drop labels.ssn --hash `labels`.mail --drop v --hash id"
    )
    for column in ("doc", "var"):
        flags += f" --hash {column}.to.mail --generalize {column}.to.age:10 --drop {column}.*.ip"
    row = exports.person(people, flags)
    assert "v" not in row
    assert row["id"] == digest(b"42")
    assert row["tags"] == [digest(b"7"), None]
    assert row["homes"] == [{"zip": "01"}, {"zip": None}]
    assert dict(row["calls"]) == {digest(b"ann"): {"phone": "****00"}, digest(b"bob"): None}
    assert dict(row["labels"]) == {"mail": digest(b"m@x"), "team": "red"}
    document = DOCUMENT | {"to": [{"mail": digest(b"m@x"), "age": 40}, {"mail": None}, 5]}
    assert json.loads(row["doc"]) == json.loads(row["var"]) == document


def test_the_command_names_what_no_rule_has_reached(exports: Exports, people: str) -> None:
    told = exports.run(people, "--mask homes.zip --drop calls --mask labels --drop doc.n").err
    assert "tags, homes.street, keys in labels without a rule for @key, the rest of doc," in told


def test_the_order_of_rows_does_not_tell_a_hidden_id(exports: Exports) -> None:
    source = exports.load(pa.table({"id": range(400), "v": [[1.0, i] for i in range(400)]}))
    ids = [vector[1] for vector in exports.table(source, "--drop id")["v"].to_pylist()]
    assert sorted(ids) == list(range(400))
    assert abs(np.corrcoef(ids, range(400))[0, 1]) < 0.5


@pytest.mark.parametrize("rule", ["--mask", *slow("--hash", "--drop")])
def test_a_changed_key_loses_no_row_in_an_import(exports: Exports, rule: str) -> None:
    table = pa.table({"v": [[1.0, 2.0]] * 3, "n": [1, 1, 2], "user": ["alice", "bobby", "alice"]})
    source = exports.load(table, "--key", "user", "--key", "n", "--partition-key", "user")
    exported = exports.table(source, f"{rule} user")
    assert ("row_number" in exported.column_names) == (rule != "--hash")
    rows = exports.tools.table(exports.tools.load(exports.file)).to_pylist()
    assert len(rows) == 3
    assert "alice" not in str(rows)


@pytest.mark.parametrize(
    ("flags", "message"),
    [
        ("--drop Name", "no column 'Name'; did you mean 'name'?"),
        ("--mask homes.stret", "did you mean 'street'?"),
        ("--mask name.first", "no field 'first' in string"),
        ("--drop labels.snn", "no record has a value there"),
        ("--hash doc.to.Mail", "no record has a value there"),
        ("--drop homes --hash homes.zip", "names the same values"),
        ("--mask calls.@key", "keys must stay distinct"),
        ("--generalize name:10", "not for string"),
        ("--generalize born:hour", "not for date"),
        ("--generalize age:0.5", "a multiple of 1"),
        ("--generalize doc.to:10", "record 42: --generalize doc.to:10: not for string"),
        ("--hash v", "not for vectors"),
        ("--noise age:1", "dense vectors"),
        ("--noise v:0", "above 0"),
        ("--hash=id", "--hash-key-file"),
    ],
)
def test_a_mistake_leaves_no_file(exports: Exports, people: str, flags: str, message: str) -> None:
    outcome = exports.run(people, flags)
    assert outcome.code != 0
    assert message in outcome.err
    assert list(exports.file.parent.iterdir()) == []


def test_noise_has_the_level_of_each_vector_and_never_repeats(exports: Exports) -> None:
    vectors = np.ones((2, 8192), "float32") * np.array([[1], [1000]], "float32")
    source = exports.load(pa.table({"id": [0, 1], "v": list(vectors)}))
    noise = np.vstack([exports.noisy(source, 0.5) / vectors - 1 for _ in range(2)])
    # Each bound is nine standard errors or more.
    assert noise.std(axis=1) == pytest.approx(0.5, abs=0.05)
    assert noise.mean(axis=1) == pytest.approx(0, abs=0.05)
    assert np.corrcoef(noise) == pytest.approx(np.eye(4), abs=0.1)


def nearest(queries: np.ndarray, base: np.ndarray, metric: str) -> np.ndarray:
    products, lengths = queries @ base.T, np.linalg.norm(base, axis=1)
    distances = -products / lengths if metric == "cosine" else lengths**2 - 2 * products
    return np.argsort(distances, axis=1)[:, :10]


@pytest.mark.slow
@pytest.mark.skipif(not DATA.is_dir(), reason=f"the data sets are not in {DATA}")
@pytest.mark.parametrize("metric", ["cosine", "euclidean"])
def test_noise_costs_recall_before_it_hides_a_record(exports: Exports, metric: str) -> None:
    """Prints the table of docs/operations/anonymization.md."""
    if metric == "cosine":
        movies = pq.read_table(DATA / "movies/movie_embeddings.parquet")
        vectors = np.stack(movies["embedding"].to_numpy())
    else:
        rows = np.fromfile(DATA / "ann/sift-5k/base.bvecs", "uint8").reshape(-1, 132)
        vectors = rows[:, 4:].astype("float32")
    held_out = np.random.default_rng(1).permutation(len(vectors)) < 500
    queries, base = vectors[held_out], vectors[~held_out]
    source = exports.load(pa.table({"id": range(len(base)), "v": list(base)}))
    truth = nearest(queries, base, metric)
    for level in (0.1, 0.25, 0.5, 1, 2, 4):
        noisy = exports.noisy(source, level)
        recall = (nearest(queries, noisy, metric)[:, :, None] == truth[:, None]).sum() / truth.size
        linked = (nearest(noisy[:500], base, metric)[:, 0] == np.arange(500)).mean()
        print(f"{metric}, level {level}: recall@10 {recall:.2f}, re-identified {linked:.0%}")
        assert recall < 0.5 or linked > 0.9
