package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorField;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.io.FaultyDirectory;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

class LocalSearchTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 32, Metric.EUCLIDEAN).with(IndexType.IVF)),
          List.of());

  @Test
  void asksForThreadsByTheCodesThatInvertedFilesScan() {
    SplittableRandom random = new SplittableRandom(1);
    List<Mutation> rows =
        IntStream.range(0, 10_000)
            .mapToObj(id -> EngineFixture.upsert(EngineFixture.record(SCHEMA, id, random)))
            .toList();
    SearchRequest request =
        SearchRequest.nearest("v", EngineFixture.vector(32, random), 10).withRecallTarget(0.99);
    List<Runnable> handoffs = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = EngineFixture.open(FaultyDirectory.create(), SCHEMA, allocator)) {
      EngineFixture.apply(engine, 1, rows, allocator);
      engine.checkpoint();
      try (ShardSearcher shard = engine.reader().openSearcher()) {
        HitSource shards = new LocalSearch(Map.of(0, shard, 1, shard), handoffs::add, 4);

        NearestSearch.run(List.of(request), SCHEMA, shards);
        assertThat(handoffs).isEmpty();

        NearestSearch.run(Collections.nCopies(10, request), SCHEMA, shards);
        assertThat(handoffs).isNotEmpty();
      }
    }
  }
}
