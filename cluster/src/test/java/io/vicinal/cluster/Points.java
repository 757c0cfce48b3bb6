package io.vicinal.cluster;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeRange;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.bulk.SegmentBuilder;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.transaction.TransactionState;
import io.vicinal.testkit.RecordChange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Records whose content says what it should be: points on the x axis. */
public final class Points {
  public static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
          List.of(new Attribute("n", ScalarType.INT64)));

  /** What a collection of them may get later. */
  public static final List<Attribute> TAGS =
      List.of(new Attribute("tags", new ListType(ScalarType.STRING)));

  private Points() {}

  public static CollectionSpec spec(int shards) {
    return new CollectionSpec("points", SCHEMA, shards);
  }

  /** With their value as the partition key. */
  public static CollectionSpec partitioned(int shards) {
    return spec(shards).withSchema(SCHEMA.withPartitionKey("n"));
  }

  public static VectorRecord point(long id) {
    return point(id, 10 * id);
  }

  public static VectorRecord point(long id, long n) {
    return new VectorRecord(
        RecordId.of(id), Map.of("v", DenseVector.of((float) id, 0)), Map.of("n", n));
  }

  /** A point with a value in {@link #TAGS}. */
  public static VectorRecord tagged(long id) {
    return point(id).withAttributes(Map.of("tags", List.of("new")));
  }

  /** The points from {@code from} up to but without {@code to}. */
  public static List<VectorRecord> points(long from, long to) {
    return LongStream.range(from, to).mapToObj(Points::point).toList();
  }

  /** Every record by id; fails when an id comes twice. */
  public static Map<RecordId, VectorRecord> all(VectorCollection collection) {
    Map<RecordId, VectorRecord> records = new TreeMap<>();
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL)) {
      cursor.forEachRemaining(record -> {
        if (records.put(record.id(), record) != null) {
          throw new AssertionError("two records with id " + record.id());
        }
      });
    }
    return records;
  }

  /** Upserts of points that all have one value. */
  public static List<Mutation> upserts(long from, long to, long n) {
    return LongStream.range(from, to)
        .<Mutation>mapToObj(id -> new Mutation.Upsert(point(id, n)))
        .toList();
  }

  /** How many records have which value. */
  public static Map<Long, Long> census(Collection<VectorRecord> records) {
    return records.stream()
        .collect(
            Collectors.groupingBy(
                each -> (Long) Objects.requireNonNull(each.attributes().get("n")),
                Collectors.counting()));
  }

  public static Map<Long, Long> census(VectorCollection collection) {
    return census(all(collection).values());
  }

  /** Those of the shards that are here. */
  public static List<TransactionState> ledgers(ShardedCollection collection) {
    return Layouts.shards(collection).stream()
        .filter(LocalShard.class::isInstance)
        .map(shard -> ((LocalShard) shard).engine().transactions())
        .toList();
  }

  /** The changes in a range, read in so many parts. */
  public static List<RecordChange> changes(ShardedDatabase node, ChangeRange range, int parts) {
    return changes(node, range, ChangeSelection.ALL, parts);
  }

  /** As above, of some types and fields. */
  public static List<RecordChange> changes(
      ShardedDatabase node, ChangeRange range, ChangeSelection wanted, int parts) {
    ShardedCollection collection = node.collection("points");
    RecordBatches records = RecordBatches.of(collection.schema(), wanted.projection());
    List<RecordChange> changes = new ArrayList<>();
    for (int part = 0; part < parts; part++) {
      ChangeSelection selection = wanted.inPart(part, parts);
      try (BatchScan scan = collection.scanChanges(range, selection, node.allocator())) {
        while (scan.loadNext()) {
          VectorSchemaRoot batch = scan.root();
          for (int row = 0; row < batch.getRowCount(); row++) {
            changes.add(new RecordChange(ChangeColumns.type(batch, row), records.read(batch, row)));
          }
        }
      }
    }
    return changes;
  }

  /** Points that all have one value, in a segment for each shard. */
  public static List<Path> segments(CollectionSpec spec, long from, long to, long n, Path folder) {
    return segments(spec, LongStream.range(from, to).mapToObj(id -> point(id, n)).toList(), folder);
  }

  /** Records of different ids, in a segment for each shard. */
  public static List<Path> segments(CollectionSpec spec, List<VectorRecord> records, Path folder) {
    List<Path> segments = new ArrayList<>();
    for (List<VectorRecord> ofShard :
        records.stream()
            .collect(Collectors.groupingBy(each -> SegmentBuilder.shard(each, spec)))
            .values()) {
      try (RootAllocator allocator = new RootAllocator();
          SegmentBuilder builder = new SegmentBuilder(spec, allocator)) {
        builder.add(ofShard);
        segments.add(builder.seal(folder, Runnable::run, 1));
      }
    }
    return segments;
  }
}
