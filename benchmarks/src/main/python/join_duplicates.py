"""The recall of near_duplicates, against an exact comparison of sampled rows with all rows."""

from typing import Any

from ann.errors import Refused
from join_data import K

CHECKED = 10_000
BATCH = 250
# Rows within this cosine distance are copies, which every plan finds.
ROUNDING = 1e-5


def clusters(spark: Any, view: str, within: float) -> dict[int, int]:
    """The cluster of each row that has a duplicate."""
    from pyspark.sql import DataFrame

    vicinal = spark._jvm.io.vicinal
    applications = vicinal.spark.applications
    by_cosine = applications.Neighborhood.of(K).by(vicinal.api.Metric.COSINE)
    duplicates = applications.NearDuplicates.of(spark.table(view)._jdf, "id", "v")
    found = DataFrame(duplicates.searching(by_cosine).clustersWithin(within), spark)
    return {row.id: row.cluster for row in found.where("size > 1").collect()}


def recall(vectors: Any, within: float, found: dict[int, int]) -> tuple[float, str]:
    """The share of the true pairs that lie in one cluster, as a mean over rows, and a note."""
    import numpy

    unit = vectors / numpy.linalg.norm(vectors, axis=1, keepdims=True)
    labels = numpy.array([found.get(row, row) for row in range(len(unit))])
    checked = unit[:CHECKED]
    shares = []
    for first in range(0, len(checked), BATCH):
        for row, products in enumerate(checked[first : first + BATCH] @ unit.T, first):
            near = labels[(products >= 1 - within) & (products < 1 - ROUNDING)]
            if len(near):
                shares.append((near == labels[row]).mean())
    if not shares:
        raise Refused(f"--duplicates {within} leaves no pair to check; expected a greater distance")
    note = f"within {within}; {len(shares):,} of {len(checked):,} checked rows have a duplicate"
    return float(numpy.mean(shares)), note
