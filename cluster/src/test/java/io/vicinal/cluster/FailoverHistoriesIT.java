package io.vicinal.cluster;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorCollection;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.history.HistoryClient;
import io.vicinal.testkit.history.HistoryRun;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Histories of eight clients each on three nodes, of which the leader stops and starts meanwhile.
 * They run at the same time, on records of their own, and so share entries and syncs. {@code
 * bin/torture linearizability} has processes, and a fault for each history.
 */
class FailoverHistoriesIT {
  private static final List<String> NODES = List.of("a", "b", "c");
  private static final CollectionSpec COLLECTION = new CollectionSpec("h", HistoryRun.schema(), 2);
  private static final int HISTORIES = 2;
  private static final int OPERATIONS = 5000;
  private static final int CLIENTS = 8;
  private static final int RECORDS = 40;
  private static final long VALUES = 1L << 32;

  private final Map<String, VectorCollection> reachable = new ConcurrentHashMap<>();
  private final Queue<HistoryClient> clients = new ConcurrentLinkedQueue<>();
  private final AtomicLong values = new AtomicLong();
  private final AtomicLong answered = new AtomicLong();

  @Test
  void everyRecordIsAsIfItsCallsWereMadeOneAfterTheOther(@TempDir Path path) {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (TestCluster cluster = new TestCluster(path, ShardedOptions.DEFAULT.withThreads(1, 1))) {
      cluster.node("a").createCollection(COLLECTION);
      NODES.forEach(node -> reachable.put(node, cluster.node(node).collection(COLLECTION.name())));
      long began = System.nanoTime();
      List<CompletableFuture<Void>> running = start(threads);

      awaitQuarters(1, running);
      long rate = TimeUnit.SECONDS.toNanos(answered.get()) / (System.nanoTime() - began);

      String leader = cluster.leader();
      cluster.stop(leader);
      reachable.remove(leader);
      awaitQuarters(2, running);
      cluster.start(leader);
      reachable.put(leader, cluster.node(leader).collection(COLLECTION.name()));
      running.forEach(CompletableFuture::join);
      System.out.println(
          answered + " calls, " + rate + " a second before the fault, " + Seed.ofRun());
    } finally {
      threads.shutdownNow();
    }
    HistoryClient.requireOrder(List.copyOf(clients));
  }

  private List<CompletableFuture<Void>> start(Executor threads) {
    SplittableRandom root = Seed.ofRun().random();
    List<CompletableFuture<Void>> running = new ArrayList<>();
    for (int client = 0; client < HISTORIES * CLIENTS; client++) {
      long history = client / CLIENTS;
      SplittableRandom random = root.split();
      running.add(CompletableFuture.runAsync(() -> call(history, random), threads));
    }
    return running;
  }

  private void awaitQuarters(int quarters, List<CompletableFuture<Void>> running) {
    // The test's own timeout ends it.
    await()
        .forever()
        .until(
            () -> {
              running.stream().filter(CompletableFuture::isDone).forEach(CompletableFuture::join);
              return answered.get() >= (long) HISTORIES * OPERATIONS * quarters / 4;
            });
  }

  /** One client's part of a history, each call through any node. Only answered calls count. */
  private void call(long history, SplittableRandom random) {
    Map<VectorCollection, HistoryClient> ways = new HashMap<>();
    int left = OPERATIONS / CLIENTS;
    while (left > 0 && !Thread.currentThread().isInterrupted()) {
      List<VectorCollection> nodes = List.copyOf(reachable.values());
      HistoryClient way =
          ways.computeIfAbsent(
              nodes.get(random.nextInt(nodes.size())),
              node -> new HistoryClient(node, random, values.getAndAdd(VALUES)));
      HistoryClient.Answer answer = way.call(history * RECORDS + random.nextInt(RECORDS));
      if (answer == HistoryClient.Answer.READ || answer == HistoryClient.Answer.WRITTEN) {
        answered.incrementAndGet();
        left--;
      }
    }
    clients.addAll(ways.values());
  }
}
