import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.node.ShardedOptions;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.server.backfill.Backfills;
import io.vicinal.server.text.DocumentModel;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Loads one vector field into one shard, and backfills a second while one thread searches the
 * first. Run from source on the class path of the server, with the arguments FOLDER ROWS DIMENSION.
 * Prints one line of JSON.
 *
 * <p>CPU time is that of the process until it is idle again, without the time of the searching
 * thread and of making vectors. A rate is all searches of a phase over its elapsed time.
 */
public final class BackfillMeasurement {
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();
  private static final int WARM_UP_ROWS = 20_000;
  private static final int BATCH_ROWS = 1000;
  private static final int TEXTS_PER_CALL = 128;

  /** Embeddings have far fewer degrees of freedom than components. */
  private static final int RANK = 16;

  private final ShardedDatabase database;
  private final int dimension;
  private final float[][] basis;
  private final AtomicLong excludedNanos = new AtomicLong();

  private BackfillMeasurement(ShardedDatabase database, int dimension) {
    this.database = database;
    this.dimension = dimension;
    this.basis = new float[RANK][dimension];
    SplittableRandom random = new SplittableRandom(1);
    for (float[] axis : basis) {
      for (int i = 0; i < dimension; i++) {
        axis[i] = (float) random.nextGaussian();
      }
    }
  }

  public static void main(String[] arguments) {
    int rows = Integer.parseInt(arguments[1]);
    try (ShardedDatabase database =
        ShardedDatabase.open(Path.of(arguments[0]), ShardedOptions.DEFAULT.withSearchCache(0))) {
      BackfillMeasurement measurement =
          new BackfillMeasurement(database, Integer.parseInt(arguments[2]));
      measurement.run("warm", Math.min(rows, WARM_UP_ROWS), false);
      System.out.println(measurement.run("measured", rows, true));
    }
  }

  private String run(String name, int rows, boolean isPaced) {
    double start = idleCpuSeconds();
    load(name, rows);
    // A load that nobody searches puts off merges. Searches start them, and they are its cost.
    searchForAWhile(name, rows);
    double load = idleCpuSeconds() - start;
    double before = searchForAWhile(name, rows);
    start = idleCpuSeconds();
    long began = System.nanoTime();
    CompletableFuture<Long> filled = CompletableFuture.supplyAsync(() -> backfill(name, isPaced));
    double during = searchRate(name, filled::isDone);
    double seconds = (System.nanoTime() - began) / 1e9;
    if (filled.join() != rows) {
      throw new IllegalStateException("filled " + filled.join() + " records; expected " + rows);
    }
    return "{\"load_cpu\": %s, \"backfill_cpu\": %s, \"before\": %s, \"during\": %s, \"seconds\": %s}"
        .formatted(load, idleCpuSeconds() - start, before, during, seconds);
  }

  private void load(String name, int rows) {
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.INT64, false),
                new Attribute("text", ScalarType.STRING),
                VectorField.of("v", dimension, Metric.COSINE)),
            List.of("id"));
    VectorCollection collection = database.createCollection(CollectionSpec.of(name, schema));
    for (int first = 0; first < rows; first += BATCH_ROWS) {
      IntStream ids = IntStream.range(first, Math.min(rows, first + BATCH_ROWS));
      collection.upsert(excluded(() -> ids.mapToObj(this::record).toList()));
    }
    collection.flush();
  }

  private VectorRecord record(int id) {
    return new VectorRecord(
        RecordId.of(id),
        Map.of("v", DenseVector.of(vector("old " + id))),
        Map.of("text", id + " some words".repeat(15)));
  }

  private long backfill(String name, boolean isPaced) {
    List<SchemaChange> changes = new ArrayList<>();
    changes.add(new SchemaChange.Add(VectorField.of("w", dimension, Metric.COSINE).asNullable()));
    changes.addAll(new EmbeddingSource("w", "text", "synthetic").changes());
    database.updateSchema(name, changes);
    DocumentModel model =
        new DocumentModel(
            new Characters(Integer.MAX_VALUE),
            TEXTS_PER_CALL,
            texts -> excluded(() -> texts.stream().map(this::vector).toList()));
    Backfills backfills =
        new Backfills(
            database, database.admin().features(), (in, collection, field) -> model, () -> isPaced);
    long filled =
        backfills.await(backfills.start(name, new BackfillRequest("w", null, null))).filled();
    database.collection(name).flush();
    return filled;
  }

  private record Characters(int limit) implements TokenCounter {
    @Override
    public int count(String text) {
      return text.length();
    }
  }

  /** Returns the rate of the searches. */
  private double searchForAWhile(String name, int rows) {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(5 + rows / 20_000);
    return searchRate(name, () -> System.nanoTime() - end > 0);
  }

  private double searchRate(String name, BooleanSupplier hasEnded) {
    return excluded(() -> {
      List<SearchRequest> requests =
          IntStream.range(0, 2000)
              .mapToObj(i -> SearchRequest.nearest("v", DenseVector.of(vector("query " + i)), 10))
              .toList();
      long start = System.nanoTime();
      int searches = 0;
      while (!hasEnded.getAsBoolean()) {
        database.collection(name).search(requests.get(searches++ % requests.size()));
      }
      return searches * 1e9 / (System.nanoTime() - start);
    });
  }

  private float[] vector(String text) {
    SplittableRandom random = new SplittableRandom(text.hashCode());
    float[] vector = new float[dimension];
    for (float[] axis : basis) {
      float weight = (float) random.nextGaussian();
      for (int i = 0; i < dimension; i++) {
        vector[i] += weight * axis[i];
      }
    }
    return vector;
  }

  private <T> T excluded(Supplier<T> work) {
    long start = THREADS.getCurrentThreadCpuTime();
    T result = work.get();
    excludedNanos.addAndGet(THREADS.getCurrentThreadCpuTime() - start);
    return result;
  }

  /** Waits until the process has used less than a twentieth of a processor for three seconds. */
  private double idleCpuSeconds() {
    for (int idle = 0; idle < 3; ) {
      double before = cpuSeconds();
      LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1));
      idle = cpuSeconds() - before < 0.05 ? idle + 1 : 0;
    }
    return cpuSeconds();
  }

  private double cpuSeconds() {
    return (ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos()
            - excludedNanos.get())
        / 1e9;
  }
}
