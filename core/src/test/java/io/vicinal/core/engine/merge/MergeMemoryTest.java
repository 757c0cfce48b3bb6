package io.vicinal.core.engine.merge;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaHistory;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.engine.collection.EngineOptions;
import io.vicinal.core.engine.merge.MergePolicy.Occasion;
import io.vicinal.core.engine.search.EngineSearch;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.PreemptibleMerges.Lease;
import io.vicinal.core.memory.PreemptibleMerges.Priority;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.segment.SealedSegment;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.Schema;
import org.junit.jupiter.api.Test;

class MergeMemoryTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64, List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)), List.of());

  /** The rows that the segments pretend to have. */
  private static final int[] SIZES = {100, 100_000, 100_000};

  private final FaultyDirectory disk = FaultyDirectory.create();
  private final MemoryBudget budget = MemoryBudget.ofHeap(1L << 30);
  private final MergeMemory memory = new MergeMemory("a", budget, new MergeRoom(disk, id -> false));

  @Test
  void cancelsAMergeAtRestOnlyForAMergeThatPays() {
    try (BufferAllocator allocator = new RootAllocator();
        CollectionEngine engine = sealed(allocator);
        EngineSearch state = engine.reader().openSearcher();
        Reservation request = budget.charge(MemoryPart.MERGES, 0);
        Reservation others = budget.charge(MemoryPart.MERGES, 0);
        Lease atRest = budget.preemptibleMerges().lease(Priority.ROUTINE)) {
      assertThat(choose(state, request)).hasSize(3);
      long needed = request.bytes();
      request.set(0);
      // Enough for the few rows and one large segment, which would gain too little.
      atRest.reservation().set(needed * 9 / 10);
      others.set(budget.available(MemoryPart.MERGES));

      assertThat(choose(state, request)).isEmpty();
      assertThat(atRest.isPreempted()).isFalse();
      assertThat(request.bytes()).isZero();

      others.set(others.bytes() - needed / 5);
      assertThat(choose(state, request)).hasSize(3);
      assertThat(atRest.isPreempted()).isTrue();
    }
  }

  private List<SegmentView> choose(EngineSearch state, Reservation reservation) {
    List<SegmentView> segments =
        IntStream.range(0, SIZES.length)
            .mapToObj(i -> resized(state.segments().get(i), SIZES[i]))
            .toList();
    VectorIndexFormat graphs =
        ((SealedSegment) segments.get(0).segment()).format(state.schema(), "v").orElseThrow();
    MergeTarget target =
        new MergeTarget(state.schema(), Map.of("v", graphs), List.of(), Occasion.REQUEST);
    return memory.choose(segments, List.of(), target, reservation).sources();
  }

  private static SegmentView resized(SegmentView view, int rows) {
    VectorSchemaRoot columns = new VectorSchemaRoot(new Schema(List.of()), List.of(), rows);
    return view.with(view.segment(), Rows.of(List.of(RowGroup.of(columns))));
  }

  private CollectionEngine sealed(BufferAllocator allocator) {
    CollectionEngine engine =
        CollectionEngine.open(
            disk, SchemaHistory.of(SCHEMA), EngineOptions.singleThreaded(), allocator);
    SplittableRandom random = new SplittableRandom(7);
    for (int id = 0; id < SIZES.length; id++) {
      Mutation row = EngineFixture.upsert(EngineFixture.record(SCHEMA, id, random));
      EngineFixture.apply(engine, id + 1, List.of(row), allocator);
      engine.checkpoint();
    }
    return engine;
  }
}
