"""What bin/release makes of a clone of HEAD runs the README's examples on PyPI's engines."""

import json
import os
import re
import shutil
import subprocess
import sys
import venv
import zipfile
from collections.abc import Iterator
from pathlib import Path
from xml.etree import ElementTree

import pyspark
import pytest
from installation import ROOT, Installation, readme_example

# Builds all jars twice.
pytestmark = pytest.mark.slow

VERSION = "9.8.7"
CHANGES = """
SET 'execution.target' = 'local';
SET 'rest.bind-port' = '0';
SET 'table.dml-sync' = 'true';
CREATE VIEW changes AS SELECT id, CAST(v AS ARRAY<FLOAT>) AS embedding, lang FROM (VALUES
  ('a', ARRAY[1, 0, 0], 'en'), ('b', ARRAY[0, 1, 0], 'de'), ('c', ARRAY[0, 1, 1], 'en'))
  AS t (id, v, lang);
"""
USER_POM = """<project>
<modelVersion>4.0.0</modelVersion>
<groupId>user</groupId><artifactId>user</artifactId><version>1</version>
<repositories><repository><id>release</id><url>{}/repository</url></repository></repositories>
<dependencies><dependency>
  <groupId>io.vicinal</groupId><artifactId>vicinal-client</artifactId><version>{}</version>
</dependency></dependencies>
</project>
"""
SPARK_JOB = """
import os

sql = spark.sql
sql("CREATE TABLE vec.docs (id STRING, embedding ARRAY<FLOAT>, lang STRING)"
    " TBLPROPERTIES ('vector.embedding.dimension' = '2')")
sql("INSERT INTO vec.docs VALUES"
    " ('a', array(1, 0), 'en'), ('b', array(0, 1), 'de'), ('c', array(1, 1), 'en')")
sql("CREATE TEMPORARY VIEW queries AS SELECT 'north' AS word, array(0F, 1F) AS embedding")
print(sql(os.environ["EXAMPLE"]).collect())
"""


def build_release(clone: Path) -> Path:
    subprocess.run(["git", "clone", "--quiet", ROOT.as_uri(), clone], check=True)
    subprocess.run([clone / "bin/release", VERSION, "--url", "https://example.org/v"], check=True)
    return clone / "target/release"


@pytest.fixture(scope="module")
def release(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build_release(tmp_path_factory.mktemp("clone"))


@pytest.fixture
def installed(release: Path, tmp_path: Path) -> Iterator[Installation]:
    yield Installation(release / f"vicinal-{VERSION}.tar.gz", tmp_path)
    shutil.rmtree(tmp_path)


def published(release: Path, artifact: str, ending: str = ".jar") -> Path:
    return release / f"repository/io/vicinal/{artifact}/{VERSION}/{artifact}-{VERSION}{ending}"


def test_two_builds_have_equal_checksums(release: Path, tmp_path: Path) -> None:
    subprocess.run(["sha256sum", "--check", "--quiet", "SHA256SUMS"], cwd=release, check=True)
    again = build_release(tmp_path)

    assert (again / "SHA256SUMS").read_text() == (release / "SHA256SUMS").read_text()


def test_the_poms_are_complete_and_need_nothing_unpublished(release: Path) -> None:
    artifacts = {folder.name for folder in (release / "repository/io/vicinal").iterdir()}
    engines = ["flink-1.20", "flink-2.2", "flink-2.3", "spark-3.5_2.12"]
    engines += ["spark-4.0_2.13", "spark-4.1_2.13", "spark-4.2_2.13"]
    libraries = ["client", "langchain4j", "spring-ai"]
    assert {f"vicinal-{name}" for name in [*libraries, *engines]} <= artifacts
    for artifact in artifacts:
        pom = ElementTree.parse(published(release, artifact, ".pom"))
        required = ["name", "description", "url", "licenses", "developers", "scm"]
        assert [name for name in required if pom.find(f"{{*}}{name}") is None] == [], artifact
        named = {element.text for element in pom.iterfind(".//{*}artifactId")}
        assert {name for name in named if name.startswith("vicinal")} <= artifacts


def test_it_says_what_it_contains(release: Path, installed: Installation) -> None:
    with zipfile.ZipFile(published(release, "vicinal-flink-1.20")) as jar:
        notices = jar.read("META-INF/THIRD-PARTY-NOTICES.txt").decode()
    components = json.loads((release / f"vicinal-{VERSION}.cdx.json").read_bytes())["components"]
    listed = tuple(f"{each['name']}-{each['version']}" for each in components)
    jars = {jar.name for jar in installed.launcher.parents[1].rglob("*.jar")}

    assert VERSION in installed.vicinal("--version")
    assert re.search(r"protobuf-java:\S+  BSD-3-Clause", notices)
    assert "Redistribution and use in source and binary forms" in notices
    assert {name for name in jars if not name.startswith(listed)} == set()


def test_a_user_of_the_client_gets_the_versions_that_were_tested(
    release: Path, installed: Installation
) -> None:
    (installed.home / "pom.xml").write_text(USER_POM.format(release.as_uri(), VERSION))
    subprocess.run(
        ["./mvnw", "--quiet", "--file", installed.home, "dependency:3.9.0:copy-dependencies",
         f"-Dmaven.repo.local={installed.home}/m2",
         f"-Dmaven.repo.local.tail={Path.home()}/.m2/repository"], cwd=ROOT, check=True)
    resolved = {jar.name for jar in installed.home.glob("target/dependency/netty-*.jar")}

    assert resolved
    assert resolved <= {jar.name for jar in installed.launcher.parents[1].rglob("*.jar")}


def test_the_wheel_finds_the_connector_beside_it(release: Path, installed: Installation) -> None:
    wheel = release / f"vicinal-{VERSION}-py3-none-any.whl"
    pip = [sys.executable, "-m", "pip", "install", "--no-index", "--no-deps", "--target", "."]
    subprocess.run([*pip, wheel], cwd=installed.home, check=True)
    program = "import vicinal.spark; print(vicinal.__version__, vicinal.spark.find_jar('3.5.0'))"
    done = installed.run(sys.executable, "-c", program)

    assert done.stdout == f"{VERSION} {published(release, 'vicinal-spark-3.5_2.12')}\n"
    assert wheel.name in (release / "SHA256SUMS").read_text()


def test_the_readme_runs_on_the_wheels_alone(release: Path, installed: Installation) -> None:
    # Copies, since the client also looks for jars beside its wheel.
    wheels = [shutil.copy(wheel, installed.home) for wheel in release.glob("*.whl")]
    venv.create(installed.home / "venv", symlinks=True)
    python = installed.home / "venv/bin/python"
    pip = [sys.executable, "-m", "pip", "--python", python, "install", "--no-compile"]
    subprocess.run([*pip, *wheels, "pandas", "pyspark"], check=True)
    activated = {"PATH": f"{python.parent}:{installed.environment['PATH']}"}

    search = installed.run(python, "-c", readme_example("create_collection"), **activated)
    join = installed.run(
        python, "-c", readme_example("knn_join"), **activated, SPARK_LOCAL_IP="127.0.0.1")

    assert search.returncode == 0 and "Alien" in search.stdout, search.stdout
    pairs = sorted(re.findall(r"(Heat|Alien)\|.*(Heat|Alien)\|", join.stdout))
    titles = ["Alien", "Heat"]
    assert pairs == [(query, target) for query in titles for target in titles], join.stdout


def test_spark_takes_the_connector_from_the_repository(
    release: Path, installed: Installation
) -> None:
    (installed.home / "job.py").write_text(SPARK_JOB)
    home = Path(pyspark.__file__).parent
    with installed.node() as (_, flight):
        done = installed.run(
            home / "bin/pyspark", "--master", "local[1]",
            "--repositories", f"{release.as_uri()}/repository",
            "--packages", f"io.vicinal:vicinal-spark-4.2_2.13:{VERSION}",
            "--conf", "spark.ui.enabled=false",
            "--conf", "spark.sql.catalog.vec=io.vicinal.spark.VicinalCatalog",
            "--conf", f"spark.sql.catalog.vec.uri={flight}",
            PYSPARK_DRIVER_PYTHON_OPTS="-i", PYTHONSTARTUP="job.py",
            EXAMPLE=readme_example("APPROX NEAREST"),
            # In place of the public repositories: the connector needs none.
            DEFAULT_ARTIFACT_REPOSITORY=installed.home.as_uri(),
            SPARK_HOME=str(home), SPARK_LOCAL_IP="127.0.0.1", PYSPARK_PYTHON=sys.executable)

    assert "[Row(word='north', id='c')]" in done.stdout, done.stdout


def install_flink(minor: str) -> Path:
    """The release that a module is compiled for, with the part of the client that PyPI lacks."""
    properties = dict(re.findall(r"<(flink\d*).version>(.*)<", (ROOT / "pom.xml").read_text()))
    version = properties.get(f"flink{minor.replace('.', '')}", properties["flink"])
    home = ROOT / f"flink-connector/target/flink-{version}"
    script = ROOT / "flink-connector/src/test/scripts/flink-home"
    subprocess.run([script, version, home], check=True)
    subprocess.run(
        ["./mvnw", "--quiet", "--non-recursive", "dependency:copy", f"-DoutputDirectory={home}/opt",
         f"-Dartifact=org.apache.flink:flink-sql-gateway:{version}"], cwd=ROOT, check=True)
    return home


@pytest.mark.parametrize(("minor", "other"), [("1.20", "2.3"), ("2.2", "1.20"), ("2.3", "1.20")])
def test_the_sql_client_of_flink_runs_with_its_jar_and_is_told_of_a_wrong_one(
    release: Path, installed: Installation, minor: str, other: str
) -> None:
    client = install_flink(minor) / "bin/sql-client.sh"

    def run_with(jar: str) -> str:
        return installed.run(
            client, "embedded", "--jar", published(release, f"vicinal-flink-{jar}"),
            "--file", "job.sql",
            # Flink's scripts do not start on Java 25.
            JAVA_HOME=os.environ["JAVA17_HOME"], FLINK_LOG_DIR=str(installed.home)).stdout

    with installed.node() as (rest, flight):
        example = readme_example("'connector' = 'vicinal'").replace("grpc://127.0.0.1:8741", flight)
        (installed.home / "job.sql").write_text(CHANGES + example)
        assert f"replace it with io.vicinal:vicinal-flink-{minor}" in run_with(other)
        output = run_with(minor)
        assert "[ERROR]" not in output, output
        names = {}
        exec(readme_example("urlopen").replace("http://127.0.0.1:8740", rest), names)

    assert [neighbor["id"] for neighbor in names["neighbors"]] == ["a", "c"]
