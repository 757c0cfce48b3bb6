"""Without the jar, a job of Spark is atomic, and a stream writes exactly once."""

import json
import shutil

import pytest
from pyspark.errors import PySparkException
from spark_connect import write
from vicinal._spark_source import VicinalSource


@pytest.fixture
def notes(db, name):
    row = {"id": -1, "text": "old", "vector": [1.0]}
    return db.create_collection(name, [row], shards=2)


def texts(collection):
    return {row["id"]: row["text"] for row in collection.scan()}


def rows(spark, count, text="string(id)"):
    columns = ["array(1F) AS vector", "int(id) AS ID", f"{text} AS text"]
    return spark.range(0, count, numPartitions=2).selectExpr(*columns)


def register_failing(spark, failures, owner_file):
    """The format `failing`: the first attempts of task 1 stage other rows, and then fail."""

    class Failing(VicinalSource):
        @classmethod
        def name(cls):
            return "failing"

        def writer(self, schema, overwrite):
            import pyarrow as pa
            from pyspark import TaskContext

            writer = super().writer(schema, overwrite)
            stage = writer._destination.stage

            class Writer(type(writer)):
                def write(self, iterator):
                    task = TaskContext.get()
                    if task.partitionId() == 0 or task.attemptNumber() >= failures:
                        return super().write(iterator)
                    staged = stage(self._owner, [pa.record_batch({"id": [-2], "vector": [[1]]})])
                    owner_file.write_text(staged.owner)
                    raise OSError(f"lost after {len(staged.parts)} batch")

            return Writer(writer._destination)

    spark.dataSource.register(Failing)


def test_a_retried_task_writes_only_the_rows_of_its_last_attempt(jarless, node, notes, tmp_path):
    register_failing(jarless, 1, tmp_path / "owner")

    write(rows(jarless, 40), node, notes.name, format="failing")

    assert texts(notes) == {-1: "old", **{each: str(each) for each in range(40)}}
    assert notes._action("list-parts", owner=(tmp_path / "owner").read_text())["parts"] == []


def test_a_failed_overwrite_changes_nothing(jarless, node, notes, tmp_path):
    register_failing(jarless, 2, tmp_path / "owner")

    with pytest.raises(PySparkException, match="lost after 1 batch"):
        write(rows(jarless, 40), node, notes.name, "overwrite", "failing")

    assert texts(notes) == {-1: "old"}


@pytest.mark.slow
def test_an_aborted_job_discards_its_batches(jarless, node, notes, tmp_path):
    register_failing(jarless, 2, tmp_path / "owner")

    with pytest.raises(PySparkException, match="lost after 1 batch"):
        write(rows(jarless, 40).where("id >= 20"), node, notes.name, format="failing")

    assert notes._action("list-parts", owner=(tmp_path / "owner").read_text())["parts"] == []


@pytest.mark.slow
def test_an_overwrite_replaces_all_records_and_the_last_row_wins(jarless, node, notes):
    repeated = rows(jarless, 40).selectExpr("id % 3 AS id", "text", "vector")

    write(repeated, node, notes.name, "overwrite", writeMode="atomic")
    assert texts(notes) == {0: "39", 1: "37", 2: "38"}
    write(repeated.limit(0), node, notes.name)
    assert notes.count() == 3
    write(repeated.limit(0), node, notes.name, "overwrite")
    assert notes.count() == 0


@pytest.mark.slow
@pytest.mark.parametrize(
    ("columns", "options", "message"),
    [
        (["*"], {"on-error": "skip"}, "option 'on-error'.*use the connector's jar"),
        (["*"], {"replaceWhere": "id = 1"}, "(?i)option 'replaceWhere'"),
        (["*"], {"vector-models": "vector"}, "'vector-models' is 'vector'; expected pairs"),
        (["id", "text"], {}, "missing column 'vector'"),
        (["*", "1 AS txet"], {}, "unknown column 'txet'"),
        (["*", "TIMESTAMP_NTZ '2024-01-01' AS at"], {}, "time zone. Cast it to timestamp"),
        (["id", "if(id = 39, array(1F, 2F), vector) AS vector"], {}, "vector"),
    ],
)
def test_a_refused_write_changes_nothing(columns, options, message, jarless, node, notes):
    notes.add_columns({"at": "timestamp"})

    with pytest.raises(PySparkException, match=message):
        write(rows(jarless, 40).selectExpr(*columns), node, notes.name, "overwrite", **options)

    assert texts(notes) == {-1: "old"}


class Stream:
    """Writes each file of a folder as a micro-batch."""

    def __init__(self, spark, node, collection, folder):
        self.files, self.checkpoint = folder / "files", folder / "checkpoint"
        self.files.mkdir()
        source = spark.readStream.schema("id BIGINT, text STRING").json(str(self.files))
        self.rows = source.selectExpr("*", "array(1F) AS vector")
        self.options = {"uri": node.uri, "collection": collection.name}

    def run(self, added=None, mode="append", **options):
        if added is not None:
            lines = (json.dumps({"id": key, "text": text}) for key, text in added.items())
            (self.files / f"{len([*self.files.iterdir()])}.json").write_text("\n".join(lines) + " ")
        writer = self.rows.writeStream.format("vicinal").outputMode(mode).trigger(availableNow=True)
        writer.options(**self.options, **options, checkpointLocation=str(self.checkpoint))
        query = writer.start()
        query.awaitTermination()
        return [each.batchId for each in query.recentProgress]

    def forget_commit(self, batch):
        """As if the driver had died between the collection's commit and its own."""
        for file in (self.checkpoint / "commits").glob(f"*{batch}*"):
            file.unlink()


@pytest.fixture
def stream(jarless, node, notes, tmp_path):
    return Stream(jarless, node, notes, tmp_path)


def test_a_replayed_micro_batch_has_no_effect(stream, notes):
    stream.run({1: "a", 2: "b"})
    assert texts(notes) == {-1: "old", 1: "a", 2: "b"}
    notes.delete([1])
    stream.forget_commit(0)

    assert stream.run({3: "c"}) == [0, 1]

    assert texts(notes) == {-1: "old", 2: "b", 3: "c"}


@pytest.mark.slow
def test_a_new_checkpoint_at_the_same_path_is_no_replay(stream, notes):
    stream.run({1: "a"})
    shutil.rmtree(stream.checkpoint)

    assert stream.run({2: "b"}) == [0]

    assert texts(notes) == {-1: "old", 1: "a", 2: "b"}


@pytest.mark.slow
def test_an_old_checkpoint_is_refused(stream, notes, tmp_path):
    stream.run({1: "a"})
    shutil.copytree(stream.checkpoint, tmp_path / "old")
    stream.run({2: "b"})
    stream.run({3: "c"})
    stream.checkpoint = tmp_path / "old"

    with pytest.raises(PySparkException, match=r"micro-batch 1: .* already has micro-batch 2"):
        stream.run({4: "d"})

    assert 4 not in texts(notes)


@pytest.mark.slow
def test_a_rollback_stops_the_stream_and_an_empty_micro_batch_does_not(stream, db, notes):
    stream.run({1: "a"})
    assert stream.run({}) == [1]
    notes.create_snapshot("before")
    stream.run({2: "b"})
    db.restore(f"{notes.name}@before", notes.name, replace=True)

    with pytest.raises(PySparkException, match="lacks micro-batches 2 to 2"):
        stream.run({3: "c"})
    assert texts(notes) == {-1: "old", 1: "a"}

    stream.run(onReplacedCollection="warn")
    assert texts(notes) == {-1: "old", 1: "a", 3: "c"}


@pytest.mark.slow
def test_the_mode_complete_replaces_all_records(stream, notes):
    counts = stream.rows.groupBy("text").count()
    stream.rows = counts.selectExpr("count AS id", "text", "array(1F) AS vector")

    stream.run({1: "a"}, "complete")
    stream.run({2: "a"}, "complete")

    assert texts(notes) == {2: "a"}
