"""A driver that is killed before one commit, after a second, and within the commit of an epoch."""

import os
import signal
import subprocess
import sys
import time
from contextlib import ExitStack, closing

import pytest

import killed_driver
from processes import HERE, START_SECONDS
from sabotage import CommitTrap

GOOD = [number for number in range(200) if number % 100 != 7]
REFUSED = ["107", "7"]


def ids(spark, table):
    return sorted(row.id for row in spark.table(table).select("id").collect())


def letters(spark, folder):
    return sorted(row.key for row in spark.read.schema("key STRING").json(str(folder)).collect())


@pytest.fixture(scope="module")
def folder(spark, jar, supervised_node, tmp_path_factory):
    """What the driver has left."""
    folder = tmp_path_factory.mktemp("driver")
    for table in ("uncommitted", "committed", "replayed"):
        spark.sql(f"CREATE TABLE vec.{table} ({killed_driver.COLUMNS})"
                  " TBLPROPERTIES ('vector.v.dimension' = '1', 'shards' = '2')")
    (spark.range(0, 200, 1, 2).selectExpr("id", "if(id % 100 = 7, NULL, array(1f)) AS v")
     .write.parquet(str(folder / "source")))
    with ExitStack() as stack:
        traps = [stack.enter_context(closing(CommitTrap(supervised_node, delivers=delivers)))
                 for delivers in (False, True, True)]
        driver = subprocess.Popen(
            [sys.executable, HERE / "killed_driver.py", jar, folder, *(t.uri for t in traps)],
            cwd=folder, start_new_session=True)
        try:
            deadline = time.monotonic() + START_SECONDS
            while not (all(trap.sprung.wait(1) for trap in traps)
                       and ids(spark, "vec.committed") and ids(spark, "vec.replayed")):
                assert driver.poll() is None and time.monotonic() < deadline
        finally:
            os.killpg(driver.pid, signal.SIGKILL)
            driver.wait()
    return folder


def test_before_its_commit_a_job_leaves_nothing_and_can_be_run_again(spark, folder):
    assert ids(spark, "vec.uncommitted") == []
    assert letters(spark, folder / "job-letters") == []

    killed_driver.append(spark, folder, "vec.uncommitted")

    assert ids(spark, "vec.uncommitted") == GOOD
    assert letters(spark, folder / "job-letters") == REFUSED


def test_after_its_commit_a_job_is_all_there(spark, folder):
    assert ids(spark, "vec.committed") == GOOD


def test_an_epoch_whose_commit_spark_has_not_noted_is_not_applied_again(spark, folder):
    first_epoch = ids(spark, "vec.replayed")
    assert len(first_epoch) == 99
    assert not (folder / "checkpoint" / "commits" / "0").exists()
    # Upserts that were applied twice would not show otherwise.
    spark.sql(f"DELETE FROM vec.replayed WHERE id = {first_epoch[0]}")

    killed_driver.stream(spark, folder, "vec.replayed")

    assert ids(spark, "vec.replayed") == [number for number in GOOD if number != first_epoch[0]]
    assert letters(spark, folder / "stream-letters") == REFUSED
