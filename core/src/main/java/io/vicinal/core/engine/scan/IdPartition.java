package io.vicinal.core.engine.scan;

import io.vicinal.core.key.KeyShards;
import io.vicinal.core.key.Keys;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.RowVerifier;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.function.IntPredicate;
import org.apache.arrow.vector.FieldVector;

/**
 * Selects the ids that one of n shards would have without a partition key. A record stays in its
 * part when it moves.
 *
 * @param part from 0
 * @param parts of how many
 */
public record IdPartition(int part, int parts) {
  /** Every id. */
  public static final IdPartition ALL = new IdPartition(0, 1);

  /** Tests the rows of a row group, after it has verified their ids. For one thread. */
  IntPredicate on(RowGroup rowGroup) {
    if (parts == 1) {
      return row -> true;
    }
    FieldVector ids = rowGroup.ids();
    IntConsumer verify = new RowVerifier().ofColumns(rowGroup, List.of(ids.getName()));
    return row -> {
      verify.accept(row);
      return contains(ids, row);
    };
  }

  boolean contains(FieldVector ids, int row) {
    return parts == 1 || KeyShards.of(Keys.of(ids, row), parts) == part;
  }
}
