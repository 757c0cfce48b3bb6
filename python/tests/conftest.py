import uuid

import length_reranker
import pytest
import spark_connect
import vicinal
import vicinal.spark
from client_node import Node, Proxy

# These need packages that bin/test lacks: test_client_installed.py runs them.
collect_ignore = ["frameworks"]


@pytest.fixture(scope="session")
def node(tmp_path_factory):
    folder = tmp_path_factory.mktemp("node")
    with (
        length_reranker.serving(folder) as model,
        Node(folder, f"reranking.models={model.parent}") as running,
    ):
        yield running


@pytest.fixture(scope="session")
def db(node):
    with vicinal.connect(node.uri, timeout=120, retry_for=120) as database:
        yield database


@pytest.fixture
def name(db):
    """Of a collection that goes with the test."""
    chosen = f"c{uuid.uuid4().hex}"
    yield chosen
    db.drop_collection(chosen, missing_ok=True)


@pytest.fixture
def proxy(node):
    running = Proxy(node.port)
    yield running
    running.close()


@pytest.fixture
def small_batches(monkeypatch):
    monkeypatch.setattr("vicinal._upload.MAX_BATCH_ROWS", 10)
    monkeypatch.setattr("vicinal._search.MAX_BATCH_QUERIES", 10)


@pytest.fixture(scope="session")
def jarless(tmp_path_factory):
    """A session of Spark Connect, with no jar and no extension."""
    with spark_connect.session(tmp_path_factory.mktemp("spark")) as spark:
        assert vicinal.spark.register(spark)
        yield spark
