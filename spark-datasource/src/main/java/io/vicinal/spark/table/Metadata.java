package io.vicinal.spark.table;

import io.vicinal.api.SegmentStatistics;
import io.vicinal.api.Snapshot;
import io.vicinal.client.RemoteCollection;
import io.vicinal.protocol.ShardList.ShardDescription;
import io.vicinal.spark.read.LocalRows;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.RowFactory;
import org.apache.spark.sql.types.StructType;

/** The tables about a collection: their columns, and their rows. */
public enum Metadata {
  /** Its snapshots, the oldest first. */
  SNAPSHOTS(
      """
      name STRING NOT NULL, created_at TIMESTAMP NOT NULL, expires_at TIMESTAMP,
      records BIGINT NOT NULL, sequence_number BIGINT NOT NULL
      """),
  /** Its shards. */
  SHARDS(
      """
      shard INT NOT NULL, nodes ARRAY<STRING> NOT NULL, segments INT NOT NULL,
      records BIGINT NOT NULL, deleted_rows BIGINT NOT NULL, bytes BIGINT NOT NULL,
      sequence_number BIGINT NOT NULL
      """),
  /** The segments of one replica of each shard. */
  SEGMENTS(
      """
      shard INT NOT NULL, segment BIGINT NOT NULL, sealed BOOLEAN NOT NULL,
      records BIGINT NOT NULL, deleted_rows BIGINT NOT NULL, bytes BIGINT NOT NULL
      """),
  /** What it remembers of its past: the snapshots, and the last commit of each writer. */
  HISTORY(
      """
      event STRING NOT NULL, name STRING NOT NULL, happened_at TIMESTAMP,
      sequence_number BIGINT, transaction_number BIGINT
      """);

  private final String columns;

  Metadata(String columns) {
    this.columns = columns;
  }

  /** The one that the last part of a table's name stands for, if any. */
  public static Optional<Metadata> named(String name) {
    return Arrays.stream(values()).filter(kind -> kind.name().equalsIgnoreCase(name)).findFirst();
  }

  String sqlName() {
    return name().toLowerCase(Locale.ROOT);
  }

  StructType columns() {
    return StructType.fromDDL(columns);
  }

  LocalRows read(RemoteCollection collection) {
    return switch (this) {
      case SNAPSHOTS -> rows(collection.snapshots().stream().map(Metadata::snapshot));
      case SHARDS -> rows(collection.shards().stream().map(Metadata::shard));
      case SEGMENTS -> rows(collection.shards().stream().flatMap(Metadata::segments));
      case HISTORY -> rows(history(collection));
    };
  }

  private LocalRows rows(Stream<Row> rows) {
    return LocalRows.of(columns(), rows.toList());
  }

  static Row snapshot(Snapshot snapshot) {
    return RowFactory.create(
        snapshot.name(),
        snapshot.createdAt(),
        snapshot.expiresAt().orElse(null),
        snapshot.records(),
        snapshot.sequenceNumber());
  }

  private static Row shard(ShardDescription shard) {
    List<SegmentStatistics> segments = shard.contents().segments();
    return RowFactory.create(
        shard.shard(),
        shard.nodes(),
        segments.size(),
        segments.stream().mapToLong(SegmentStatistics::records).sum(),
        segments.stream().mapToLong(SegmentStatistics::deletedRows).sum(),
        segments.stream().mapToLong(SegmentStatistics::bytes).sum(),
        shard.contents().sequenceNumber());
  }

  private static Stream<Row> segments(ShardDescription shard) {
    return shard.contents().segments().stream()
        .map(segment ->
            RowFactory.create(
                shard.shard(),
                segment.id(),
                segment.sealed(),
                segment.records(),
                segment.deletedRows(),
                segment.bytes()));
  }

  private static Stream<Row> history(RemoteCollection collection) {
    Map<String, Long> writers = collection.shards().get(0).contents().writers();
    return Stream.concat(
        collection.snapshots().stream().map(Metadata::snapshotEvent),
        writers.entrySet().stream().map(last -> commitEvent(last.getKey(), last.getValue())));
  }

  private static Row snapshotEvent(Snapshot made) {
    return RowFactory.create(
        "snapshot", made.name(), made.createdAt(), made.sequenceNumber(), null);
  }

  private static Row commitEvent(String writer, long number) {
    return RowFactory.create("commit", writer, null, null, number);
  }
}
