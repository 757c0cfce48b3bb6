package io.vicinal.api.internal;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Keeps a count that a connector must remember with a collection. It only grows, and belongs to
 * snapshots and backups.
 *
 * <p>All facts are properties of one writer's last commit. Each commit takes the next number, so of
 * two callers that add a fact at once, one has to read again.
 *
 * <p>Release 0.2.0 kept each count as the number of a writer of its own. Those are still read, and
 * are written while a node keeps no properties, or when the properties are full.
 *
 * @param name also that writer's id. Collections keep it for ever: whoever changes it loses the
 *     fact
 */
public record StoredFact(String name) {
  /** The writer whose properties are the facts. */
  public static final String WRITER = "vicinal:facts";

  /** The count; 0 if the fact is not known. */
  public long count(VectorCollection collection) {
    return count(collection, collection.lastCommit(WRITER));
  }

  private long count(VectorCollection collection, CommitSummary last) {
    String stored = last.properties().get(name);
    return Math.max(stored == null ? 0 : Long.parseLong(stored), collection.lastCommitted(name));
  }

  /** Makes the count at least so large; false if it was so already. */
  public boolean raise(VectorCollection collection, long count) {
    while (collection.keepsCommitProperties()) {
      CommitSummary last = collection.lastCommit(WRITER);
      if (count(collection, last) >= count) {
        return false;
      }
      Map<String, String> facts = new HashMap<>(last.properties());
      facts.put(name, Long.toString(count));
      try {
        if (commits(collection, new TransactionId(WRITER, last.number() + 1, facts))) {
          return true;
        }
      } catch (VicinalException e) {
        if (e.code() != ErrorCode.TOO_LARGE) {
          throw e;
        }
        break;
      }
    }
    return commits(collection, new TransactionId(name, count));
  }

  private static boolean commits(VectorCollection collection, TransactionId transaction) {
    return !collection.commit(transaction, List.of()).replayed();
  }
}
