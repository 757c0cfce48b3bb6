package io.vicinal.formats;

import io.vicinal.formats.debezium.DebeziumHeaders;
import io.vicinal.formats.debezium.MongoEvents;
import org.jspecify.annotations.Nullable;

/**
 * Reads the keys of Debezium's tombstones, which have no source. MongoDB's hold their id as JSON,
 * and a table's id may look the same. Without a header, the topic's events decide, or else the
 * key's form.
 */
final class TombstoneKeys {
  private final TopicFact mongoJson;
  private final TopicFact mongoNumbers;
  private final TopicFact tableJson;

  TombstoneKeys(KeyEvidence evidence) {
    this.mongoJson = new TopicFact(evidence, "MongoDB's ids are strings or objects");
    this.mongoNumbers = new TopicFact(evidence, "MongoDB's ids are numbers");
    this.tableJson = new TopicFact(evidence, "a table's ids look like MongoDB's");
  }

  void noteDocument(@Nullable Object key, Message origin) {
    if (MongoEvents.looksLikeKey(key)) {
      mongoJson.establish(origin);
    } else if (MongoEvents.mayBeNumericKey(key)) {
      mongoNumbers.establish(origin);
    }
  }

  void noteRow(@Nullable Object key, Message origin) {
    if (MongoEvents.looksLikeKey(key)) {
      tableJson.establish(origin);
    }
  }

  @Nullable Object read(@Nullable Object key, Message origin, DebeziumHeaders headers) {
    boolean isMongos =
        headers.connector() != null
            ? headers.connector().equals(DebeziumHeaders.MONGODB)
            : isMongos(key, origin);
    return isMongos ? MongoEvents.key(key) : key;
  }

  private boolean isMongos(@Nullable Object key, Message origin) {
    if (!MongoEvents.looksLikeKey(key)) {
      return MongoEvents.mayBeNumericKey(key) && mongoNumbers.holds(origin);
    }
    return !tableJson.holds(origin);
  }

  /**
   * Whether both MongoDB and a table have such keys in the topic, and no header tells whose it is.
   */
  boolean isAmbiguous(@Nullable Object key, Message origin, DebeziumHeaders headers) {
    return headers.connector() == null
        && MongoEvents.looksLikeKey(key)
        && tableJson.holds(origin)
        && mongoJson.holds(origin);
  }
}
