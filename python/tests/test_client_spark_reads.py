"""Without the jar, Spark reads from a collection what it reads from a plain table."""

import re

import pytest
import vicinal
from client_node import example
from pyspark.errors import PySparkException
from spark_connect import read, write
from vicinal.spark import search

# For each column: its type in the collection, its type in Spark, and values in Spark's SQL.
COLUMNS = {
    'it\'s "a".b': (
        "string",
        "STRING",
        r"""'a' | 'A' | '' | 'O\'Neil' | '50%' | '5_x' | 'a\\b' | 'a ' | '\uFFFD' | '\uFF5E' |"""
        r""" '😀' | 'a\nb' | 'a\u0000'""",
    ),
    "and": ("int64", "BIGINT", "0 | -1 | 7 | 9223372036854775807 | -9223372036854775808"),
    "Tiny": ("int8", "TINYINT", "-128 | 0 | 5"),
    "f": ("float32", "FLOAT", "0.1 | 'NaN' | '-0.0' | 0 | 'Infinity' | 16777216 | -2.5"),
    "d": ("float64", "DOUBLE", "0.1 | 'NaN' | '-0.0' | '-Infinity' | 2e23 | '4.9e-324' | 0"),
    "price": ("decimal(20,8)", "DECIMAL(20,8)", "0.1 | 0 | 0.00000001 | -123456789012.12345678"),
    "wide": ("decimal(38,0)", "DECIMAL(38,0)", f"{10**37} | {10**37 + 1}"),
    "seen": ("boolean", "BOOLEAN", "true | false"),
    "day": ("date", "DATE", "'2024-02-29' | '1969-12-31' | '1500-03-01'"),
    "at": ("timestamp", "TIMESTAMP", "'2024-03-01 00:00:00.000001' | '2024-03-01' | '1950-01-01'"),
    "local": ("timestamp_ntz", "TIMESTAMP_NTZ", "'2024-03-01 03:00:00' | '2024-03-01'"),
    "clock": ("time", "TIME(6)", "'10:00:00.000001'"),
    "folded": ("string collate UTF8_LCASE", "STRING COLLATE UTF8_LCASE", "'Oslo' | 'oslo' | 'x'"),
    "doc": ("json", "STRING", """'null' | '{"a":1}'"""),
    "uid": ("uuid", "STRING", "'00000000-0000-0000-0000-00000000000a'"),
    "bytes": ("binary", "BINARY", "X'00FF' | X''"),
    "tags": ("list<string nullable>", "ARRAY<STRING>", "array('a', NULL) | array()"),
    "counts": ("map<string, int32>", "MAP<STRING, INT>", "map('a', 1, 'b', NULL) | map()"),
    "who": (
        'struct<"first name": string, born: int32>',
        "STRUCT<`first name`: STRING, born: INT>",
        "struct('Ann', 1950) | struct(NULL, NULL) | struct('Bo', 2000)",
    ),
    "any": ("variant", "VARIANT", """parse_json('{"a":[1]}') | 7"""),
    "nested": (
        "list<struct<m: map<string, time>, x: variant, n: int32 not null> nullable>",
        "ARRAY<STRUCT<m: MAP<STRING, TIME(6)>, x: VARIANT, n: INT>>",
        "array(struct(map('a', TIME '01:02:03'), parse_json('1'), 1), NULL) |"
        " array(struct(NULL, NULL, 2))",
    ),
    "v": (None, "ARRAY<FLOAT>", "array(1, 0.5) | array(0, -1)"),
}
TEXT = '`it\'s "a".b`'
ROWS = 45

PUSHED = [
    rf"{TEXT} IN ('O\'Neil', 'a', 'a\\b')",
    "NOT (`and` <=> 7) AND f > CAST(0.1 AS FLOAT)",
    "at > TIMESTAMP '2024-03-01 00:00:00'",
]
MORE_PUSHED = [
    "who.born IS NULL",
    f"{TEXT} > '～'",
    f"{TEXT} <> 'a'",
    f"{TEXT} = ''",
    rf"{TEXT} = 'a\u0000'",
    f"startswith({TEXT}, '5_')",
    rf"NOT contains({TEXT}, '\\')",
    f"endswith({TEXT}, '%')",
    f"endswith({TEXT}, 'b')",
    "`AND` NOT IN (7, -9223372036854775808)",
    "tiny <= 0",
    "f = CAST(0.1 AS FLOAT)",
    "f >= 0",
    "d = 0",
    "d IN (2e23, 4.9e-324, 0.1D)",
    "NOT (d < 0.1D)",
    "price IN (0.1, 0.00000001, -123456789012.12345678)",
    "seen <> true",
    "day < DATE '2024-02-29'",
    "local = TIMESTAMP_NTZ '2024-03-01 03:00:00'",
    "who.`first name` <=> 'Ann'",
    "`the key` >= 'k3'",
]
KEPT = [f"folded = 'OSLO' AND wide = {10**37 + 1}"]
MORE_KEPT = [
    "d = double('NaN')",
    "f < float('Infinity')",
    "`and` IN (7, NULL)",
    "doc IS NOT NULL",
    "uid <> '00000000-0000-0000-0000-00000000000A'",
    "day = DATE '1500-03-01'",
    f"{TEXT} < CAST(X'FF' AS STRING)",
    "bytes = X''",
    "tiny = 5 OR seen",
    "who IS NULL",
]


def slow(cases):
    return [pytest.param(each, marks=pytest.mark.slow) for each in cases]


@pytest.fixture(scope="module")
def plain(jarless, node, db):
    """The rows that the collection `typed_rows` has, with a null in each column."""
    columns = ["concat('k', id) AS `the key`"]
    for name, (_, kind, values) in COLUMNS.items():
        casts = [f"CAST({each} AS {kind})" for each in [*values.split(" | "), "NULL"]]
        columns.append(f"array({', '.join(casts)})[id % {len(casts)}] AS `{name}`")
    frame = jarless.range(0, ROWS, numPartitions=2).selectExpr(*columns)
    types = {name: each[0] for name, each in COLUMNS.items() if each[0]}
    vectors = {"v": vicinal.Vector(2, nullable=True)}
    db.create_collection(
        "typed_rows", key="the key", vectors=vectors, types={"the key": "string", **types}, shards=3
    )
    write(frame, node, "typed_rows")
    yield frame
    db.drop_collection("typed_rows")


def keys(frame):
    return sorted(row[0] for row in frame.select("the key").collect())


def filters_in_spark(frame, capsys):
    frame.explain()
    return bool(re.search(r"\bFilter ", capsys.readouterr().out))


def texts(frame, columns):
    listed = ", ".join(f"`{each}`" for each in columns)
    rows = frame.selectExpr(f"binary(string(struct({listed})))").collect()
    return sorted(row[0] for row in rows)


def test_every_type_comes_back_as_it_was_written(jarless, node, plain):
    frame = read(jarless, node, "typed_rows").load()

    assert dict(frame.dtypes) == dict(plain.dtypes)
    assert texts(frame, plain.columns) == texts(plain, plain.columns)


@pytest.mark.slow
def test_every_type_passes_through_both_sides_of_a_join(jarless, node, plain):
    columns = {"query_columns": plain.columns, "columns": plain.columns, "prefix": "t_"}
    options = {"filter": "\"the key\" = 'k1'", "left_outer": True, **columns}
    queries = plain.where("v IS NOT NULL OR seen IS NULL")
    one = jarless.sql("SELECT array(1F, 1F) AS q")

    left = search(queries, "typed_rows", "v", uri=node.uri, **options)
    right = search(one, "typed_rows", "q", uri=node.uri, k=ROWS, columns=plain.columns)

    assert texts(left, plain.columns) == texts(queries, plain.columns)
    assert texts(right, plain.columns) == texts(plain.where("v IS NOT NULL"), plain.columns)


@pytest.mark.parametrize("condition", [*PUSHED, *slow(MORE_PUSHED)])
def test_a_pushed_filter_means_what_it_means_in_spark(condition, jarless, node, plain, capsys):
    frame = read(jarless, node, "typed_rows", pushFilters=True).load().where(condition)
    expected = keys(plain.where(condition))

    assert 0 < len(expected) < ROWS
    assert keys(frame) == expected
    assert not filters_in_spark(frame, capsys)


@pytest.mark.parametrize("condition", [*KEPT, *slow(MORE_KEPT)])
def test_other_filters_stay_in_spark(condition, jarless, node, plain, capsys):
    frame = read(jarless, node, "typed_rows", pushFilters=True).load().where(condition)
    expected = keys(plain.where(condition))

    assert 0 < len(expected) < ROWS
    assert keys(frame) == expected
    assert filters_in_spark(frame, capsys)


def test_a_dataframe_serves_several_queries(jarless, node, plain):
    options = {"columns": "SEEN, the key", "filter": '"Tiny" >= 0'}
    frame, expected = read(jarless, node, "typed_rows", **options).load(), plain.where("tiny >= 0")

    assert frame.columns == ["seen", "the key"]
    assert keys(frame.where("seen").union(frame.where("NOT seen"))) == keys(
        expected.where("seen IS NOT NULL")
    )
    assert keys(frame) == keys(expected)


@pytest.mark.slow
def test_spark_still_keeps_pushed_filters_for_other_queries(jarless, node, plain):
    """Once this fails, `push-filters` can be the default on that release of Spark."""
    frame = read(jarless, node, "typed_rows", pushFilters=True).load()

    seen = keys(frame.where("seen"))

    assert keys(frame) == seen != keys(plain)


@pytest.mark.slow
def test_a_snapshot_is_read_by_shard_and_the_present_by_one_task(jarless, node, db, name):
    points = db.create_collection(name, {"id": range(60), "vector": [[1.0]] * 60}, shards=3)
    points.create_snapshot("monday")
    points.delete(range(50))

    def tasks_and_ids(frame):
        tasks, ids = zip(*frame.selectExpr("spark_partition_id()", "id").collect(), strict=True)
        return len(set(tasks)), sorted(ids)

    assert tasks_and_ids(read(jarless, node, name).load()) == (1, [*range(50, 60)])
    by_option = read(jarless, node, name, versionAsOf="monday")
    by_name = read(jarless, node, f"{name}@monday").schema("id BIGINT")
    assert tasks_and_ids(by_option.load()) == tasks_and_ids(by_name.load()) == (3, [*range(60)])


@pytest.mark.slow
def test_a_column_whose_type_has_changed_fails_the_read(jarless, node, db, name):
    db.create_collection(name, [{"id": 1, "n": 1, "vector": [1.0]}])
    frame = read(jarless, node, name).load()
    assert [row.n for row in frame.collect()] == [1]

    db.create_collection(name, [{"id": 1, "n": "2", "vector": [1.0]}], if_exists="replace")

    with pytest.raises(PySparkException, match="column 'n' as bigint: its type is string"):
        frame.collect()


@pytest.mark.slow
def test_sparse_fields_are_hidden_unless_shown(jarless, node, db, name):
    words = {"indices": [3], "values": [0.5]}
    row = {"id": 1, "vector": [1.0], "words": words}
    db.create_collection(name, [row], types={"words": "sparse"})

    assert read(jarless, node, name).load().columns == ["id", "vector"]
    [shown] = read(jarless, node, name, sparseVectors="shown").load().collect()
    assert shown.asDict(recursive=True) == row


@pytest.mark.parametrize(
    ("options", "message"),
    [
        ({"timestampAsOf": "2026-01-01"}, "(?i)option 'timestampAsOf'.*NAME@TIME"),
        *(
            pytest.param(*each, marks=pytest.mark.slow)
            for each in [
                ({"ef": "9"}, "option 'ef'.*Remove it, or use the connector's jar"),
                ({"push-filters": "yes"}, "'push-filters' is 'yes'; expected one of false, true"),
                ({"columns": "sen"}, "column 'sen'; expected one of"),
                ({"filter": "sen"}, "sen"),
                ({"api-key-file": "absent"}, "'api-key-file' is 'absent'; expected a file"),
            ]
        ),
    ],
)
def test_refuses_an_option_that_it_cannot_apply(options, message, jarless, node, plain):
    with pytest.raises(PySparkException, match=message):
        read(jarless, node, "typed_rows", **options).load().collect()


def test_the_example_of_the_manual(jarless, node, db, name):
    program = example("docs/spark/without-jar.md", "register")
    program = program.replace("grpc://127.0.0.1:8741", node.uri).replace('"docs"', repr(name))
    variables = {"spark": jarless}

    exec(program, variables)

    assert sorted(map(tuple, variables["english"].collect())) == [(1,), (2,)]
    [nearest] = variables["nearest"].collect()
    distance = pytest.approx(1 - 1.04**-0.5, abs=1e-6)
    assert nearest.asDict() == {"question": "boat", "id": 1, "lang": "en", "_distance": distance}
