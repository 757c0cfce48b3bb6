"""A job that is planned while its application has no executor."""

from pathlib import Path

from processes import start_spark

SLOTS = 6


def test_a_directory_is_built_on_the_cores_that_the_job_may_get(jar: Path, tmp_path: Path) -> None:
    settings = {
        "spark.dynamicAllocation.enabled": "true",
        "spark.dynamicAllocation.minExecutors": "0",
        "spark.dynamicAllocation.maxExecutors": "1",
        "spark.executor.cores": str(SLOTS),
    }
    path = str(tmp_path / "index")
    with start_spark(f"local-cluster[1,{SLOTS},1024]", [jar], {}, tmp_path, settings) as spark:
        assert spark.sparkContext.defaultParallelism < SLOTS
        rows = spark.range(0, 2500, 1, 3).selectExpr("id", "array(float(id), 2F) AS v")

        rows.write.format("vicinal").save(path)

        # Each task has built one segment, and a scan has one partition for each.
        stored = spark.read.format("vicinal").load(path)
        assert stored.rdd.getNumPartitions() == SLOTS
        assert stored.count() == 2500
