package io.vicinal.spark.join;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The ways to run a k-NN join. Each has a hint, {@code KNN_} and its name. */
enum JoinStrategy {
  /** Tasks send their queries to the nodes of the collection. */
  PROBE,
  /** Each executor fetches all segments of the directory, and tasks search them. */
  SEGMENTS,
  /** Each task fetches some of the segments, all queries come to it, and the results are merged. */
  PARTITIONED_SEGMENTS,
  /** Each task has some of the queries, and all targets pass by. */
  SCAN,
  /** The targets stay in their partitions, all queries come to each, and the results are merged. */
  PARTITIONED_SCAN,
  /** The targets are clustered into lists, and each query is compared with the nearest lists. */
  IVF,

  /** As IVF, and a product serves both rows of a self-join. Unhinted, IVF may turn into this. */
  SYMMETRIC_IVF,
  /** Each task builds a graph of the targets. Unless it is hinted, IVF may turn into this. */
  HNSW;

  /** The strategy that a hint names, if it is one of ours. */
  static Optional<JoinStrategy> ofHint(String name) {
    return Arrays.stream(values()).filter(each -> each.hint().equalsIgnoreCase(name)).findFirst();
  }

  String hint() {
    return "KNN_" + name();
  }

  /** Whether Spark reads the targets, and no stored index is searched. */
  boolean isScan() {
    return isCalibrated() || this == SCAN || this == PARTITIONED_SCAN;
  }

  /** Whether the plan is settled from samples, when the join runs. */
  boolean isCalibrated() {
    return this == IVF || this == SYMMETRIC_IVF || this == HNSW;
  }

  /** Whether a task sees a part of the targets only. */
  boolean isPartitioned() {
    return this == PARTITIONED_SEGMENTS || this == PARTITIONED_SCAN;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
