"""Each jar on PyPI's builds of its release of Spark, in a process of its own."""

import os
import re
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
import runtimes
from lakes import ICEBERG
from maven import maven_jars
from processes import HERE, ROOT, START_SECONDS
from releases import packaged

OLDEST = "3.5.10"
SUITE = ["trial_release.py", "test_pyspark.py", "test_mllib_writes.py"]
SHOW_TABLES = """
import sys, pathlib, processes
spark = processes.start_spark("local", [sys.argv[1]], {"vec": sys.argv[2]}, pathlib.Path.cwd())
spark.sql("SHOW TABLES IN vec")
"""
WITHOUT_EXTENSIONS = """
import sys
from pyspark.sql import SparkSession
settings = {"spark.jars": sys.argv[1], "spark.ui.enabled": "false"}
spark = SparkSession.builder.master("local").config(map=settings).getOrCreate()
sys.path.append(sys.argv[1])
from vicinal_spark import knn_join
rows = spark.sql("SELECT array(1F) AS v")
for use in (spark.read.format("vicinal").load, spark.read.load, lambda: knn_join(rows, rows, "v")):
    try:
        use()
    except Exception as error:
        print("refused:", *str(error).splitlines()[:2])
"""


def unpacked(version: str) -> Path:
    """A release, laid out as installed. To install it, pip would compress its jars once more."""
    home = ROOT / "target" / "pyspark" / version
    if not home.is_dir():
        home.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=home.parent) as scratch:
            download = ["pip", "download", "--quiet", "--no-deps", f"pyspark=={version}"]
            subprocess.run([sys.executable, "-m", *download], cwd=scratch, check=True)
            tree = Path(scratch, f"pyspark-{version}")
            subprocess.run(["tar", "xf", f"{tree}.tar.gz"], cwd=scratch, check=True)
            for part in ("bin", "jars"):
                (tree / "deps" / part).rename(tree / "pyspark" / part)
            (tree / "lib").rename(tree / "pyspark" / "python" / "lib")
            tree.rename(home)
    return home


def run(
    version: str, arguments: list[str], folder: Path = HERE, **variables: str
) -> subprocess.CompletedProcess[str]:
    """Runs Python with a release of PySpark in place of the installed one."""
    home = unpacked(version)
    path = [home, *home.glob("pyspark/python/lib/py4j-*.zip"), HERE]
    runtime = runtimes.of(version)
    variables |= runtime.variables
    return subprocess.run(
        [runtime.python, *arguments],
        cwd=folder,
        env={**os.environ, **variables, "PYTHONPATH": os.pathsep.join(map(str, path))},
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        timeout=3 * START_SECONDS,
        check=False,
    )


def passing(version: str, tests: list[str], **variables: str) -> str:
    """The output of some tests, which must pass."""
    done = run(version, ["-m", "pytest", "-qs", "-p", "no:cacheprovider", *tests], **variables)
    assert done.returncode == 0, done.stdout
    return done.stdout


def test_the_oldest_release_has_every_feature_and_is_told_of_the_vector_api(
    pytestconfig: pytest.Config,
) -> None:
    [iceberg] = maven_jars(ICEBERG[3, 5], ROOT / "target/lakes")
    output = passing(
        OLDEST,
        # The trials leave out the marks that this run leaves out.
        ["trial_release.py", "trial_iceberg.py", "-m", pytestconfig.getoption("markexpr")],
        VICINAL_SPARK_MODULE="3.5",
        VICINAL_EXTRA_JAR=str(iceberg),
        VICINAL_SPARK_MASTER="local[2]",
    )

    assert output.count("spark.driver.extraJavaOptions=--add-modules=jdk.incubator.vector") == 1


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "module"),
    [
        ("3.5.0", "3.5"),
        (OLDEST, "3.5"),
        ("4.0.5", "4.0"),
        ("4.1.0", "4.1"),
        ("4.1.4", "4.1"),
        ("4.1.4", "."),
        ("4.2.0", "4.2"),
        ("4.3.0", "."),
    ],
)
def test_a_jar_runs_on_a_cluster_of_its_release(version: str, module: str) -> None:
    passing(version, SUITE, VICINAL_SPARK_MODULE=module)


@pytest.mark.slow
def test_a_repair_reads_a_database_through_jdbc() -> None:
    passing("4.2.0", ["trial_verify.py"], VICINAL_SPARK_MASTER="local[2]")


@pytest.mark.slow  # Installs Hadoop's clients of Azure and S3: releases 3.3.4, 3.4.2 and 3.5.0.
@pytest.mark.parametrize(("version", "module"), [(OLDEST, "3.5"), ("4.1.4", "."), ("4.2.0", ".")])
def test_a_search_fetches_only_its_ranges_from_azure(version: str, module: str) -> None:
    print(passing(version, ["trial_abfs.py"], VICINAL_SPARK_MODULE=module))


@pytest.mark.slow
@pytest.mark.parametrize(
    ("version", "module", "right"),
    [(OLDEST, ".", "3.5_2.12"), ("4.0.5", ".", "4.0_2.13"), ("4.1.4", "3.5", "4.1_2.13")],
)
def test_the_wrong_jar_names_the_right_one(
    version: str, module: str, right: str, node: str, tmp_path: Path
) -> None:
    done = run(version, ["-c", SHOW_TABLES, str(packaged(module)), node], tmp_path)

    assert f"io.vicinal:vicinal-spark-{right}" in done.stdout.partition("Traceback")[2], done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(("version", "right"), [(OLDEST, "3.5_2.12"), ("4.0.5", "4.0_2.13")])
def test_formats_and_joins_name_the_right_jar_without_the_extensions(
    version: str, right: str, tmp_path: Path
) -> None:
    done = run(
        version,
        ["-c", WITHOUT_EXTENSIONS, str(packaged("."))],
        tmp_path,
        SPARK_HOME=str(unpacked(version) / "pyspark"),
        SPARK_LOCAL_IP="127.0.0.1",
    )

    assert re.findall(r"refused: .*vicinal-spark-(\S+)", done.stdout) == [right] * 3, done.stdout


@pytest.mark.slow
@pytest.mark.parametrize(("version", "module"), [(OLDEST, "3.5"), ("4.2.0", ".")])
def test_stages_get_tasks_under_dynamic_allocation(version: str, module: str) -> None:
    passing(version, ["trial_allocation.py"], VICINAL_SPARK_MODULE=module)
