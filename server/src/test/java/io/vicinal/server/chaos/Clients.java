package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.RecordId;
import io.vicinal.api.TableLayout;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.testkit.history.HistoryClient;
import io.vicinal.testkit.history.HistoryRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/**
 * Those who use a cluster while things happen to it, some on each node.
 *
 * <p>Each fault has records of its own, so that the calls on one are few enough to be put in order.
 * So has each lane: the eight clients of one of the histories that run abreast.
 */
final class Clients implements AutoCloseable {
  static final CollectionSpec COLLECTION = new CollectionSpec("h", HistoryRun.schema(), 2);

  /** The names of all, in a trial with changes of schemas. */
  static final List<String> COLLECTIONS =
      List.of(
          COLLECTION.name(), TransactionClient.COLLECTION.name(), ColumnClient.COLLECTION.name());

  private static final int HISTORY_CLIENTS = 8;
  private static final int NAME_CLIENTS_PER_NODE = 2;
  private static final int RECORDS = 40;

  /** One call of so many is on a record of an earlier fault. */
  private static final int LATE = 20;

  /** Between the calls of a client: the nodes need the processors, too. */
  private static final long PAUSE_MILLIS = 20;

  private static final long TRANSACTION_PAUSE_MILLIS = 100;
  private static final long NAME_PAUSE_MILLIS = 40;
  private static final long RENAME_PAUSE_MILLIS = 100;
  private static final long PROBE_PAUSE_MILLIS = 1000;
  private static final long RARE_PAUSE_MILLIS = 500;
  private static final long BULK_PAUSE_MILLIS = 2000;

  /** A load should meet most faults. */
  private static final int MOST_BULK_SLOWDOWN = 5;

  private static final long VALUES = 1L << 32;

  private final int lanes;
  private final int slowdown;
  private final boolean isShared;
  private final List<VectorCollection> shared = new CopyOnWriteArrayList<>();
  private final Progress progress;
  private final Queue<String> problems;
  private final List<VectorDatabase> connections = new ArrayList<>();
  private final List<HistoryClient> histories = new ArrayList<>();
  private final List<TransactionClient> transactions = new ArrayList<>();
  private final SnapshotClient snapshots;
  private final Optional<MoveClient> moves;
  private final Optional<ColumnClient> columns;
  private final Optional<BalancedWriters> balanced;
  private final Optional<NameClients> names;
  private final Optional<BulkClient> bulk;
  private final DamageLedger damages;
  private final Deadlines deadlines = new Deadlines();

  /** Every call holds the read lock. */
  private final ReadWriteLock calls = new ReentrantReadWriteLock(true);

  private final CountDownLatch over = new CountDownLatch(1);
  private final ExecutorService threads = Executors.newCachedThreadPool();
  private final AtomicInteger rounds = new AtomicInteger(1);

  /**
   * Creates the collections, and begins to use them.
   *
   * @param problems takes what a client was answered that it should not have been
   */
  Clients(Cluster cluster, TrialPlan plan, long seed, Progress progress, Queue<String> problems) {
    this(cluster, plan, TransactionClient.COLLECTION.shards(), seed, progress, problems);
  }

  /** As above, with transactions on so many shards. */
  Clients(
      Cluster cluster,
      TrialPlan plan,
      int transactionShards,
      long seed,
      Progress progress,
      Queue<String> problems) {
    this.lanes = plan.histories().abreast();
    this.slowdown = plan.slowdown();
    this.isShared = plan.isShared();
    this.progress = progress;
    this.problems = problems;
    this.damages = cluster.damages();
    SplittableRandom random = new SplittableRandom(seed);
    List<Member> members = cluster.members();
    members.forEach(member -> connections.add(member.connect()));
    List<VectorCollection> collections = create(COLLECTION, members.get(0));
    CollectionSpec usual = TransactionClient.COLLECTION;
    List<VectorCollection> ledgers =
        create(new CollectionSpec(usual.name(), usual.schema(), transactionShards), members.get(0));
    Optional<Balancer> balancer = cluster.balancer();
    names = balancer.map(front -> NameClients.create(members.get(0), front, deadlines));
    balanced = balancer.map(front -> beginBalanced(front, members));
    names.ifPresent(clients -> beginNames(clients, random));
    // Long histories get most of the processors.
    int bias = plan.hasLongHistories() ? 20 : 1;
    for (int i = 0; i < lanes * HISTORY_CLIENTS; i++) {
      int node = i % members.size();
      int lane = i / HISTORY_CLIENTS;
      SplittableRandom own = random.split();
      HistoryClient client = new HistoryClient(collections.get(node), own, i * VALUES);
      histories.add(client);
      live(() -> call(node, lane, client, own), PAUSE_MILLIS / bias);
    }
    for (VectorCollection collection : collections) {
      // The others soon wait for a write on a node that is cut off, and would not find it stale.
      SplittableRandom own = random.split();
      HistoryClient reader = new HistoryClient(collection, own, 0);
      histories.add(reader);
      live(() -> read(reader, own), PAUSE_MILLIS);
    }
    for (int writer = 0; writer < TransactionClient.WRITERS; writer++) {
      TransactionClient client =
          new TransactionClient(ledgers, new Ledger(writer), new Random(random.nextLong()));
      transactions.add(client);
      live(client::commit, bias * TRANSACTION_PAUSE_MILLIS);
      live(client::read, bias * TRANSACTION_PAUSE_MILLIS);
    }
    snapshots = new SnapshotClient(collections, new Random(random.nextLong()));
    live(snapshots::call, bias * RARE_PAUSE_MILLIS);
    SearchClient searches = new SearchClient(collections, new Random(random.nextLong()));
    live(searches::call, bias * PAUSE_MILLIS);
    moves =
        members.size() > Member.REPLICAS
            ? Optional.of(new MoveClient(cluster.processes(), new Random(random.nextLong())))
            : Optional.empty();
    moves.ifPresent(client -> live(client::call, RARE_PAUSE_MILLIS));
    columns =
        plan.has(Fault.Kind.SCHEMA_CHANGE)
            ? Optional.of(beginColumns(members.get(0), new Random(random.nextLong())))
            : Optional.empty();
    bulk = cluster.store().map(store -> beginSharing(store, members.get(0), random));
  }

  private BulkClient beginSharing(TrialStore store, Member through, SplittableRandom random) {
    BulkClient client =
        new BulkClient(
            create(BulkClient.COLLECTION, through), store, new Random(random.nextLong()));
    repeat(client::call, Math.min(slowdown, MOST_BULK_SLOWDOWN) * BULK_PAUSE_MILLIS);
    Random own = new Random(random.nextLong());
    repeat(() -> flush(shared.get(own.nextInt(shared.size()))), RARE_PAUSE_MILLIS);
    return client;
  }

  /** Has one node seal its replicas, so that replicas seal at different entries. */
  private static void flush(VectorCollection collection) {
    try {
      collection.flush();
    } catch (VicinalException e) {
      if (!isOfFault(e)) {
        throw e;
      }
    }
  }

  private BalancedWriters beginBalanced(Balancer balancer, List<Member> members) {
    create(BalancedWriters.COLLECTION, members.get(0));
    BalancedWriters writers = new BalancedWriters(balancer, members.size(), deadlines);
    writers.probes().forEach(probe -> repeat(probe::call, PROBE_PAUSE_MILLIS));
    return writers;
  }

  private void beginNames(NameClients clients, SplittableRandom random) {
    live(clients.renames()::call, RENAME_PAUSE_MILLIS);
    for (int i = 0; i < NAME_CLIENTS_PER_NODE * connections.size(); i++) {
      int node = i % connections.size();
      Random own = new Random(random.nextLong());
      live(clients.client(Network.name(node), connections.get(node), own), NAME_PAUSE_MILLIS);
    }
  }

  /** A record of {@link HistoryRun#schema} of which only the id matters. */
  static VectorRecord record(long id) {
    return new VectorRecord(RecordId.of(id), Map.of("v", DenseVector.of((float) id, 1)), Map.of());
  }

  /** Whether a fault explains that a good call has failed so. */
  static boolean isOfFault(VicinalException error) {
    return error.category() == ErrorCategory.UNAVAILABLE
        || error.category() == ErrorCategory.UNKNOWN_OUTCOME;
  }

  private ColumnClient beginColumns(Member through, Random random) {
    create(ColumnClient.COLLECTION, through);
    ColumnClient client = new ColumnClient(connections, random);
    live(client::call, PAUSE_MILLIS);
    return client;
  }

  private List<VectorCollection> create(CollectionSpec plain, Member through) {
    CollectionSpec spec = isShared ? shared(plain) : plain;
    try (VectorDatabase database = through.connectPatiently()) {
      untilServed(Executors.callable(database.createCollection(spec)::awaitLatest, spec));
    }
    List<VectorCollection> opened =
        connections.stream()
            .map(connection -> untilServed(() -> connection.collection(spec.name())))
            .toList();
    if (isShared) {
      shared.addAll(opened);
    }
    return opened;
  }

  private static CollectionSpec shared(CollectionSpec plain) {
    CollectionSchema schema = plain.schema();
    TableLayout layout = schema.layout().withProperties(Map.of(SharingRules.PROPERTY, "true"));
    return new CollectionSpec(plain.name(), schema.withLayout(layout), plain.shards());
  }

  /**
   * Repeats a call of the trial's setup, for which nodes that have just started can be too slow.
   */
  static <T> T untilServed(Callable<T> call) {
    return await()
        .pollInSameThread()
        .atMost(Duration.ofMinutes(3))
        .ignoreExceptionsMatching(e -> e instanceof VicinalException known && isOfFault(known))
        .until(call, any -> true);
  }

  private void call(int node, int lane, HistoryClient client, SplittableRandom random) {
    int begun = rounds.get();
    int round = random.nextInt(LATE) == 0 ? random.nextInt(begun) : begun - 1;
    long began = System.nanoTime();
    HistoryClient.Answer answer =
        deadlines.watch(
            "a call through " + Network.name(node),
            () -> client.call(anyRecord(round, lane, random)));
    progress.answered(node, answer, began);
    if (answer.isDefinite() && round == rounds.get() - 1) {
      progress.countInHistory(lane);
    }
    pauseAfter(answer);
  }

  private void read(HistoryClient reader, SplittableRandom random) {
    long record = anyRecord(rounds.get() - 1, random.nextInt(lanes), random);
    pauseAfter(deadlines.watch("a read", () -> reader.read(List.of(record))));
  }

  private long anyRecord(int round, int lane, SplittableRandom random) {
    return ((long) round * lanes + lane) * RECORDS + random.nextInt(RECORDS);
  }

  private void pauseAfter(HistoryClient.Answer answer) {
    if (answer == HistoryClient.Answer.NONE) {
      // Refusals come at once, and thousands of them take the processors from nodes that start.
      pause(RARE_PAUSE_MILLIS);
    }
  }

  /** Says whether the trial goes on afterwards. */
  private boolean pause(long millis) {
    try {
      return !over.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void live(Runnable call, long pauseMillis) {
    repeat(call, slowdown * pauseMillis);
  }

  private void repeat(Runnable call, long pauseMillis) {
    threads.execute(() -> {
      while (pause(pauseMillis)) {
        long began = System.nanoTime();
        calls.readLock().lock();
        try {
          call.run();
        } catch (RuntimeException | Error e) {
          if (!(e instanceof VicinalException failure && damages.excuses(failure, began))) {
            problems.add("a client was told: " + e);
          }
        } finally {
          calls.readLock().unlock();
        }
      }
    });
  }

  /** Returns when every call has ended. None begins until the same thread calls {@link #resume}. */
  void suspend() throws InterruptedException {
    if (!calls.writeLock().tryLock(1, TimeUnit.MINUTES)) {
      throw new AssertionError("a call of a client does not end");
    }
  }

  void resume() {
    calls.writeLock().unlock();
  }

  /** From now on they use new records. */
  void beginRound() {
    rounds.incrementAndGet();
  }

  /** How many records they have used; their ids are the numbers from 0. */
  long records() {
    return (long) rounds.get() * lanes * RECORDS;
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

  /** The one whose columns change, where they do. */
  Optional<ColumnClient> columns() {
    return columns;
  }

  /** Those that write through a load balancer, where there is one. */
  Optional<BalancedWriters> balanced() {
    return balanced;
  }

  /** Those whose collections are renamed, where there is a load balancer. */
  Optional<NameClients> names() {
    return names;
  }

  /** The one that loads segments, where there is a store. */
  Optional<BulkClient> bulk() {
    return bulk;
  }

  Deadlines deadlines() {
    return deadlines;
  }

  List<TransactionClient> transactions() {
    return transactions;
  }

  SnapshotClient snapshots() {
    return snapshots;
  }

  @Override
  public void close() {
    over.countDown();
    threads.shutdownNow();
    connections.forEach(VectorDatabase::close);
    balanced.ifPresent(BalancedWriters::close);
  }
}
