package io.vicinal.server.chaos;

import io.vicinal.api.CollectionSpec;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.testkit.history.HistoryClient;
import io.vicinal.testkit.history.HistoryRun;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Those who use a cluster while things happen to it, some on each node.
 *
 * <p>Each fault has records of its own, so that the calls on one are few enough to be put in order.
 */
final class Clients implements AutoCloseable {
  static final CollectionSpec COLLECTION = new CollectionSpec("h", HistoryRun.schema(), 2);

  private static final int PER_NODE = 2;
  private static final int RECORDS = 40;

  /** One call of so many is on a record of an earlier fault. */
  private static final int LATE = 20;

  /** Between the calls of a client: the nodes need the processors, too. */
  private static final long PAUSE_MILLIS = 20;

  private static final long RARE_PAUSE_MILLIS = 500;
  private static final long VALUES = 1L << 32;

  private final Progress progress;
  private final Queue<String> problems;
  private final List<RemoteDatabase> connections = new ArrayList<>();
  private final List<HistoryClient> histories = new ArrayList<>();
  private final SnapshotClient snapshots;
  private final Optional<MoveClient> moves;
  private final CountDownLatch over = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger rounds = new AtomicInteger(1);

  /**
   * Creates the collection, and begins to use it.
   *
   * @param problems takes what a client was answered that it should not have been
   */
  Clients(List<Member> members, long seed, Progress progress, Queue<String> problems) {
    this.progress = progress;
    this.problems = problems;
    SplittableRandom random = new SplittableRandom(seed);
    List<RemoteCollection> collections = new ArrayList<>();
    for (Member member : members) {
      RemoteDatabase connection = member.connect();
      connections.add(connection);
      collections.add(
          collections.isEmpty()
              ? connection.createCollection(COLLECTION)
              : connection.collection(COLLECTION.name()));
    }
    for (int i = 0; i < PER_NODE * members.size(); i++) {
      int node = i % members.size();
      SplittableRandom own = random.split();
      HistoryClient client = new HistoryClient(collections.get(node), own, i * VALUES);
      histories.add(client);
      live(() -> call(node, client, own), PAUSE_MILLIS);
    }
    snapshots = new SnapshotClient(collections, new Random(random.nextLong()));
    live(snapshots::call, RARE_PAUSE_MILLIS);
    SearchClient searches = new SearchClient(collections, new Random(random.nextLong()));
    live(searches::call, PAUSE_MILLIS);
    moves =
        members.size() > Member.REPLICAS
            ? Optional.of(new MoveClient(members, new Random(random.nextLong())))
            : Optional.empty();
    moves.ifPresent(client -> live(client::call, RARE_PAUSE_MILLIS));
  }

  private void call(int node, HistoryClient client, SplittableRandom random) {
    int begun = rounds.get();
    int round = random.nextInt(LATE) == 0 ? random.nextInt(begun) : begun - 1;
    long began = System.nanoTime();
    long record = (long) round * RECORDS + random.nextInt(RECORDS);
    progress.answered(node, client.call(record), began);
  }

  private void live(Runnable call, long pauseMillis) {
    threads.execute(
        () -> {
          try {
            while (!over.await(pauseMillis, TimeUnit.MILLISECONDS)) {
              try {
                call.run();
              } catch (RuntimeException | AssertionError e) {
                problems.add("a client was told: " + e);
              }
            }
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
  }

  /** From now on they use new records. */
  void beginRound() {
    rounds.incrementAndGet();
  }

  /** How many records they have used; their ids are the numbers from 0. */
  long records() {
    return (long) rounds.get() * RECORDS;
  }

  /** Returns when every call has ended. */
  void stop() throws InterruptedException {
    over.countDown();
    threads.shutdown();
    if (!threads.awaitTermination(1, TimeUnit.MINUTES)) {
      throw new AssertionError("a call of a client does not end");
    }
  }

  /** What each was answered, after {@link #stop}. */
  List<HistoryClient> histories() {
    return histories;
  }

  /** The one that moves shards, where there are nodes to move them to. */
  Optional<MoveClient> moves() {
    return moves;
  }

  SnapshotClient snapshots() {
    return snapshots;
  }

  @Override
  public void close() {
    over.countDown();
    threads.shutdownNow();
    connections.forEach(RemoteDatabase::close);
  }
}
