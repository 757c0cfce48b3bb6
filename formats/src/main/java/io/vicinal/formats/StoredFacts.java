package io.vicinal.formats;

import io.vicinal.api.CommitSummary;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Keeps the counts of {@link KeyEvidence} in the properties of one writer's last commit. Each
 * commit takes the next number, so of two readers that add a fact at once, one has to read again.
 *
 * <p>Release 0.2.0 kept each count as the number of a writer of its own. Those are still read, and
 * are written while a node keeps no properties, or when the properties are full.
 */
final class StoredFacts {
  /** Collections keep these ids for ever: whoever changes them loses the evidence. */
  private static final String PREFIX = "kafka-keys:";

  private static final String WRITER = PREFIX + "facts";

  private StoredFacts() {}

  /** The count of a fact; 0 if it is not known. */
  static long count(VectorCollection collection, String fact) {
    return count(collection, collection.lastCommit(WRITER), digest(fact));
  }

  private static long count(VectorCollection collection, CommitSummary last, String digest) {
    return Math.max(
        Long.parseLong(last.properties().getOrDefault(digest, "0")),
        collection.lastCommitted(PREFIX + digest));
  }

  /** Makes the count of a fact at least so large; false if it was so already. */
  static boolean raise(VectorCollection collection, String fact, long count) {
    String digest = digest(fact);
    while (collection.keepsCommitProperties()) {
      CommitSummary last = collection.lastCommit(WRITER);
      if (count(collection, last, digest) >= count) {
        return false;
      }
      Map<String, String> facts = new HashMap<>(last.properties());
      facts.put(digest, Long.toString(count));
      if (TransactionId.characters(facts) > TransactionId.MAX_PROPERTY_CHARACTERS) {
        break;
      }
      if (commits(collection, new TransactionId(WRITER, last.number() + 1, facts))) {
        return true;
      }
    }
    return commits(collection, new TransactionId(PREFIX + digest, count));
  }

  private static boolean commits(VectorCollection collection, TransactionId transaction) {
    return !collection.commit(transaction, List.of()).replayed();
  }

  private static String digest(String fact) {
    return UUID.nameUUIDFromBytes(fact.getBytes(StandardCharsets.UTF_8)).toString();
  }
}
