"""What Spark, Flink, Flight or the import writes, the others read with the same types and values.

The right answer is Spark's own, of a plain data frame.
"""

import json
import os
import re
import subprocess

import pyarrow.parquet as pq
import pytest
from processes import QUICK_START, ROOT, START_SECONDS
from pyarrow import flight

ROWS = """
SELECT CAST(n * 1.25 AS DECIMAL(20, 2)) AS `Net Price`, array(n + 0.5D, 2D) AS Embedding,
  smallint(n % 2) AS Part, IF(n = 1, NULL, tinyint(-n)) AS id, concat('d,', n DIV 2) AS doc,
  timestamp_ntz'2024-03-05 12:30:00.000001' AS seen, timestamp'1969-12-31 23:59:59Z' AS at,
  IF(n = 2, NULL, named_struct('City', IF(n = 3, NULL, 'Köln'),
    'on', IF(n = 0, NULL, date'2024-02-29'))) AS place,
  map('a', array(int(n), NULL)) AS sizes, array('x', NULL) AS tags, unhex('00ff') AS _op
FROM range(4) AS t(n)
"""
ROWS_IN_FLINK = """
SELECT CAST(n * 1.25 AS DECIMAL(20, 2)) AS `Net Price`, ARRAY[n + 0.5e0, 2e0] AS Embedding,
  CAST(n % 2 AS SMALLINT) AS Part, CAST(NULLIF(-n, -1) AS TINYINT) AS id,
  'd,' || CAST(n / 2 AS STRING) AS doc, TIMESTAMP '2024-03-05 12:30:00.000001' AS seen,
  CAST('1969-12-31 23:59:59' AS TIMESTAMP_LTZ(6)) AS `at`,
  CASE WHEN n <> 2 THEN CAST(
    ROW(CASE WHEN n <> 3 THEN 'Köln' END, CASE WHEN n <> 0 THEN DATE '2024-02-29' END)
    AS ROW<City STRING, `on` DATE>) END AS place,
  CAST(MAP['a', ARRAY[n, CAST(NULL AS INT)]] AS MAP<STRING, ARRAY<INT>>) AS sizes,
  ARRAY['x', CAST(NULL AS STRING)] AS tags, x'00ff' AS _op
FROM (VALUES (0), (1), (2), (3)) AS t (n)
"""
TYPES_IN_FLINK = [
    "DECIMAL(20, 2)",
    "ARRAY<DOUBLE>",
    "SMALLINT",
    "TINYINT",
    "STRING",
    "TIMESTAMP(6)",
    "TIMESTAMP_LTZ(6)",
    "ROW<`City` STRING, `on` DATE>",
    "MAP<STRING, ARRAY<INT>>",
    "ARRAY<STRING>",
    "BYTES",
]
KEY = [("doc", "ascending"), ("Part", "ascending")]


@pytest.fixture(scope="module")
def plain(spark):
    frame = spark.sql(ROWS)
    frame.writeTo("vec.by_spark").tableProperty("primary-key", "doc,Part").create()
    return frame


def vicinal(node, *words):
    done = subprocess.run(
        [ROOT / "bin" / "vicinal", *words, "--node", node.rest],
        env={**os.environ, "VICINAL_JAVA_OPTS": QUICK_START},
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stderr


def flink(node, folder, *statements):
    """The rows that statements return in the node's catalog, as Flink prints them."""
    built = ROOT / "flink-connector" / "target"
    classes = f"{built}/test-classes:{built}/classes:{(built / 'test-classpath.txt').read_text()}"
    home = os.environ.get("JAVA_HOME")
    catalog = f"CREATE CATALOG vec WITH ('type' = 'vicinal', 'uri' = '{node.uri}')"
    done = subprocess.run(
        [
            f"{home}/bin/java" if home else "java",
            *QUICK_START.split(),
            "--add-opens=java.base/java.nio=ALL-UNNAMED",
            f"-Djava.io.tmpdir={folder}",
            *["-cp", classes.strip(), "io.vicinal.flink.SqlScript", folder / "rows"],
        ],
        input=";".join([catalog, "USE CATALOG vec", *statements]),
        capture_output=True,
        encoding="utf-8",
        timeout=START_SECONDS,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return (folder / "rows").read_text(encoding="utf-8").splitlines()


def scan(node, collection):
    with flight.connect(node.uri) as client:
        ticket = flight.Ticket(json.dumps({"scan": {"collection": collection}}))
        return client.do_get(ticket).read_all()


def assert_same_in_spark(found, plain):
    assert found.dtypes == plain.dtypes
    assert found.orderBy("doc", "Part").collect() == plain.orderBy("doc", "Part").collect()


def assert_same_in_arrow(found, plain):
    expected = plain.toArrow()
    assert found.column_names == expected.column_names
    assert found.sort_by(KEY).to_pylist() == expected.sort_by(KEY).to_pylist()
    for name in ["Net Price", "Part", "id", "doc", "seen", "_op"]:
        assert found[name].type == expected[name].type
    assert found["Embedding"].type.value_type == expected["Embedding"].type.value_type


def test_flight_and_the_export_read_what_spark_wrote(spark, supervised_node, plain, tmp_path):
    vicinal(supervised_node, "snapshot", "export", "by_spark", tmp_path / "out.parquet")

    assert_same_in_arrow(scan(supervised_node, "by_spark"), plain)
    assert_same_in_arrow(pq.read_table(tmp_path / "out.parquet"), plain)
    assert_same_in_spark(spark.read.parquet(str(tmp_path / "out.parquet")), plain)


@pytest.mark.slow  # ReplaceDocumentsTest writes chunks with the same option.
def test_an_export_of_chunks_replaces_their_documents(spark, supervised_node, tmp_path):
    spark.sql(
        "CREATE TABLE vec.edited (doc BIGINT, n INT, body STRING, v ARRAY<FLOAT>)"
        " TBLPROPERTIES ('primary-key' = 'doc, n', 'partition-key' = 'doc',"
        " 'vector.v.dimension' = '1', 'chunking.text' = 'body')"
    )
    insert = "INSERT INTO vec.edited SELECT 1, int(id), '{}', array(1f), 7 FROM range({})"
    spark.sql(insert.format("former", 1))
    former = spark.table("vec.edited").collect()
    vicinal(supervised_node, "export", "edited", tmp_path / "chunks.parquet")
    spark.sql(insert.format("edit", 8))

    export = spark.read.parquet(str(tmp_path / "chunks.parquet"))
    export.writeTo("vec.edited").option("replace-documents", "true").append()

    assert spark.table("vec.edited").collect() == former


def test_spark_reads_what_flight_wrote(spark, supervised_node, plain):
    spark.sql(
        "CREATE TABLE vec.by_flight"
        " TBLPROPERTIES ('primary-key' = 'doc,Part', 'vector.Embedding.dimension' = '2')"
        " AS SELECT * FROM vec.by_spark LIMIT 0"
    )
    table = plain.toArrow()
    table = table.select(table.column_names[::-1])

    with flight.connect(supervised_node.uri) as client:
        writer, answers = client.do_put(flight.FlightDescriptor.for_path("by_flight"), table.schema)
        with writer:
            writer.write_table(table.combine_chunks())
            writer.done_writing()
            assert json.loads(answers.read().to_pybytes())["upserted"] == table.num_rows

    assert_same_in_spark(spark.table("vec.by_flight"), plain)


@pytest.mark.slow  # The tests of the tools compare imports with their sources.
def test_spark_and_flight_read_what_was_imported(spark, supervised_node, plain, tmp_path):
    files = tmp_path / "by_import"
    plain.write.parquet(str(files))

    vicinal(supervised_node, "import", files, "--key", "doc", "--key", "Part")

    assert_same_in_spark(spark.table("vec.by_import"), plain)
    assert_same_in_arrow(scan(supervised_node, "by_import"), plain)


@pytest.mark.slow  # Flink's DeclaredTablesTest reads and writes a table as Spark stores it.
def test_flink_and_spark_read_each_other(spark, supervised_node, plain, tmp_path):
    printed = flink(
        supervised_node,
        tmp_path,
        "DESCRIBE by_spark",
        "SELECT * FROM by_spark",
        "CREATE TABLE by_flink WITH ('primary-key' = 'doc,Part',"
        f" 'vector.Embedding.dimension' = '2') AS {ROWS_IN_FLINK}",
    )

    described = [re.match(r"\+I\[([^,]+), (.*?), (true|false)", line) for line in printed[2:13]]
    assert [(column[1], column[2]) for column in described] == list(
        zip(plain.columns, TYPES_IN_FLINK, strict=True)
    )
    times = "2024-03-05T12:30:00.000001, 1969-12-31T23:59:59Z"
    assert sorted(printed[13:17]) == [
        f"+I[{first}, {times}, {place}, {{a=[{n}, null]}}, [x, null], [0, -1]]"
        for n, first, place in [
            (0, "0.00, [0.5, 2.0], 0, 0, d,0", "+I[Köln, null]"),
            (1, "1.25, [1.5, 2.0], 1, null, d,0", "+I[Köln, 2024-02-29]"),
            (2, "2.50, [2.5, 2.0], 0, -2, d,1", "null"),
            (3, "3.75, [3.5, 2.0], 1, -3, d,1", "+I[null, 2024-02-29]"),
        ]
    ]
    assert_same_in_spark(spark.table("vec.by_flink"), plain)
    assert_same_in_arrow(scan(supervised_node, "by_flink"), plain)
