package io.vicinal.core.engine;

import io.vicinal.api.TransactionId;
import java.util.Optional;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A batch in an entry of a log; {@link EntryBatchFormat} has its bytes.
 *
 * @param changes the columns of a write batch, which whoever made them closes
 * @param transaction which one the changes are, if they are to be applied only once
 */
public record EntryBatch(VectorSchemaRoot changes, Optional<TransactionId> transaction) {
  /** Changes that are applied whenever they come. */
  public static EntryBatch of(VectorSchemaRoot changes) {
    return new EntryBatch(changes, Optional.empty());
  }

  /** The changes of a transaction. */
  public static EntryBatch of(TransactionId transaction, VectorSchemaRoot changes) {
    return new EntryBatch(changes, Optional.of(transaction));
  }

  /** Whether there is nothing to log: a transaction without changes has its number. */
  public boolean isEmpty() {
    return changes.getRowCount() == 0 && transaction.isEmpty();
  }
}
