package io.vicinal.spark.neighbors;

import java.io.Serializable;

/** Where the tasks of a join find neighbours. Its text says so in a plan. */
public interface NeighborSource extends Serializable {
  /** The number of parts that the targets are in, unless these are the partitions of a plan. */
  default int parts() {
    return 1;
  }

  /** Whether another attempt of a task may find other neighbours. */
  default boolean isIndeterminate() {
    return false;
  }

  /** The queries of a cell, in their order, with their neighbours among its targets. */
  NeighborCursor open(JoinTask task, Cell cell);
}
