package io.vicinal.cluster.search.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Existing;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.RestoreOptions;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.protocol.DigestDocument;
import io.vicinal.testkit.DatabaseReadContract;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reads of a database in two shards, which are on two of three nodes, whichever is asked. */
class RemoteShardsContractIT extends DatabaseReadContract {
  /** Segments are sealed after a few rows. */
  private static final ShardedOptions OPTIONS =
      ShardedOptions.DEFAULT.withThreads(1, 1).withGrowingLimits(5, 1L << 20);

  private static @Nullable TestCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new TestCluster(folder, OPTIONS, 1);
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Override
  protected VectorDatabase open(Path directory) {
    if (cluster == null) {
      throw new IllegalStateException("the cluster did not start");
    }
    return new Emptied(cluster.node("a"));
  }

  @Override
  protected int shards() {
    return 2;
  }

  @Test
  void everyNodeGetsTheDigestsOfAllRecords() {
    TestCluster nodes = Objects.requireNonNull(cluster);
    CollectionSchema schema =
        new CollectionSchema(IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of());
    ShardedCollection written =
        nodes.node("a").createCollection(new CollectionSpec("hashed", schema, 2));
    written.upsert(
        IntStream.range(0, 40)
            .mapToObj(i -> VectorRecord.of(RecordId.of(i), "v", DenseVector.of(i)))
            .toList());
    DigestDocument wanted = new DigestDocument(List.of("v"), new TreeMap<>(), null);

    BufferAllocator first = nodes.node("a").allocator();
    RangeDigests expected =
        ranges(
            new DigestScan(
                written.scanBatches(0, 1, ScanRequest.ALL, first), schema, wanted, first));
    assertThat(expected.records()).isEqualTo(40);
    List<Class<?>> kinds = new ArrayList<>();
    for (String node : List.of("a", "b", "c")) {
      ShardedCollection collection = nodes.node(node).collection("hashed");
      collection.awaitLatest();
      BufferAllocator allocator = nodes.node(node).allocator();
      RangeDigests all = ranges(collection.scanDigests(0, 1, ScanRequest.ALL, wanted, allocator));
      assertThat(all.differingFrom(expected).cardinality()).isZero();
      try (BatchScan none =
          collection.scanDigests(
              0, 2, ScanRequest.ALL, wanted.ofRecordsIn(new BitSet()), allocator)) {
        kinds.add(none.getClass());
        while (none.loadNext()) {
          assertThat(none.root().getRowCount()).isZero();
        }
      }
    }
    assertThat(kinds).as("only the shard's own node hashes it").containsOnlyOnce(DigestScan.class);
  }

  private static RangeDigests ranges(BatchScan scan) {
    RangeDigests digests = new RangeDigests();
    try (scan) {
      while (scan.loadNext()) {
        DigestBatches.readRanges(scan.root(), digests);
      }
    }
    return digests;
  }

  /** A database that others use, too, one after the other. Closing it leaves it empty. */
  private record Emptied(VectorDatabase shared) implements VectorDatabase {
    @Override
    public VectorCollection createCollection(CollectionSpec spec) {
      return shared.createCollection(spec);
    }

    @Override
    public VectorCollection collection(String name) {
      return shared.collection(name);
    }

    @Override
    public List<String> collectionNames() {
      return shared.collectionNames();
    }

    @Override
    public VectorCollection addAttributes(String name, List<Attribute> attributes) {
      return shared.addAttributes(name, attributes);
    }

    @Override
    public VectorCollection alterCollection(String name, UnaryOperator<CollectionSchema> change) {
      return shared.alterCollection(name, change);
    }

    @Override
    public VectorCollection updateSchema(
        String name, Function<CollectionSchema, List<SchemaChange>> plan) {
      return shared.updateSchema(name, plan);
    }

    @Override
    public VectorCollection renameCollection(String name, String newName) {
      return shared.renameCollection(name, newName);
    }

    @Override
    public void dropCollection(String name) {
      shared.dropCollection(name);
    }

    @Override
    public VectorCollection restoreCollection(String snapshot, String name, Existing existing) {
      return restoreCollection(snapshot, name, RestoreOptions.of(existing));
    }

    @Override
    public VectorCollection restoreCollection(
        String snapshot, String name, RestoreOptions options) {
      return shared.restoreCollection(snapshot, name, options);
    }

    @Override
    public void close() {
      collectionNames().forEach(this::dropCollection);
    }
  }
}
