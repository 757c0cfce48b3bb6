package io.vicinal.cluster.search.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.digest.DigestBatches;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.cluster.ShardedCollection;
import io.vicinal.cluster.TestCluster;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.protocol.DigestJson;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Digests of a collection in two shards, which are on two of three nodes. */
class RemoteDigestsIT {
  /** Segments are sealed after a few rows. */
  private static final ShardedOptions OPTIONS =
      ShardedOptions.DEFAULT.withThreads(1, 1).withGrowingLimits(5, 1L << 20);

  @Test
  void everyNodeGetsTheDigestsOfAllRecords(@TempDir Path folder) {
    try (TestCluster nodes = new TestCluster(folder, OPTIONS, 1)) {
      CollectionSchema schema =
          new CollectionSchema(
              IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), List.of());
      ShardedCollection written =
          nodes.node("a").createCollection(new CollectionSpec("hashed", schema, 2));
      written.upsert(
          IntStream.range(0, 40)
              .mapToObj(i -> VectorRecord.of(RecordId.of(i), "v", DenseVector.of(i)))
              .toList());
      DigestJson wanted = new DigestJson(List.of("v"), new TreeMap<>(), null);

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
      assertThat(kinds)
          .as("only the shard's own node hashes it")
          .containsOnlyOnce(DigestScan.class);
    }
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
}
