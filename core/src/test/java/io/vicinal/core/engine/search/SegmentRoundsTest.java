package io.vicinal.core.engine.search;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Neighbor;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.SearchResult;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.io.FaultyDirectory;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Three segments that share the work of queries. The seed is fixed, and one thread builds them. */
class SegmentRoundsTest {
  private static final int SEGMENTS = 3;
  private static final int ROWS = 4200;
  private static final int DIMENSION = 8;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(new VectorField("v", DIMENSION, Metric.EUCLIDEAN, EngineFixture.HNSW)),
          List.of());

  private final SplittableRandom random = new SplittableRandom(1);
  private final BufferAllocator allocator = DatabaseMemory.newAllocator();
  private final CollectionEngine engine =
      EngineFixture.open(FaultyDirectory.create(), SCHEMA, allocator);

  @AfterEach
  void close() {
    engine.close();
    allocator.close();
  }

  @Test
  void segmentsOfRandomRowsAreSearchedNarrowlyAndFindTheNeighbors() {
    fill(0);
    List<SearchResult> found = assertFindsNeighbors(requests(0, 10));

    assertThat(found)
        .filteredOn(each -> each.statistics().plan().contains("ef 40"))
        .hasSizeLessThan(5);
  }

  @Test
  void theSegmentThatHasAllNeighborsIsSearchedAgainInFull() {
    fill(10);
    for (int k : new int[] {1, 10, 30}) {
      assertThat(assertFindsNeighbors(requests(10, k)))
          .allSatisfy(each -> assertThat(each.statistics().plan()).containsOnlyOnce("ef 40"));
    }
  }

  @Test
  void recentWritesAreSearchedNarrowlyUnlessTheyAreTheNeighbors() {
    fill(0);
    add(SEGMENTS, 600, 10);
    String inFull = "of 600 rows, ef 40";
    String ofASixteenth = "of 600 rows, ef 16";

    assertThat(assertFindsNeighbors(requests(0, 10)))
        .allSatisfy(each -> assertThat(each.statistics().plan()).contains(ofASixteenth));
    List<SearchRequest> recent =
        IntStream.range(0, 30).mapToObj(i -> SearchRequest.nearest("v", near(10), 10)).toList();
    assertThat(assertFindsNeighbors(recent))
        .allSatisfy(each -> assertThat(each.statistics().plan()).contains(inFull));
  }

  /** Also that a batch, a single search, and many threads find the same. */
  private List<SearchResult> assertFindsNeighbors(List<SearchRequest> requests) {
    List<SearchResult> found = engine.reader().searchAll(requests);
    long hits = 0;
    for (int i = 0; i < requests.size(); i++) {
      SearchRequest request = requests.get(i);
      List<Neighbor> truth = engine.reader().search(request.in(SearchMode.EXACT)).neighbors();
      assertThat(found.get(i)).isEqualTo(engine.reader().search(request));
      assertThat(found.get(i).neighbors()).hasSize(request.k()).doesNotHaveDuplicates();
      hits += found.get(i).neighbors().stream().filter(truth::contains).count();
    }
    assertThat((double) hits / requests.size() / requests.get(0).k()).isGreaterThan(0.97);
    try (ShardSearcher shard = engine.reader().openSearcher()) {
      HitSource threads = new LocalSearch(Map.of(0, shard), task -> new Thread(task).start(), 5);
      assertThat(NearestSearch.run(requests, SCHEMA, threads)).isEqualTo(found);
    }
    return found;
  }

  /** Each segment lies so far from the one before. */
  private void fill(int apart) {
    for (int segment = 0; segment < SEGMENTS; segment++) {
      add(segment, ROWS, segment * apart);
      engine.checkpoint();
    }
  }

  private void add(int segment, int count, int x) {
    List<Mutation> rows = new ArrayList<>();
    for (int id = segment * ROWS; rows.size() < count; id++) {
      rows.add(new Mutation.Upsert(VectorRecord.of(RecordId.of(id), "v", near(x))));
    }
    EngineFixture.apply(engine, segment + 1, rows, allocator);
  }

  private List<SearchRequest> requests(int apart, int k) {
    return IntStream.range(0, 90)
        .mapToObj(i -> SearchRequest.nearest("v", near(i % SEGMENTS * apart), k))
        .toList();
  }

  private DenseVector near(int x) {
    float[] vector = EngineFixture.vector(DIMENSION, random).toArray();
    vector[0] += x;
    return DenseVector.of(vector);
  }
}
