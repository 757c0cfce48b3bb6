"""Syncs documents from real Iceberg, and counts the texts that are paid for.

VICINAL_EXTRA_JAR names the jars of Iceberg and of the embedder, with a comma between them.
"""

import checksum_endpoint
import pytest

# Each of the three paragraphs fills more than half of a chunk.
DOCUMENTS = """
    SELECT id, concat_ws('\n\n', transform(sequence(1, 3),
        n -> concat('Part ', n, ' of ', id, repeat(' pump', 32), '.'))) AS body,
      {title} AS title, 2000 AS year
    FROM range(0, {count}, 1, 1)"""


@pytest.fixture(scope="module", autouse=True)
def catalog(spark, tmp_path_factory):
    spark.conf.set("spark.sql.catalog.docs", "org.apache.iceberg.spark.SparkCatalog")
    spark.conf.set("spark.sql.catalog.docs.type", "hadoop")
    spark.conf.set("spark.sql.catalog.docs.warehouse", str(tmp_path_factory.mktemp("lake")))


@pytest.fixture
def paid():
    return []


@pytest.fixture
def model(tmp_path, paid):
    with checksum_endpoint.serve(tmp_path / "model", paid.extend) as folder:
        yield {"embed-model": str(folder)}


def create(spark, table, count=4, title="'Manual'"):
    rows = DOCUMENTS.format(count=count, title=title)
    spark.sql(f"CREATE TABLE docs.db.{table} USING iceberg AS {rows}")


def load(spark, vicinal_spark, table, model):
    options = {"embed": "body", "chunking.tokens": 64, "chunking.overlap": 0, **model}
    return vicinal_spark.sync(spark, f"docs.db.{table}", f"vec.{table}", options)


def assert_has_each_paragraph(spark, table, text, other):
    stored = spark.sql(f"SELECT id, {other}, {text}, embedding FROM vec.{table}").collect()
    paragraphs = f"SELECT id, {other}, explode(split({text}, '\n\n')) FROM docs.db.{table}"
    assert sorted(map(tuple, stored)) == sorted(
        (*row, checksum_endpoint.vector(row[2])) for row in spark.sql(paragraphs).collect())


def test_follows_a_swap_of_the_chunked_column(spark, vicinal_spark, model, paid):
    create(spark, "swapped")
    load(spark, vicinal_spark, "swapped", model)
    for rename in ("title TO x", "body TO title", "x TO body"):
        spark.sql(f"ALTER TABLE docs.db.swapped RENAME COLUMN {rename}")
    vicinal_spark.sync(spark, "docs.db.swapped", "vec.swapped", model)
    spark.sql("UPDATE docs.db.swapped SET title = 'Oil it.' WHERE id = 1")

    vicinal_spark.sync(spark, "docs.db.swapped", "vec.swapped", model)

    assert_has_each_paragraph(spark, "swapped", text="title", other="body")
    assert paid[12:] == ["Oil it."]


def test_a_reload_after_a_rename_embeds_nothing(spark, vicinal_spark, model, paid):
    create(spark, "replaced")
    load(spark, vicinal_spark, "replaced", model)
    spark.sql("ALTER TABLE docs.db.replaced RENAME COLUMN body TO content")
    spark.sql("CREATE OR REPLACE TABLE docs.db.replaced USING iceberg AS"
              " SELECT id, content, string(year) AS year FROM docs.db.replaced")

    done = vicinal_spark.sync(spark, "docs.db.replaced", "vec.replaced", model)

    assert_has_each_paragraph(spark, "replaced", text="content", other="year")
    assert (done.embedded, len(paid)) == (0, 12)


def test_an_invalid_last_row_fails_before_any_text_is_paid(spark, vicinal_spark, model, paid):
    create(spark, "broken", count=1500, title="if(id = 1499, CAST(X'FF' AS STRING), 'Manual')")

    with pytest.raises(Exception, match="1499"):
        load(spark, vicinal_spark, "broken", model)
    assert paid == []

    spark.sql("UPDATE docs.db.broken SET title = 'Mended' WHERE id = 1499")
    load(spark, vicinal_spark, "broken", model)
    assert_has_each_paragraph(spark, "broken", text="body", other="title")
    assert len(paid) == 4500
