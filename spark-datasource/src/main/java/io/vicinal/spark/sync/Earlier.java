package io.vicinal.spark.sync;

import io.vicinal.spark.connection.ConnectionSettings;
import java.io.Serializable;

/** Where the tasks of a sync find what the target has of a row, such as its embedding. */
sealed interface Earlier extends Serializable {
  /** Nowhere: the target is new, or has nothing to reuse. */
  record None() implements Earlier {
    private static final long serialVersionUID = 1L;
  }

  /** In a collection that has the present names of the columns, by the row's key. */
  record InCollection(ConnectionSettings connection, String collection) implements Earlier {
    private static final long serialVersionUID = 1L;
  }

  /** In the column that {@link KeptEmbeddings} has added to the row. */
  record InRows() implements Earlier {
    private static final long serialVersionUID = 1L;
  }
}
