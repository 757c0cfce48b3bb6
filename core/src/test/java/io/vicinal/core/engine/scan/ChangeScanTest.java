package io.vicinal.core.engine.scan;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.ChangeSelection;
import io.vicinal.api.ChangeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.arrow.RecordBatches;
import io.vicinal.core.engine.BatchScan;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.engine.collection.EngineFixture;
import io.vicinal.core.io.FaultyDirectory;
import io.vicinal.testkit.RecordChange;
import io.vicinal.testkit.RecordGenerator;
import io.vicinal.testkit.Sample;
import io.vicinal.testkit.Seed;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The changes between two snapshots of an engine are the difference of two maps. */
class ChangeScanTest {
  private static final int IDS = 60;

  private final RootAllocator allocator = new RootAllocator();
  private final FaultyDirectory disk = FaultyDirectory.create();
  private final Map<RecordId, VectorRecord> model = new HashMap<>();
  private final List<State> states = new ArrayList<>();

  private record State(Snapshot snapshot, Map<RecordId, VectorRecord> records) {}

  @AfterEach
  void leavesNoMemory() {
    allocator.close();
  }

  @ParameterizedTest
  @MethodSource("io.vicinal.testkit.SchemaGenerator#widest")
  void changesAreTheDifferenceWhateverWasSealedMergedAndReopened(CollectionSchema schema) {
    Seed.ofRun().run(random -> liveAndCompare(schema, random));
  }

  private void liveAndCompare(CollectionSchema schema, SplittableRandom random) {
    for (int life = 0; life < Sample.of(2, 3); life++) {
      try (CollectionEngine engine = EngineFixture.open(disk, schema, allocator)) {
        for (int round = 0; round < 6; round++) {
          for (int entry = random.nextInt(4); entry > 0; entry--) {
            apply(engine, mutations(schema, random));
          }
          State earlier = states.isEmpty() ? keep(engine) : states.get(states.size() - 1);
          State now = keep(engine);
          engine.maintenance().compact();
          assertChanges(engine, earlier, now, 1);
          assertChanges(engine, states.get(random.nextInt(states.size())), now, 3);
        }
        assertThat(engine.reader().statistics().segments()).as("after merges").isLessThan(6);
        State last = states.get(states.size() - 1);
        assertThat(read(engine, Optional.empty(), last, ChangeSelection.ALL))
            .containsExactlyInAnyOrderElementsOf(RecordChange.between(Map.of(), model));
      }
    }
  }

  /** Among them are records that are written again as they are, or with one other field. */
  private List<Mutation> mutations(CollectionSchema schema, SplittableRandom random) {
    List<Mutation> mutations = new ArrayList<>();
    for (int i = random.nextInt(1, 20); i > 0; i--) {
      RecordId id = RecordGenerator.id(schema, random.nextInt(IDS));
      VectorRecord other = RecordGenerator.any(schema, id, random);
      VectorRecord present = model.getOrDefault(id, other);
      mutations.add(
          switch (random.nextInt(5)) {
            case 0 -> new Mutation.Delete(id);
            case 1 -> new Mutation.Upsert(present);
            case 2 -> new Mutation.Upsert(withOneFieldOf(other, present, random));
            default -> new Mutation.Upsert(other);
          });
    }
    return mutations;
  }

  private static VectorRecord withOneFieldOf(
      VectorRecord other, VectorRecord record, SplittableRandom random) {
    List<String> names = other.attributes().keySet().stream().sorted().toList();
    if (names.isEmpty() || random.nextInt(4) == 0) {
      return new VectorRecord(
          record.id(), other.vectors(), record.sparseVectors(), record.attributes());
    }
    Map<String, Object> attributes = new HashMap<>(record.attributes());
    String name = names.get(random.nextInt(names.size()));
    attributes.put(name, other.attributes().get(name));
    return record.withAttributes(attributes);
  }

  @Test
  void largeRecordsComeInSeveralBatches() {
    CollectionSchema schema = EngineFixture.schema(IdType.INT64);
    try (CollectionEngine engine = EngineFixture.open(disk, schema, allocator)) {
      for (int id = 0; id < 3; id++) {
        VectorRecord small = EngineFixture.record(schema, id, new SplittableRandom(id));
        Map<String, Object> large = Map.of("a_binary", ByteBuffer.allocate(6 << 20));
        apply(
            engine,
            List.of(new Mutation.Upsert(new VectorRecord(small.id(), small.vectors(), large))));
      }
      List<Integer> sizes = new ArrayList<>();
      try (BatchScan scan = open(engine, Optional.empty(), keep(engine), ChangeSelection.ALL)) {
        while (scan.loadNext()) {
          sizes.add(scan.root().getRowCount());
        }
      }
      assertThat(sizes).containsExactly(2, 1);
    }
  }

  @Test
  void aLongSearchForAChangeSendsABatchWithoutRows() {
    CollectionSchema schema =
        new CollectionSchema(
            IdType.STRING,
            List.of(new VectorField("v", 2, Metric.EUCLIDEAN, HnswParameters.of(4, 4, 4))),
            List.of(new Attribute("tags", new ListType(ScalarType.STRING))));
    SplittableRandom random = new SplittableRandom(1);
    try (CollectionEngine engine = EngineFixture.open(disk, schema, allocator)) {
      List<Mutation> same =
          IntStream.range(0, ChangeScan.MOST_EXAMINED)
              .mapToObj(id -> EngineFixture.upsert(EngineFixture.record(schema, id, random)))
              .toList();
      apply(engine, same);
      Optional<Snapshot> before = Optional.of(keep(engine).snapshot());
      apply(engine, same);
      apply(
          engine, List.of(EngineFixture.upsert(EngineFixture.record(schema, same.size(), random))));

      List<Integer> sizes = new ArrayList<>();
      try (BatchScan scan = open(engine, before, keep(engine), ChangeSelection.ALL)) {
        while (scan.loadNext()) {
          sizes.add(rowsAtAnotherNode(scan.root()));
        }
      }
      assertThat(sizes).containsExactly(0, 1);
    }
  }

  private int rowsAtAnotherNode(VectorSchemaRoot batch) {
    try (VectorSchemaRoot received =
        BatchMessages.decode(
            BatchMessages.encode(batch), List.of(batch.getSchema()), allocator, "a batch")) {
      return received.getRowCount();
    }
  }

  private void apply(CollectionEngine engine, List<Mutation> mutations) {
    EngineFixture.apply(engine, engine.appliedSequence() + 1, mutations, allocator);
    for (Mutation mutation : mutations) {
      if (mutation instanceof Mutation.Upsert upsert) {
        model.put(upsert.record().id(), upsert.record());
      } else {
        model.remove(mutation.id());
      }
    }
  }

  private State keep(CollectionEngine engine) {
    Snapshot snapshot =
        engine
            .snapshots()
            .create(
                new Snapshot(
                    "s" + states.size(), engine.snapshots().now(), Optional.empty(), 0, 0));
    State state = new State(snapshot, Map.copyOf(model));
    states.add(state);
    return state;
  }

  private void assertChanges(CollectionEngine engine, State from, State to, int parts) {
    List<RecordChange> changes =
        IntStream.range(0, parts)
            .mapToObj(part -> ChangeSelection.ALL.inPart(part, parts))
            .flatMap(part -> read(engine, Optional.of(from.snapshot()), to, part).stream())
            .toList();
    assertThat(changes)
        .containsExactlyInAnyOrderElementsOf(RecordChange.between(from.records(), to.records()));
    for (int i = 0; i < changes.size(); i++) {
      if (changes.get(i).type() == ChangeType.UPDATE_PREIMAGE) {
        assertThat(changes.get(i + 1).record().id()).isEqualTo(changes.get(i).record().id());
      }
    }
  }

  private BatchScan open(
      CollectionEngine engine, Optional<Snapshot> from, State to, ChangeSelection selection) {
    return engine
        .snapshots()
        .reader(to.snapshot())
        .scanChanges(from, to.snapshot(), selection, allocator);
  }

  private List<RecordChange> read(
      CollectionEngine engine, Optional<Snapshot> from, State to, ChangeSelection selection) {
    RecordBatches records = RecordBatches.of(engine.reader().schema(), selection.projection());
    List<RecordChange> changes = new ArrayList<>();
    try (BatchScan scan = open(engine, from, to, selection)) {
      while (scan.loadNext()) {
        for (int row = 0; row < scan.root().getRowCount(); row++) {
          changes.add(
              new RecordChange(
                  ChangeColumns.type(scan.root(), row), records.read(scan.root(), row)));
        }
      }
    }
    return changes;
  }
}
