"""Sync from real Iceberg and Delta tables, which Spark's own reads of them judge."""

import itertools
import os
import random
import shutil
import signal
import subprocess
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from types import ModuleType

import pytest
from lakes import FEED, ICEBERG, KINDS, delete_by_equality, start_with_lakes
from life_cycle import LifeCycle, Source
from processes import HERE, START_SECONDS, SupervisedNode, first_line
from pyspark.sql import Row, SparkSession
from released_lakes import assert_syncs_continue
from releases import RELEASE

SEED = int(os.environ.get("VICINAL_SEED", random.randrange(1 << 30)))
KILLS = int(os.environ.get("VICINAL_KILLS", "3"))
STEPS = int(os.environ.get("VICINAL_STEPS", "24"))
NUMBERS = itertools.count()
ROWS = "SELECT id, array(float(id), 1f) AS v, int(id % 3) AS p, 'a' AS s FROM range(0, 60, 1, 2)"


@dataclass
class Lake:
    """A table and the collection that follows it."""

    spark: SparkSession
    module: ModuleType
    kind: str
    table: str
    collection: str

    def sql(self, *statements: str) -> None:
        """Runs statements in which $ is the table."""
        for statement in statements:
            self.spark.sql(statement.replace("$", self.table))

    def create(self, verb: str = "CREATE", rows: str = ROWS, by: str = "") -> None:
        # Delta rejects AS SELECT for a table with both column mapping and a change feed.
        self.sql(f"{verb} TABLE $ (id BIGINT, v ARRAY<FLOAT>, p INT, s STRING) USING"
                 f" {KINDS[self.kind]} {by}", f"INSERT INTO $ {rows}")

    def rows(self, table: str) -> dict[int, dict[str, object]]:
        """Without nulls, so that a new column changes no row."""
        return {
            row.id: {name: value for name, value in row.asDict().items() if value is not None}
            for row in self.spark.table(table).collect()
        }

    def sync(self, *actions: str) -> Row:
        """Syncs by one of some actions, and compares."""
        outcome = self.module.sync(self.spark, self.table, self.collection)
        assert self.rows(self.collection) == self.rows(self.table), outcome
        assert self.spark.table(self.collection).dtypes == self.spark.table(self.table).dtypes
        assert outcome.action in actions, outcome
        return outcome

    def merge(self, chance: random.Random) -> None:
        added = self.spark.table(self.table).columns[4:]
        ids = ", ".join(map(str, chance.sample(range(90), 20)))
        salt = chance.randrange(1000)
        self.sql(f"""
            MERGE INTO $ t USING (
              SELECT id, array(float(id), {salt}f) AS v, int((id + {salt}) % 3) AS p,
                if(id % 4 = 0, NULL, 's{salt}') AS s {"".join(f", map(id, 1) {c}" for c in added)}
              FROM range(90) WHERE id IN ({ids})) n ON t.id = n.id
            WHEN MATCHED AND n.p = 0 THEN DELETE WHEN MATCHED THEN UPDATE SET *
            WHEN NOT MATCHED THEN INSERT *""")

    def delete(self, chance: random.Random) -> None:
        self.sql(f"DELETE FROM $ WHERE id % 11 = {chance.randrange(11)}")

    def compact(self, _: random.Random) -> None:
        rewrite = "CALL ice.system.rewrite_data_files(table => '$', options => map({}))"
        is_delta = self.kind.startswith("delta")
        self.sql("OPTIMIZE $" if is_delta else rewrite.format("'rewrite-all', 'true'"))

    def add_column(self, _: random.Random) -> None:
        self.sql(f"ALTER TABLE $ ADD COLUMNS (c{next(NUMBERS)} MAP<BIGINT, INT>)")


Lakes = Callable[[str], Lake]


@pytest.fixture(scope="module")
def warehouse(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return tmp_path_factory.mktemp("lake")


@pytest.fixture(scope="module")
def lakes(
    node: str, warehouse: Path, vicinal_spark: ModuleType, tmp_path_factory: pytest.TempPathFactory
) -> Iterator[Lakes]:
    def lake(kind: str) -> Lake:
        if kind.startswith("iceberg") and RELEASE not in ICEBERG:
            pytest.skip("Iceberg has no runtime for this release of Spark")
        print(f"VICINAL_SEED={SEED}")
        name = f"t{next(NUMBERS)}"
        tables = {"delta_cow": f"delta.`{warehouse / name}`", "delta_dv": name}
        return Lake(spark, vicinal_spark, kind, tables.get(kind, f"ice.db.{name}"), f"vec.{name}")

    with start_with_lakes(node, tmp_path_factory.mktemp("spark"), warehouse) as spark:
        yield lake


@pytest.mark.parametrize("kind", ["iceberg_mor", "delta_cow"])
def test_continues_the_sync_of_a_release(lakes: Lakes, kind: str, tmp_path: Path) -> None:
    lake = lakes(kind)
    assert_syncs_continue(lake.spark, lake.module, kind, tmp_path)


@pytest.mark.parametrize("kind", KINDS)
def test_follows_random_statements_and_writes_only_changed_rows(lakes: Lakes, kind: str) -> None:
    lake, chance = lakes(kind), random.Random(f"{SEED}{kind}")
    lake.create(by=chance.choice(["", "PARTITIONED BY (p)"]))
    lake.sync("load")
    steps = [lake.merge, lake.delete, lake.compact, lake.add_column]
    one_by_one = [[step] for step in chance.sample(steps, 4)]

    for batch in [*one_by_one, chance.sample([*steps, lake.merge], 5)]:
        before = lake.rows(lake.collection)
        for step in batch:
            step(chance)
        outcome = lake.sync("update", "none")
        after = lake.rows(lake.collection)
        assert outcome.upserted == sum(row != before.get(key) for key, row in after.items())
        assert outcome.deleted == len(before.keys() - after.keys())
    lake.sync("none")


@pytest.mark.parametrize("kind", ["iceberg_mor", "delta_dv"])
def test_a_directory_follows_random_statements(lakes: Lakes, kind: str, tmp_path: Path) -> None:
    lake, chance = lakes(kind), random.Random(f"{SEED}{kind}")
    lake.create()

    def sync(*actions: str) -> None:
        outcome = lake.module.sync(lake.spark, lake.table, tmp_path, large_directory_megabytes=0)
        lake.spark.read.format("vicinal").load(str(tmp_path)).createOrReplaceTempView("synced")
        assert lake.rows("synced") == lake.rows(lake.table), outcome
        assert outcome.action in actions, outcome

    sync("load")
    for step in [lake.merge, lake.delete, lake.compact]:
        step(chance)
        sync("update", "none")
    assert lake.module.compact_directory(lake.spark, tmp_path).segments == 1
    sync("none")
    lake.add_column(chance)
    sync("reload")
    lake.merge(chance)
    sync("update")


@pytest.mark.parametrize("kind", ["iceberg_mor", "delta_dv"])
def test_life_cycle(
    lakes: Lakes, kind: str, warehouse: Path, supervised_node: SupervisedNode
) -> None:
    lake = lakes(kind)
    LifeCycle(Source(lake.spark, kind, warehouse), lake.module, supervised_node.rest).run(STEPS)


def test_a_copy_of_a_delta_table_with_another_history(lakes: Lakes, tmp_path: Path) -> None:
    lake = lakes("delta_cow")
    lake.create()
    copy = shutil.copytree(lake.table.split("`")[1], tmp_path / "a copy")
    lake.sql("DELETE FROM $ WHERE p = 0")
    lake.sync("load")

    lake.table = f"delta.`{copy}`"
    lake.sql("DELETE FROM $ WHERE p = 1")
    assert "another history" in lake.sync("reload").reason
    lake.table = f"delta.`{copy.rename(tmp_path / 'moved')}`"
    lake.sql("DELETE FROM $ WHERE id = 0")
    assert lake.sync("update").deleted == 1


def test_iceberg_rollback_expiry_and_replacement(lakes: Lakes) -> None:
    lake = lakes("iceberg_mor")
    lake.create()
    first = lake.sync("load").version
    lake.sql("DELETE FROM $ WHERE id % 10 = 1")
    lake.sync("update")

    lake.sql(f"CALL ice.system.rollback_to_snapshot('$', {first})")
    assert lake.sync("update").upserted == 6
    lake.sql("UPDATE $ SET s = 'b' WHERE id = 2")
    lake.sql("CALL ice.system.expire_snapshots('$', TIMESTAMP '2999-01-01 00:00:00')")
    assert "expired" in lake.sync("reload").reason
    lake.create("REPLACE", f"{ROWS} WHERE id > 4")
    assert lake.sync("update").deleted == 5
    lake.sql("DROP TABLE $", "CREATE TABLE $ (id BIGINT, v ARRAY<FLOAT>) USING iceberg")
    assert "replaced" in lake.sync("reload").reason
    lake.sql("INSERT INTO $ VALUES (1, array(1f, 1f))", "ALTER TABLE $ CREATE BRANCH audit")
    assert "empty" in lake.sync("reload").reason
    with pytest.raises(Exception, match="is a branch"):
        lake.module.sync(lake.spark, f"{lake.table}.branch_audit", "vec.branch")


def test_iceberg_identifier_fields_defaults_and_equality_deletes(lakes: Lakes) -> None:
    lake = lakes("iceberg_dv")
    columns = "id BIGINT NOT NULL, v ARRAY<FLOAT>, p INT NOT NULL, s STRING"
    lake.sql(f"CREATE TABLE $ ({columns}) USING {KINDS[lake.kind]}", f"INSERT INTO $ {ROWS}")
    lake.sql("ALTER TABLE $ SET IDENTIFIER FIELDS p, id")
    lake.sync("load")
    key = lake.spark.sql(f"SHOW TBLPROPERTIES {lake.collection} ('primary-key')").first()
    assert key.value == "id,p"

    delete_by_equality(lake.spark, lake.table, p=1)
    assert lake.sync("update").deleted == 20

    # Spark's SQL makes no initial defaults.
    iceberg = lake.spark._jvm.org.apache.iceberg
    table = iceberg.spark.Spark3Util.loadIcebergTable(lake.spark._jsparkSession, lake.table)
    text = iceberg.types.Types.StringType.get()
    table.updateSchema().addColumn("d", text, iceberg.expressions.Expressions.lit("x")).commit()
    assert "new column 'd'" in lake.sync("reload").reason


def test_delta_restore_and_replacement(lakes: Lakes) -> None:
    lake = lakes("delta_dv")
    lake.create()
    lake.sql("DELETE FROM $ WHERE id % 10 = 1")
    lake.sync("load")

    lake.sql("RESTORE TABLE $ TO VERSION AS OF 1")
    assert lake.sync("update").upserted == 6
    lake.sql("ALTER TABLE $ DROP COLUMN s")
    lake.sync("update", "reload")  # Delta's feed may refuse to span it.
    lake.sql("RESTORE TABLE $ TO VERSION AS OF 1")
    assert "new column 's'" in lake.sync("reload").reason
    lake.sql("DROP TABLE $")
    lake.create(rows=f"{ROWS} WHERE id > 4")
    assert "replaced" in lake.sync("reload").reason


def test_delta_without_a_whole_feed(lakes: Lakes) -> None:
    lake = lakes("delta_cow")
    lake.create()
    lake.sync("load")

    lake.sql(f"ALTER TABLE $ SET TBLPROPERTIES ({FEED.replace('true', 'false')})")
    lake.sql("DELETE FROM $ WHERE id = 1")
    with pytest.raises(Exception, match="has no change feed; run ") as refusal:
        lake.sync()
    lake.sql(str(refusal.value).partition("; run ")[2].splitlines()[0])
    lake.sync("reload")
    lake.sql("DELETE FROM $ WHERE id = 2", "VACUUM $ RETAIN 0 HOURS")
    lake.sync("reload")
    lake.create("REPLACE", f"{ROWS} WHERE id > 4")
    lake.sync("update", "reload")  # Some catalogs give it a new id.
    lake.create("REPLACE", by="PARTITIONED BY (p)")
    synced = lake.sync("reload").version

    # What the clean-up of the log leaves: a checkpoint and the commits from there on.
    lake.sql("DELETE FROM $ WHERE p = 1")
    lake.sql("ALTER TABLE $ SET TBLPROPERTIES ('delta.checkpointInterval' = '1')")
    for file in Path(lake.table.split("`")[1], "_delta_log").glob("0*"):
        if int(file.name.partition(".")[0]) <= synced + 1:
            file.unlink()
    lake.sync("reload")


@pytest.mark.parametrize("kind", ["iceberg_cow", "delta_dv"])
def test_duplicate_keys_and_reused_column_names(lakes: Lakes, kind: str) -> None:
    lake = lakes(kind)
    lake.create()
    lake.sync("load")

    lake.sql("INSERT INTO $ VALUES (7, array(1f, 1f), 0, 'twin')")
    with pytest.raises(Exception, match=r"several rows with the key \[id\] = \[7\]"):
        lake.sync()
    lake.sql("DELETE FROM $ WHERE s = 'twin'")
    assert lake.sync("update").deleted == 0

    before = lake.rows(lake.collection)
    lake.sql(f"SELECT * FROM vicinal_call('vec.system.create_snapshot', '{lake.collection}', 's')")
    # Delta's feed may refuse to span a drop or a rename.
    actions = ["update", "reload"] if kind == "delta_dv" else ["update"]
    lake.sql("ALTER TABLE $ DROP COLUMN s", "ALTER TABLE $ ADD COLUMNS (s STRING)")
    lake.sync(*actions)
    lake.sql("UPDATE $ SET s = 'b' WHERE id = 1", "ALTER TABLE $ RENAME COLUMN v TO w")
    lake.sql("ALTER TABLE $ RENAME COLUMN p TO v", "DELETE FROM $ WHERE id = 2")
    lake.sync(*actions)
    then = lake.spark.sql(f"SELECT * FROM {lake.collection} VERSION AS OF 's'").collect()
    assert {row.id: row.asDict() for row in then} == before

    with pytest.warns(UserWarning, match="without its snapshots"):
        lake.module.sync(lake.spark, lake.table, lake.collection, reload=True, shards=2)


def test_syncs_continuously_and_reports_its_lag(lakes: Lakes) -> None:
    lake = lakes("iceberg_cow" if RELEASE in ICEBERG else "delta_cow")
    lake.create()
    name = lake.collection.removeprefix("vec.")
    function = "SELECT * FROM vicinal_call('vec.system.sync', "
    call = "CALL vec.system.sync(" if RELEASE >= (4, 0) else function
    first = lake.spark.sql(f"{call}'{lake.table}', '{name}', map('shards', 2), '1 second')").first()
    [query] = lake.spark.streams.active
    try:
        assert (first.action, first.upserted) == ("load", 60)
        lake.sql("DELETE FROM $ WHERE id > 9")
        deadline = time.monotonic() + START_SECONDS
        while lake.spark.table(lake.collection).count() != 10:
            assert not query.awaitTermination(1)
            assert time.monotonic() < deadline
    finally:
        query.stop()
    metrics = lake.spark._jsc.sc().env().metricsSystem().getSourcesByName(query.name).head()
    assert metrics.metricRegistry().getGauges()["lagSeconds"].getValue() > 0
    lake.module.sync(lake.spark, lake.table, lake.collection, every="1 hour", reload=True).stop()


def test_a_continuous_sync_fails_once_its_collection_is_renamed(lakes: Lakes) -> None:
    lake = lakes("delta_cow")
    lake.create()
    renamed = f"{lake.collection}_old"
    query = lake.module.sync(lake.spark, lake.table, lake.collection, every="1 second")
    try:
        lake.spark.sql(f"ALTER TABLE {lake.collection} RENAME TO {renamed}")
        with pytest.raises(Exception, match=lake.collection.split(".")[-1]):
            query.awaitTermination(START_SECONDS)
    finally:
        query.stop()
    assert not lake.spark.catalog.tableExists(lake.collection)
    assert lake.module.sync(lake.spark, lake.table, renamed).action == "none"


@contextmanager
def doomed_driver(*arguments: object) -> Iterator[subprocess.Popen[str]]:
    command = [sys.executable, HERE / "lakes.py", *map(str, arguments)]
    with subprocess.Popen(
        command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True, start_new_session=True
    ) as driver:
        try:
            yield driver
        finally:
            os.killpg(driver.pid, signal.SIGKILL)


@pytest.mark.parametrize("kind", ["iceberg_mor", "delta_cow"])
def test_a_killed_driver_leaves_the_old_version_or_the_new(
    lakes: Lakes, kind: str, node: str, warehouse: Path, tmp_path_factory: pytest.TempPathFactory
) -> None:
    lake, chance = lakes(kind), random.Random(f"{SEED}{kind}")
    lake.create()
    lake.sync("load")

    def change_and_start_sync(driver: subprocess.Popen[str]) -> None:
        lake.add_column(chance)
        lake.merge(chance)
        print(lake.table, lake.collection.removeprefix("vec."), file=driver.stdin, flush=True)

    for _ in range(KILLS):
        with doomed_driver(node, tmp_path_factory.mktemp("driver"), warehouse) as driver:
            for _ in ("cold", "warm"):
                change_and_start_sync(driver)
                seconds = float(first_line(driver))
            old = lake.rows(lake.table)
            change_and_start_sync(driver)
            time.sleep(chance.uniform(0.2, 1.1) * seconds)
        left = lake.rows(lake.collection)
        assert left in (old, lake.rows(lake.table))
        print("killed", "before" if left == old else "after", "the commit")
        lake.add_column(chance)
        lake.sync("update")
