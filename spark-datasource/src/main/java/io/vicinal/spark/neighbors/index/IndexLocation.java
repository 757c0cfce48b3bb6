package io.vicinal.spark.neighbors.index;

import io.vicinal.spark.neighbors.Cell;
import java.io.Serializable;

/** Where tasks find an index. A value; its text says it in a plan. */
public interface IndexLocation extends Serializable {
  /** The number of parts that it is searched in, each by tasks of its own. */
  int parts();

  /** The way of a task to its part, which the task closes. */
  SearchChannel open(Cell cell);

  /** Whether another attempt of a task may find other neighbours. */
  boolean isIndeterminate();
}
