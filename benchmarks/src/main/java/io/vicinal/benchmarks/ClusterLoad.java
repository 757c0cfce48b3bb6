package io.vicinal.benchmarks;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.RetryPolicy;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The clients of {@code bin/bench cluster}. Reads commands, one a line, and answers each with a
 * line of JSON; one process serves a whole run, so that its code is compiled once.
 */
public final class ClusterLoad {
  private static final int K = 10;
  private static final int BATCH = 500;
  private static final int CLIENTS = 8;
  private static final int BALLAST_BYTES = 16 << 10;
  private static final String VECTOR = "v";
  private static final String TEXT = "text";

  private final int dimension;
  private final Executor threads;
  private final List<RemoteDatabase> nodes = new ArrayList<>();

  /** Numbers the vectors of queries and single writes: none comes twice, and no cache has it. */
  private final AtomicInteger fresh = new AtomicInteger();

  private ClusterLoad(int dimension, Executor threads) {
    this.dimension = dimension;
    this.threads = threads;
  }

  /** Takes the dimension. */
  public static void main(String[] arguments) {
    ExecutorService threads = Executors.newCachedThreadPool();
    ClusterLoad load = new ClusterLoad(Integer.parseInt(arguments[0]), threads);
    try {
      new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
          .lines()
          .forEach(line -> System.out.println(load.run(List.of(line.split(" ", -1)))));
    } finally {
      threads.shutdownNow();
      load.nodes.forEach(RemoteDatabase::close);
    }
  }

  private String run(List<String> words) {
    String name = words.get(1);
    int[] numbers = words.stream().skip(2).mapToInt(Integer::parseInt).toArray();
    switch (words.get(0)) {
      case "connect" -> connect(name);
      case "create" -> create(name, numbers[0], List.of());
      case "drop" -> nodes.get(0).dropCollection(name);
      case "ingest" -> ingest(handles(name), numbers[0]);
      case "ballast" -> ballast(name, numbers[0]);
      case "search" -> {
        return "{\"searches\": " + saturate(handles(name), numbers[0]) + "}";
      }
      case "pace" -> {
        return pace(handles(name), numbers[0], numbers[1], numbers[2]);
      }
      default -> throw new IllegalArgumentException("unknown command " + words);
    }
    return "{}";
  }

  private void connect(String uris) {
    nodes.forEach(RemoteDatabase::close);
    nodes.clear();
    for (String uri : uris.split(",", -1)) {
      nodes.add(RemoteDatabase.connect(ConnectionOptions.of(uri).withRetry(RetryPolicy.NONE)));
    }
  }

  private void create(String name, int shards, List<Attribute> attributes) {
    List<VectorField> fields = List.of(VectorField.of(VECTOR, dimension, Metric.EUCLIDEAN));
    nodes
        .get(0)
        .createCollection(
            new CollectionSpec(
                name, new CollectionSchema(IdType.INT64, fields, attributes), shards));
    handles(name).forEach(VectorCollection::awaitLatest);
  }

  private List<VectorCollection> handles(String name) {
    return nodes.stream().<VectorCollection>map(node -> node.collection(name)).toList();
  }

  /** Returns when every replica has indexed and sealed the rows. */
  private void ingest(List<VectorCollection> handles, int rows) {
    AtomicInteger next = new AtomicInteger();
    together(() -> {
      for (int first = next.getAndAdd(BATCH); first < rows; first = next.getAndAdd(BATCH)) {
        pick(handles, first / BATCH)
            .upsert(
                IntStream.range(first, Math.min(rows, first + BATCH))
                    .mapToObj(row -> record(row, Map.of()))
                    .toList());
      }
    });
    seal(handles, rows);
  }

  /** One shard of many bytes that take little time to index. */
  private void ballast(String name, int mebibytes) {
    create(name, 1, List.of(new Attribute(TEXT, ScalarType.STRING)));
    List<VectorCollection> handles = handles(name);
    int batch = (1 << 20) / BALLAST_BYTES;
    for (int first = 0; first < mebibytes * batch; first += batch) {
      handles
          .get(0)
          .upsert(
              IntStream.range(first, first + batch)
                  .mapToObj(row -> record(row, Map.of(TEXT, text(row))))
                  .toList());
    }
    seal(handles, mebibytes * batch);
  }

  private static String text(int row) {
    return new String(
        new SplittableRandom(row).ints(BALLAST_BYTES, '!', '~').toArray(), 0, BALLAST_BYTES);
  }

  private static void seal(List<VectorCollection> handles, int rows) {
    for (VectorCollection handle : handles) {
      handle.awaitLatest();
      handle.flush();
      long found = handle.statistics().records();
      if (found != rows) {
        throw new IllegalStateException(
            handle.name() + " has " + found + " records; expected " + rows);
      }
    }
  }

  private long saturate(List<VectorCollection> handles, int seconds) {
    AtomicLong done = new AtomicLong();
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds);
    together(() -> {
      while (System.nanoTime() - end < 0) {
        search(handles);
        done.incrementAndGet();
      }
    });
    return done.get();
  }

  private String pace(List<VectorCollection> handles, int seconds, int searchRate, int writeRate) {
    CompletableFuture<String> writes =
        CompletableFuture.supplyAsync(
            () -> FixedRate.run(() -> write(handles), writeRate, seconds, threads), threads);
    String searches = FixedRate.run(() -> search(handles), searchRate, seconds, threads);
    return "{\"searches\": " + searches + ", \"writes\": " + writes.join() + "}";
  }

  private void search(List<VectorCollection> handles) {
    int number = fresh.decrementAndGet();
    SearchRequest request =
        SearchRequest.nearest(VECTOR, RestartMeasurement.vector(dimension, number), K);
    int found = pick(handles, number).search(request).neighbors().size();
    if (found != K) {
      throw new IllegalStateException("a search found " + found + " records; expected " + K);
    }
  }

  private void write(List<VectorCollection> handles) {
    int number = fresh.decrementAndGet();
    pick(handles, number).upsert(List.of(record(number, Map.of())));
  }

  private VectorRecord record(int row, Map<String, Object> attributes) {
    return new VectorRecord(
        RecordId.of(row), Map.of(VECTOR, RestartMeasurement.vector(dimension, row)), attributes);
  }

  private static VectorCollection pick(List<VectorCollection> handles, int number) {
    return handles.get(Math.floorMod(number, handles.size()));
  }

  private void together(Runnable client) {
    CompletableFuture.allOf(
            Stream.generate(() -> CompletableFuture.runAsync(client, threads))
                .limit(CLIENTS)
                .toArray(CompletableFuture[]::new))
        .join();
  }
}
