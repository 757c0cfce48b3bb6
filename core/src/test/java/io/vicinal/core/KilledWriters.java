package io.vicinal.core;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.log.LogOptions;
import io.vicinal.testkit.VectorGenerator;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;

/**
 * A process that writes to a database by several threads until it is killed, and prints each write
 * when it was acknowledged. What a thread writes follows from the arguments, so that who killed it
 * knows the records.
 *
 * <p>Each thread has ids of its own. It writes again after it has printed, so that at most one of
 * its writes was neither printed nor refused.
 */
final class KilledWriters {
  static final int WRITERS = 3;
  static final int IDS = 400;
  static final String COLLECTION = "c";

  /** Few links and narrow searches: segments of some hundred rows are walked, not scanned. */
  static final CollectionSpec SPEC =
      CollectionSpec.of(
          COLLECTION,
          new CollectionSchema(
              IdType.INT64,
              List.of(new VectorField("v", 8, Metric.EUCLIDEAN, HnswParameters.of(8, 40, 32))),
              List.of(
                  new Attribute("life", ScalarType.INT64),
                  new Attribute("text", ScalarType.STRING))));

  static final DatabaseOptions OPTIONS =
      DatabaseOptions.DEFAULT
          .withLog(LogOptions.DEFAULT.withFileBytes(64 << 10))
          .withGrowingLimits(400, 1L << 20)
          .withBuildThreads(1);

  private KilledWriters() {}

  /** Takes the directory, the seed and the number of this life. */
  public static void main(String[] arguments) {
    // Who reads the output counts its lines: what is logged goes elsewhere.
    PrintStream output = System.out;
    System.setOut(System.err);
    output.println("opening");
    long seed = Long.parseLong(arguments[1]);
    int life = Integer.parseInt(arguments[2]);
    DatabaseOptions options = life % 3 == 2 ? ScarceMemory.forAll(OPTIONS) : OPTIONS;
    EmbeddedDatabase database = EmbeddedDatabase.open(Path.of(arguments[0]), options);
    // Every other life has the segments indexed again.
    IndexType index = life / 2 % 2 == 0 ? IndexType.HNSW : IndexType.IVF;
    EmbeddedCollection collection =
        database.alterCollection(
            COLLECTION,
            present ->
                new CollectionSchema(
                    present.idType(),
                    List.of(present.vectorField("v").with(index)),
                    present.attributes()));
    List<Runnable> work = new ArrayList<>();
    for (int i = 0; i < WRITERS; i++) {
      int writer = i;
      work.add(() -> write(collection, seed, life, writer, output));
    }
    // In other lives a segment is sealed when it is full, and merged when there are enough.
    if (life % 2 == 1) {
      work.add(() -> sealAndMerge(collection));
    }
    CompletableFuture<?>[] ends =
        work.stream()
            .map(each -> CompletableFuture.runAsync(each, KilledWriters::startDaemon))
            .toArray(CompletableFuture[]::new);
    // Only a failure ends any of it, and then the process: who wanted to kill it reads why.
    output.println(CompletableFuture.anyOf(ends).handle((nothing, why) -> why).join());
  }

  private static void startDaemon(Runnable work) {
    Thread thread = new Thread(work);
    thread.setDaemon(true);
    thread.start();
  }

  private static void write(
      EmbeddedCollection collection, long seed, int life, int writer, PrintStream output) {
    // Until nobody reads any more: who was to kill this process has ended before it.
    for (int number = 0; !output.checkError(); number++) {
      collection.write(mutations(seed, life, writer, number));
      output.println(writer + " " + number);
    }
  }

  private static void sealAndMerge(EmbeddedCollection collection) {
    while (true) {
      collection.flush();
      collection.compact();
    }
  }

  /** What a writer writes at once: some changes of its ids, now and then many. */
  static List<Mutation> mutations(long seed, int life, int writer, int number) {
    long place = (((long) life * WRITERS + writer) << 32) + number;
    SplittableRandom random = new SplittableRandom(seed ^ place * 0x9E37_79B9_7F4A_7C15L);
    int size = random.nextInt(50) == 0 ? 100 : random.nextInt(1, 6);
    List<Mutation> mutations = new ArrayList<>();
    for (int i = 0; i < size; i++) {
      long id = (long) writer * IDS + random.nextInt(IDS);
      mutations.add(
          random.nextInt(4) == 0
              ? new Mutation.Delete(RecordId.of(id))
              : new Mutation.Upsert(record(id, life, random)));
    }
    return mutations;
  }

  static VectorRecord record(long id, int life, SplittableRandom random) {
    return new VectorRecord(
        RecordId.of(id),
        Map.of("v", VectorGenerator.uniform(8, random)),
        Map.of("life", (long) life, "text", "x".repeat(random.nextInt(40))));
  }
}
