package io.vicinal.benchmarks;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SplittableRandom;

/**
 * What {@code bin/bench restart} runs: fills a database in one process, and opens it in others.
 * Each prints a line of JSON.
 */
public final class RestartMeasurement {
  private static final String COLLECTION = "rows";
  private static final int BATCH = 10_000;
  private static final int CLUSTERS = 1000;

  private RestartMeasurement() {}

  /** Takes the directory and the dimension, and the number of rows if it is to be filled. */
  public static void main(String[] arguments) {
    Path directory = Path.of(arguments[0]);
    int dimension = Integer.parseInt(arguments[1]);
    if (arguments.length == 3) {
      fill(directory, dimension, Integer.parseInt(arguments[2]));
    } else {
      open(directory, dimension);
    }
  }

  private static void fill(Path directory, int dimension, int rows) {
    long start = System.nanoTime();
    try (EmbeddedDatabase database = EmbeddedDatabase.open(directory, DatabaseOptions.DEFAULT)) {
      VectorCollection collection =
          database.createCollection(
              CollectionSpec.of(
                  COLLECTION,
                  new CollectionSchema(
                      IdType.INT64,
                      List.of(VectorField.of("v", dimension, Metric.EUCLIDEAN)),
                      List.of())));
      for (int first = 0; first < rows; first += BATCH) {
        List<VectorRecord> records = new ArrayList<>();
        for (int row = first; row < Math.min(first + BATCH, rows); row++) {
          records.add(
              new VectorRecord(RecordId.of(row), Map.of("v", vector(dimension, row)), Map.of()));
        }
        collection.upsert(records);
      }
      collection.flush();
    }
    System.out.printf(
        Locale.ROOT, "{\"filled_seconds\": %.1f}%n", (System.nanoTime() - start) / 1e9);
  }

  private static void open(Path directory, int dimension) {
    long opening = System.nanoTime();
    try (EmbeddedDatabase database = EmbeddedDatabase.open(directory, DatabaseOptions.DEFAULT)) {
      VectorCollection collection = database.collection(COLLECTION);
      int found =
          collection
              .search(SearchRequest.nearest("v", vector(dimension, -1), 10))
              .neighbors()
              .size();
      double fromOpening = (System.nanoTime() - opening) / 1e9;
      double fromStart =
          (System.currentTimeMillis() - ManagementFactory.getRuntimeMXBean().getStartTime()) / 1e3;
      System.out.printf(
          Locale.ROOT,
          "{\"rows\": %d, \"segments\": %d, \"found\": %d, \"start_seconds\": %.3f,"
              + " \"open_seconds\": %.3f}%n",
          collection.statistics().records(),
          collection.statistics().segments(),
          found,
          fromStart,
          fromOpening);
    }
  }

  /** A point of a cluster, the same for the same number. */
  static DenseVector vector(int dimension, int number) {
    SplittableRandom random = new SplittableRandom(number);
    SplittableRandom centre = new SplittableRandom(random.nextInt(CLUSTERS));
    float[] components = new float[dimension];
    for (int i = 0; i < dimension; i++) {
      components[i] = (float) (centre.nextDouble(-1, 1) + random.nextDouble(-0.3, 0.3));
    }
    return DenseVector.of(components);
  }
}
