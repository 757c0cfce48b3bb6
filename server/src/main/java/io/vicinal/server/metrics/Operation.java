package io.vicinal.server.metrics;

import java.util.Locale;

/** What can be asked of a database, whatever the protocol. */
public enum Operation {
  /** A batch of upserts and deletes. */
  WRITE,
  /** Records by id. */
  GET,
  /** One query, or several that are fused. */
  SEARCH,
  /** The scoring of one query's candidates by a model. */
  RERANK,
  /** A scan, from opening to closing. */
  SCAN,
  /** Sealing what is in memory. */
  FLUSH,
  /** A new snapshot. */
  CREATE_SNAPSHOT,
  /** A collection of a snapshot. */
  RESTORE_COLLECTION,
  /** More attributes for a collection. */
  ADD_ATTRIBUTES,
  ALTER_COLLECTION,
  PUBLISH_COLLECTION,
  /** A new collection. */
  CREATE_COLLECTION,
  /** The end of one. */
  DROP_COLLECTION;

  private final String label = name().toLowerCase(Locale.ROOT);

  /** The value of the label {@code operation}. */
  String label() {
    return label;
  }
}
