package io.vicinal.flink.trial;

import java.util.OptionalLong;

/**
 * A message of the topic.
 *
 * @param value what the key has afterwards, which no other change gives it; empty for a delete
 */
record Change(long key, OptionalLong value) {
  static Change upsert(long key, long value) {
    return new Change(key, OptionalLong.of(value));
  }

  static Change delete(long key) {
    return new Change(key, OptionalLong.empty());
  }
}
