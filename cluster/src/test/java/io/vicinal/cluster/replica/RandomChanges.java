package io.vicinal.cluster.replica;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.BatchMessages;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.cluster.shared.SharingFixture;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Writes to a few records, encoded once: most of the time of a simulation would go into that.
 * Immutable.
 */
final class RandomChanges {
  /** With a graph that takes little time. */
  static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(
              new VectorField("v", 2, Metric.EUCLIDEAN, new HnswParameters(2, 2, 2, 2, 4, 0.2))),
          List.of(new Attribute("n", ScalarType.INT64)));

  /** Of all records there may be. */
  static final List<RecordId> IDS = LongStream.range(0, 8).mapToObj(RecordId::of).toList();

  private static final int COUNT = 200;

  private final List<Write> writes = new ArrayList<>();
  private final Map<ByteBuffer, List<Mutation>> mutations = new HashMap<>();

  /**
   * A write.
   *
   * @param message the batch as a shard takes it
   * @param isConditional whether it has the columns of patches and conditions
   */
  record Write(ByteBuffer message, boolean isConditional) {}

  /** Always the same ones. */
  RandomChanges() {
    SplittableRandom random = new SplittableRandom(1);
    WriteBatches batches = WriteBatches.of(SCHEMA);
    try (BufferAllocator allocator = new RootAllocator()) {
      for (int i = 0; i < COUNT; i++) {
        List<Mutation> some =
            random
                .ints(random.nextInt(1, 5), 0, 8)
                .mapToObj(kind -> mutation(kind, random))
                .toList();
        try (VectorSchemaRoot batch = batches.encode(some, allocator)) {
          ByteBuffer message = BatchMessages.encode(batch);
          writes.add(new Write(message, WriteBatches.isConditional(batch)));
          mutations.put(message, some);
        }
      }
    }
  }

  /** The same columns in a shared collection with a kind of index. */
  static CollectionSchema shared(IndexType index) {
    List<VectorField> fields = List.of(SCHEMA.vectorFields().get(0).with(index));
    return SharingFixture.shared(
        new CollectionSchema(SCHEMA.idType(), fields, SCHEMA.attributes()), "true");
  }

  private static Mutation mutation(int kind, SplittableRandom random) {
    RecordId id = IDS.get(random.nextInt(IDS.size()));
    Map<String, DenseVector> vector =
        Map.of("v", DenseVector.of(random.nextInt(100), random.nextInt(100)));
    Map<String, Object> number = Map.of("n", random.nextLong(1000));
    return switch (kind) {
      case 0 -> new Mutation.Delete(id);
      case 1 -> new Mutation.Upsert(new VectorRecord(id, vector, number), Condition.ABSENT);
      case 2 -> new Mutation.Patch(new VectorRecord(id, Map.of(), number));
      case 3 ->
          new Mutation.Patch(new VectorRecord(id, vector, Map.of()), Set.of("n"), Condition.NONE);
      default -> new Mutation.Upsert(new VectorRecord(id, vector, number));
    };
  }

  Write any(SplittableRandom random) {
    return writes.get(random.nextInt(writes.size()));
  }

  /**
   * A step that stages a write without conditions as one of a few parts, or carries out the commit
   * after some.
   */
  Step step(long lastCommit, SplittableRandom random) {
    if (random.nextBoolean()) {
      Write plain =
          Stream.generate(() -> any(random))
              .filter(each -> !each.isConditional())
              .findFirst()
              .orElseThrow();
      UUID part = part(random);
      return new Step.Stage(
          new StagedBatchHeader(part, Duration.ofHours(1), 0, 0, isRegistered(part)),
          Optional.empty(),
          plain.message());
    }
    List<CommitDecision.Action> actions = List.of(CommitDecision.Action.values());
    CommitDecision.Action action = actions.get(random.nextInt(actions.size()));
    return new Step.Apply(
        List.of(new CommitDecision(lastCommit + 1, action, List.of(part(random)))));
  }

  /** Whether a part is staged as on the first shard, so that it keeps the shard from freezing. */
  static boolean isRegistered(UUID part) {
    return part.getLeastSignificantBits() == 0;
  }

  private static UUID part(SplittableRandom random) {
    return new UUID(0, random.nextInt(2));
  }

  /** What a message of these writes does. */
  List<Mutation> of(ByteBuffer message) {
    return Objects.requireNonNull(mutations.get(message), "a message that nobody wrote");
  }
}
