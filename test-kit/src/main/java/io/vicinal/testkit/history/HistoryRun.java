package io.vicinal.testkit.history;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.testkit.Seed;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Clients that read, write, insert and delete the same few records at once, and a check that each
 * record behaved as if they had done so one after the other. For one thread.
 */
public final class HistoryRun {
  private static final int CLIENTS = 8;
  private static final int RECORDS = 40;

  /** The attribute that says what a record is. */
  static final String VALUE = "value";

  private final List<? extends VectorCollection> collections;
  private final Seed seed;

  /**
   * A run that has done nothing.
   *
   * @param collection empty, of {@link #schema}
   */
  public HistoryRun(VectorCollection collection, Seed seed) {
    this(List.of(collection), seed);
  }

  /**
   * A run whose clients see the same collection in different places.
   *
   * @param collections the first is the first client's, and so on around
   */
  public HistoryRun(List<? extends VectorCollection> collections, Seed seed) {
    this.collections = List.copyOf(collections);
    this.seed = seed;
  }

  /** What a collection for a run looks like. */
  public static CollectionSchema schema() {
    return new CollectionSchema(
        IdType.INT64,
        List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
        List.of(new Attribute(VALUE, ScalarType.INT64)));
  }

  /**
   * Makes about so many calls, and returns when all have ended.
   *
   * @throws AssertionError with the calls on a record that no order explains
   */
  public void run(int operations) {
    ExecutorService threads = Executors.newFixedThreadPool(CLIENTS);
    List<HistoryClient> clients = new ArrayList<>();
    SplittableRandom root = seed.random();
    try {
      List<CompletableFuture<Void>> all = new ArrayList<>();
      for (int i = 0; i < CLIENTS; i++) {
        VectorCollection collection = collections.get(i % collections.size());
        SplittableRandom random = root.split();
        HistoryClient client = new HistoryClient(collection, random, (long) i * operations);
        clients.add(client);
        all.add(
            CompletableFuture.runAsync(() -> live(client, random, operations / CLIENTS), threads));
      }
      CompletableFuture.allOf(all.toArray(CompletableFuture[]::new)).join();
    } finally {
      threads.shutdown();
    }
    requireAnswers(clients, operations);
    try {
      HistoryClient.requireOrder(clients);
    } catch (AssertionError e) {
      throw new AssertionError(seed + ": " + e.getMessage(), e);
    }
  }

  /** Calls without an answer prove nothing. */
  private static void requireAnswers(List<HistoryClient> clients, int operations) {
    long answered = clients.stream().mapToLong(HistoryClient::answered).sum();
    if (answered < operations / 2) {
      throw new AssertionError(answered + " of " + operations + " calls were answered");
    }
  }

  private static void live(HistoryClient client, SplittableRandom random, int operations) {
    for (int i = 0; i < operations; i++) {
      HistoryClient.Answer unused = client.call(random.nextInt(RECORDS));
    }
  }
}
