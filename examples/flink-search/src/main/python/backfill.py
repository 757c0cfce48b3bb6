"""Gives the records of a collection the vectors of a new model, while others write to it.

    spark-submit --jars vicinal-spark.jar backfill.py grpc://host:8741 documents green new models:embed

It sends patches, not whole records as MERGE does. A patch that carries the version it was computed
from changes nothing where the record has changed since, and nothing where it was deleted.
"""

import pkgutil
import sys

import pyarrow as pa
from pyarrow import flight
from pyspark.sql import SparkSession, functions as F

PATCH = 2


def backfill(spark, uri, collection, field, model, embed):
    """Patches the records whose `field` is not of `model`, and returns how many it found.

    `embed` makes a list of vectors of a list of texts. The job may fail and be run again at will.
    """
    made_by = f"{field}_model"

    def patch(batches):
        with flight.connect(uri) as node:
            for batch in batches:
                rows = batch.num_rows
                write(node, collection, pa.table({
                    "_op": pa.array([PATCH] * rows, pa.int8()),
                    "_fields": [[field, made_by, "version"]] * rows,
                    "id": batch["id"],
                    "version": batch["version"],
                    field: vectors(embed(batch["text"].to_pylist())),
                    made_by: [model] * rows}))
                yield batch.select(["id"])

    records = spark.read.format("vicinal").options(uri=uri, collection=collection).load()
    stale = records.where(~F.col(made_by).eqNullSafe(model)).select("id", "text", "version")
    return stale.mapInArrow(patch, stale.select("id").schema).count()


def vectors(lists):
    """A column for a vector field."""
    return pa.array(lists, pa.list_(pa.float32(), len(lists[0])))


def write(node, collection, changes):
    """Returns when the changes are durable; closing the stream raises what the node refused."""
    writer, _ = node.do_put(flight.FlightDescriptor.for_path(collection), changes.schema)
    with writer:
        writer.write_table(changes)


if __name__ == "__main__":
    *target, function = sys.argv[1:]
    found = backfill(SparkSession.builder.getOrCreate(), *target, pkgutil.resolve_name(function))
    print(f"{found} records were of another model")
