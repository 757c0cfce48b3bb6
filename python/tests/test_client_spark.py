"""PySpark gets the jar of its release."""

import os
import shlex
import subprocess
import sys
from pathlib import Path

import pytest
import vicinal
from client_node import QUICK_JVM, ROOT, example
from vicinal.spark import configure, find_jar

JARS = {
    "3.5.10": "spark-datasource/3.5/target/vicinal-spark-3.5_2.12-0.1.0-SNAPSHOT.jar",
    "4.1.0": "vicinal-spark-0.2.0.jar",
    "4.2.0": "repository/io/vicinal/a/0.10.0/vicinal-spark-4.2_2.13-0.10.0.jar",
    "4.3.0": "repository/io/vicinal/a/0.10.0/vicinal-spark-4.2_2.13-0.10.0.jar",
}


def test_each_release_gets_its_newest_jar(tmp_path):
    for jar in [*JARS.values(), "vicinal-spark-1.0.0-tests.jar", "vicinal-spark-0.2.0-rc1.jar"]:
        (tmp_path / jar).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / jar).touch()
    for version, jar in JARS.items():
        assert find_jar(version, tmp_path) == tmp_path.resolve() / jar
    with pytest.raises(vicinal.InvalidInputError, match=r"vicinal-spark-4.0_2.13.*-Pengines"):
        find_jar("4.0.5", tmp_path)
    with pytest.raises(vicinal.InvalidInputError, match=r"Spark 3.4.1; expected one of 3.5"):
        find_jar("3.4.1", tmp_path)


@pytest.mark.parametrize(
    ("arguments", "theirs"),
    [
        ("", "a.jar,b.jar"),
        ("--properties-file other.conf", "file:/c.jar"),
        ("--conf spark.jars=d.jar", "d.jar"),
        ("--jars=e.jar -c spark.jars=d.jar", "e.jar"),
    ],
)
def test_configure_keeps_the_settings_of_the_launch(arguments, theirs, tmp_path, monkeypatch):
    import pyspark.sql

    (tmp_path / "spark-defaults.conf").write_text(
        "spark.jars  a.jar,\\\n  b.jar \n# spark.jars no.jar\nspark.sql.extensions=Delta\n"
    )
    (tmp_path / "other.conf").write_text("spark.jars = file\\:/c.jar\nspark.sql.extensions: Delta")
    jar = tmp_path.resolve() / "ours.jar"
    jar.touch()
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("SPARK_CONF_DIR", str(tmp_path))
    monkeypatch.setenv("PYSPARK_SUBMIT_ARGS", f"{arguments} pyspark-shell")
    monkeypatch.setattr(pyspark, "__version__", "3.5.10")
    monkeypatch.setattr(pyspark.SparkContext, "_jvm", None)

    options = configure(configure(pyspark.sql.SparkSession.Builder(), jar=jar), jar=jar)._options

    both = f"{theirs},{jar.as_uri()}"
    assert options["spark.jars"] == both
    assert options["spark.sql.extensions"] == "Delta,io.vicinal.spark.VicinalSparkExtensions"
    launched = shlex.split(os.environ["PYSPARK_SUBMIT_ARGS"])
    assert launched == [*arguments.replace(theirs, both).split(), "pyspark-shell"]


KEY = "spark.sql.catalog.vec.api-key"


@pytest.mark.parametrize("source", ["environment", "argument", "later setting"])
def test_the_command_line_of_spark_submit_has_no_key(source, tmp_path, monkeypatch):
    import pyspark.java_gateway
    import pyspark.sql

    def refuse(command, **_):
        raise ChildProcessError(*command)

    for name in ("_jvm", "_gateway", "_active_spark_context"):
        monkeypatch.setattr(pyspark.SparkContext, name, None)
    monkeypatch.setattr(pyspark.sql.SparkSession, "_instantiatedSession", None)
    monkeypatch.setattr(pyspark.java_gateway, "Popen", refuse)
    monkeypatch.setenv("PYSPARK_SUBMIT_ARGS", "pyspark-shell")
    monkeypatch.delenv("PYSPARK_GATEWAY_PORT", raising=False)
    monkeypatch.setenv("VICINAL_API_KEY", "vicinal_secret environment")
    (tmp_path / "ours.jar").touch()
    key = None if source == "environment" else "vicinal_secret argument"
    builder = configure(pyspark.sql.SparkSession.Builder(), jar=tmp_path / "ours.jar", api_key=key)
    if source == "later setting":
        builder.config(KEY, "vicinal_secret later setting")

    with pytest.raises(ChildProcessError, match="spark-submit") as launch:
        builder.getOrCreate()

    [file] = [Path(w.split("=", 1)[1]) for w in launch.value.args if w.startswith(f"{KEY}-file=")]
    assert "vicinal_secret" not in " ".join(launch.value.args)
    assert file.read_text() == f"vicinal_secret {source}"
    assert os.name == "nt" or file.stat().st_mode & 0o077 == 0


@pytest.mark.parametrize(
    ("jar", "remote"), [("vicinal-spark-0.2.0.jar", None), ("ours.jar", "sc://127.0.0.1")]
)
def test_who_cannot_read_a_key_file_gets_the_key(jar, remote, tmp_path, monkeypatch):
    import pyspark.sql

    monkeypatch.setattr(pyspark.SparkContext, "_jvm", None)
    monkeypatch.setattr(pyspark.sql.SparkSession.Builder, "getOrCreate", lambda b: dict(b._options))
    monkeypatch.setenv("PYSPARK_SUBMIT_ARGS", "pyspark-shell")
    (tmp_path / jar).touch()
    builder = configure(pyspark.sql.SparkSession.Builder(), jar=tmp_path / jar, api_key="secret")

    settings = (builder.remote(remote) if remote else builder).getOrCreate()

    assert settings[KEY] == "secret"
    assert f"{KEY}-file" not in settings


@pytest.mark.slow
def test_the_session_of_the_manual_reads_and_joins_a_collection(node, db, name, tmp_path):
    db.create_collection(name, {"id": [1], "title": ["Alien"], "embedding": [[1.0, 0.0]]})
    program = example("docs/python/integrations.md", "SparkSession")
    program = program.replace("grpc://127.0.0.1:8741", node.uri).replace("vec.films", f"vec.{name}")
    environment = {
        **os.environ,
        "PYTHONPATH": os.pathsep.join([str(ROOT / "python/src"), os.getenv("PYTHONPATH", "")]),
        "SPARK_LOCAL_IP": "127.0.0.1",
        "SPARK_SUBMIT_OPTS": QUICK_JVM,
        "PYSPARK_SUBMIT_ARGS": "--conf spark.ui.enabled=false pyspark-shell",
    }
    # As when the cell of a notebook is run again.
    command = [sys.executable, "-c", program * 2]
    shown = subprocess.check_output(command, cwd=tmp_path, env=environment, text=True)
    assert shown.count("Alien") == 4
