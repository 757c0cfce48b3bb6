package io.vicinal.spark.sync;

import io.vicinal.api.CollectionSchema;
import java.util.HashMap;
import java.util.Map;

/**
 * What a collection's properties say of its source. They cannot change in the same commit as the
 * records, so they change first, and name the commit from which on they are true.
 *
 * @param source the table's name
 * @param sourceId see {@link LakeTable#id}
 * @param writer whose last transaction has the {@link SyncPosition}
 * @param firstCommit a position before it is of another source, or of other columns
 */
record SyncState(String source, String sourceId, String writer, long firstCommit) {
  static final String SOURCE = "sync.source";
  private static final String SOURCE_ID = "sync.source-id";
  private static final String WRITER = "sync.writer";
  static final String FIRST_COMMIT = "sync.first-commit";

  /** That of a collection that has never been synced has no source, and no valid position. */
  static SyncState in(Map<String, String> properties) {
    String first = properties.getOrDefault(FIRST_COMMIT, "");
    return new SyncState(
        properties.getOrDefault(SOURCE, ""),
        properties.getOrDefault(SOURCE_ID, ""),
        properties.getOrDefault(WRITER, "spark-sync"),
        first.matches("\\d{1,18}") ? Long.parseLong(first) : 1);
  }

  static SyncState of(LakeTable source, String writer, long firstCommit) {
    return new SyncState(source.name(), source.id(), writer, firstCommit);
  }

  /** Whether the records at a position are those that this state describes. */
  boolean holdsAt(SyncPosition position) {
    return !source.isEmpty() && position.commit() >= firstCommit;
  }

  /** A schema that has no valid position before a commit. */
  static CollectionSchema invalidBefore(long commit, CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    properties.put(FIRST_COMMIT, Long.toString(commit));
    return schema.withLayout(schema.layout().withProperties(properties));
  }

  Map<String, String> properties() {
    return Map.of(
        SOURCE, source,
        SOURCE_ID, sourceId,
        WRITER, writer,
        FIRST_COMMIT, Long.toString(firstCommit));
  }
}
