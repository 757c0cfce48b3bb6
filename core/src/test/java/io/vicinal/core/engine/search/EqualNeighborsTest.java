package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.FullRunSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** The order of records that are equally near. */
class EqualNeighborsTest {
  private static final int OTHERS = 20_000;
  private static final DenseVector COMMON = DenseVector.of(0, 0, 0, 0, 0, 0);

  private final long seed = Long.getLong("vicinal.seed", 5L);
  private final CollectionSchema schema = EngineFixture.plain(IdType.INT64);

  /** They were inserted in another order than that of their ids. */
  @ParameterizedTest
  @CsvSource("50")
  @FullRunSource({"1", "500"})
  void pagesOfCopiesHaveEachOnceById(int copies) {
    List<Long> found = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = filled(copies, OTHERS, allocator)) {
      for (int offset = 0; offset < copies; offset += 10) {
        SearchResult page = engine.reader().search(nearest().offset(offset));
        assertThat(page.statistics().plan()).contains("GRAPH_WALK");
        page.neighbors().stream()
            .filter(each -> each.distance() == 0)
            .forEach(each -> found.add(id(each)));
      }
    }
    assertThat(found).containsExactlyElementsOf(LongStream.range(0, copies).boxed().toList());
  }

  /** The rows to put in order grew with the page, so that fifty pages were the same. */
  @ParameterizedTest
  @EnumSource
  void pagesOfEqualRecordsHaveEachOnceWhereAllAreCompared(SearchMode mode) {
    List<Long> found = new ArrayList<>();
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = filled(1500, 0, allocator)) {
      for (int offset = 0; offset < 1500; offset += 100) {
        SearchRequest request = SearchRequest.nearest("v", COMMON, 100).withEf(500).in(mode);
        SearchResult page = engine.reader().search(request.offset(offset));
        assertThat(page.statistics().plan()).contains("EXACT_SCAN");
        page.neighbors().forEach(each -> found.add(id(each)));
      }
    }
    assertThat(found).containsExactlyElementsOf(LongStream.range(0, 1500).boxed().toList());
  }

  /** More would take long to put in order. */
  @Test
  void ofThousandsOfCopiesAnyAreFound() {
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = filled(4000, OTHERS, allocator)) {
      List<Neighbor> found = engine.reader().search(nearest()).neighbors();
      assertThat(found).hasSize(10).allMatch(each -> each.distance() == 0);
      assertThat(found).extracting(EqualNeighborsTest::id).isSorted();
    }
  }

  private static SearchRequest nearest() {
    return SearchRequest.nearest("v", COMMON, 10).withEf(20);
  }

  private static long id(Neighbor neighbor) {
    return ((RecordId.Int64) neighbor.record().id()).value();
  }

  private CollectionEngine filled(int copies, int others, BufferAllocator allocator) {
    SplittableRandom random = new SplittableRandom(seed);
    List<Mutation> records = new ArrayList<>();
    for (long id = 0; id < copies; id++) {
      records.add(EngineFixture.upsert(VectorRecord.of(RecordId.of(id), "v", COMMON)));
    }
    for (long id = copies; id < copies + others; id++) {
      records.add(EngineFixture.upsert(EngineFixture.record(schema, id, random)));
    }
    Collections.shuffle(records, new Random(seed));
    CollectionEngine engine = EngineFixture.open(FaultyDirectory.create(), schema, allocator);
    EngineFixture.apply(engine, 1, records, allocator);
    return engine;
  }
}
