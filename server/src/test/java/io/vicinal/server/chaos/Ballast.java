package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.stream.LongStream;

/** A collection that fills the memory of its nodes, as a user's would: by being written to. */
final class Ballast {
  private static final String NAME = "ballast";
  private static final Duration PATIENCE = Duration.ofMinutes(4);

  /** Few long vectors are cheap to index. */
  private static final int DIMENSION = 16_384;

  private static final int BATCH = 32;

  /** As many bytes as the heap of a node has. */
  private static final int TOO_MANY = (512 << 20) / Float.BYTES / DIMENSION;

  private static final CollectionSpec SPEC =
      CollectionSpec.of(
          NAME,
          new CollectionSchema(
              IdType.INT64,
              List.of(
                  new VectorField("v", DIMENSION, Metric.EUCLIDEAN, HnswParameters.of(4, 4, 4))
                      .with(Storage.MEMORY)),
              List.of()));

  private Ballast() {}

  /** Writes until that is refused for want of memory; all that was taken must be there. */
  static void fill(Member member, Random random) {
    try (VectorDatabase database = member.connectPatiently()) {
      VectorCollection ballast =
          repeated(() ->
              database.collectionNames().contains(NAME)
                  ? database.collection(NAME)
                  : database.createCollection(SPEC));
      for (int taken = 0; taken < TOO_MANY; taken += BATCH) {
        List<VectorRecord> batch =
            LongStream.range(taken, taken + BATCH).mapToObj(id -> record(id, random)).toList();
        if (!repeated(() -> isTaken(ballast, batch))) {
          long stored = repeated(() -> ballast.statistics().records());
          if (stored < taken) {
            throw new AssertionError(stored + " records of ballast; expected " + taken);
          }
          return;
        }
      }
      throw new AssertionError("a node took more vectors for its heap than that holds");
    }
  }

  /** Gives the memory back. */
  static void drop(Member member) {
    try (VectorDatabase database = member.connectPatiently()) {
      repeated(() -> {
        if (database.collectionNames().contains(NAME)) {
          database.dropCollection(NAME);
        }
        return NAME;
      });
    }
  }

  private static boolean isTaken(VectorCollection ballast, List<VectorRecord> batch) {
    try {
      ballast.upsert(batch);
      return true;
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.OVERLOADED
          && String.valueOf(e.getMessage()).contains("storage 'memory'")) {
        return false;
      }
      throw e;
    }
  }

  private static VectorRecord record(long id, Random random) {
    float[] components = new float[DIMENSION];
    components[random.nextInt(DIMENSION)] = random.nextFloat();
    return new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of(components)), Map.of());
  }

  /** Leaders change, and shards move. */
  private static <T> T repeated(Callable<T> call) {
    return await("the ballast")
        .pollDelay(Duration.ZERO)
        .atMost(PATIENCE)
        .ignoreException(VicinalException.class)
        .until(call, result -> true);
  }
}
