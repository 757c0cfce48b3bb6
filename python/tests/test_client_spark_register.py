"""The Python data source gives way to the jar, and keeps API keys out of plans and errors."""

import pyspark
import pytest
import vicinal
from client_node import ROOT, Node
from pyspark.errors import PySparkException
from spark_connect import read, session, write
from vicinal.spark import find_jar, register, search

KEY, WRONG_KEY = "a1" * 32, "b2" * 32


def test_names_the_remedy_on_an_old_spark(monkeypatch):
    monkeypatch.setattr(pyspark, "__version__", "3.5.10")
    with pytest.raises(vicinal.InvalidInputError, match=r"3.5.10; expected 4.1 or later.*jar"):
        register(None)


@pytest.mark.slow  # Starts a node.
def test_a_key_reaches_the_node_and_no_plan_or_error(jarless, tmp_path, capsys, request):
    request.addfinalizer(lambda: register(jarless))
    file = tmp_path / "admin"
    file.touch(0o600)
    file.write_text(KEY)
    rows = jarless.sql("SELECT 1L AS id, array(1F) AS vector")

    def use(frame):
        assert [row.id for row in frame.collect()] == [1]
        frame.explain(extended=True)

    with Node(tmp_path, f"access.admin-key-file={file}") as node:
        vicinal.connect(node.uri, api_key=KEY).create_collection("c", vectors={"vector": 1})
        assert register(jarless, api_key=KEY)
        write(rows, node, "c")
        use(read(jarless, node, "c").load())
        assert register(jarless, api_key=WRONG_KEY)
        use(read(jarless, node, "c", apiKey=KEY).load())
        use(read(jarless, node, "c", apiKeyFile=str(file)).load())
        use(search(rows, "c", "vector", uri=node.uri, api_key=KEY, prefix="t_"))
        with pytest.raises(PySparkException, match="AccessError") as refused:
            write(rows, node, "c", apiKey=WRONG_KEY)
        with pytest.raises(PySparkException, match="option 'ef'") as misspelt:
            read(jarless, node, "c", apiKey=KEY, ef="1").load().collect()

    shown = f"{capsys.readouterr().out} {refused.value} {misspelt.value}"
    assert shown.count("Physical Plan") >= 4
    assert KEY not in shown
    assert WRONG_KEY not in shown
    assert jarless.conf.get("spark.sql.redaction.options.regex") == "(?i)url|(?i)api-?key"


@pytest.mark.slow  # Starts Spark.
def test_the_jar_keeps_its_format_and_shows_the_same_table(jarless, node, db, name, tmp_path):
    types = {"n": "int16", "at": "timestamp", "doc": "json", "tags": "list<string>"}
    db.create_collection(name, [{"id": 1, "vector": [1.0]}], types=types)
    ours = read(jarless, node, name).load()

    with session(tmp_path, "--jars", str(find_jar(pyspark.__version__, ROOT))) as spark:
        with pytest.warns(UserWarning, match="ignores the options 'filter'"):
            assert not register(spark)
        theirs = read(spark, node, name).load()
        assert (theirs.schema, theirs.collect()) == (ours.schema, ours.collect())
        with pytest.raises(vicinal.InvalidInputError, match="jar provides the format"):
            register(spark, api_key=KEY)
