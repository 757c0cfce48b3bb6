"""One node and one Spark application for all tests, whose executor is a process of its own.

Files named trial_*.py are not collected; `bin/torture spark` and test_releases.py run them.
"""

import importlib
import os
import sys
import zipfile

import pytest

from processes import ROOT, SupervisedNode, start_spark
from releases import jar_under_test

TARGET = ROOT / "spark-datasource" / "target"


@pytest.fixture(scope="session")
def supervised_node(tmp_path_factory):
    """The node that runs while the tests do."""
    running = SupervisedNode(tmp_path_factory.mktemp("node"))
    yield running
    running.close()


@pytest.fixture(scope="session")
def node(supervised_node):
    """Its address."""
    return supervised_node.uri


@pytest.fixture(scope="session")
def jar():
    """The connector, as users get it."""
    return jar_under_test()


@pytest.fixture(scope="session")
def vicinal_spark(jar):
    """The Python module, from the jar as `--py-files` puts it on the path."""
    sys.path.append(str(jar))
    return importlib.import_module("vicinal_spark")


@pytest.fixture(scope="session")
def other_jars(tmp_path_factory):
    """What another part of a job brings: the class OlderGrpcCall, and its libraries."""
    own = tmp_path_factory.mktemp("job") / "job.jar"
    classes = TARGET / "test-classes"
    with zipfile.ZipFile(own, "w") as archive:
        for compiled in classes.glob("io/vicinal/spark/OlderGrpcCall*.class"):
            archive.write(compiled, compiled.relative_to(classes))
    return [own, *sorted(TARGET.glob("older-libraries/*.jar"))]


@pytest.fixture(scope="session")
def spark(jar, other_jars, node, tmp_path_factory):
    """A session whose catalog `vec` is the node. Its tasks are tried four times."""
    # The others come first: a class that we have as well would be theirs.
    master = os.environ.get("VICINAL_SPARK_MASTER", "local-cluster[1,2,1024]")
    extra = filter(None, [os.environ.get("VICINAL_EXTRA_JAR")])
    # Without its libraries, this jar is enough for a model behind an endpoint.
    endpoints = TARGET.parents[1].glob("embedding/target/vicinal-embedding-*.jar")
    session = start_spark(master, [*other_jars, *extra, jar, *endpoints], {"vec": node},
                          tmp_path_factory.mktemp("spark"))
    yield session
    session.stop()
