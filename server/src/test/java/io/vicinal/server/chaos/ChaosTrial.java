package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import io.vicinal.api.VectorDatabase;
import io.vicinal.testkit.Sample;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.awaitility.core.ConditionTimeoutException;

/**
 * Clients that use a cluster while one fault after the other happens to it. Each time the nodes
 * have to take writes again soon; in the end everything must be as {@link Remains} says. The seed
 * chooses the faults and what clients do, but not how these fall together.
 */
final class ChaosTrial {
  /**
   * How long after a fault every node takes writes again, if more than half are there. A sample
   * shares its processors with the tests of other modules.
   */
  private static final Duration RECOVERY = Duration.ofSeconds(Sample.of(180, 20));

  /** How long it may take at all before nothing more can be learnt. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  /** How long a fault of one node or link may interrupt the writes through a load balancer. */
  private static final Duration OUTAGE = Duration.ofSeconds(15);

  /** Over how many calls the rate before a fault is measured. */
  private static final int CALLS_BEFORE = 1000;

  private static final int PROBLEMS_SHOWN = 20;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  private final TrialPlan plan;
  private final int nodes;
  private final long seed;
  private final Duration recovery;
  private final PrintStream output;
  private final Progress progress;
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();
  private final Map<Fault.Kind, Integer> met = new EnumMap<>(Fault.Kind.class);
  private final Map<Fault.Kind, Long> outageMillis = new EnumMap<>(Fault.Kind.class);
  private final StringBuilder checked = new StringBuilder();
  private long slowestRate = Long.MAX_VALUE;
  private long longestUnreadyNanos;

  /** A trial that says in lines what it does. */
  ChaosTrial(TrialPlan plan, long seed, PrintStream output) {
    this.plan = plan;
    this.nodes = plan.nodes();
    this.seed = seed;
    this.recovery = plan.judgesTimes() ? RECOVERY : PATIENCE;
    this.output = output;
    this.progress = new Progress(plan);
  }

  /**
   * Runs the plan; what it takes to start and to check comes on top of its time.
   *
   * @param folder an empty one, for the files of the nodes and what they log
   * @throws AssertionError when something was lost, differed, or took too long
   */
  void run(Path folder) throws IOException, InterruptedException {
    say(nodes + " nodes, seed " + seed);
    Random random = new Random(seed);
    Fault.Schedule schedule = new Fault.Schedule(random, plan);
    try (Cluster cluster = Cluster.start(plan, folder);
        Clients clients = new Clients(cluster, plan, seed, progress, problems)) {
      clients
          .names()
          .ifPresent(names -> await("an alias").atMost(PATIENCE).until(names.renames()::hasAlias));
      Optional<StoreAudit> audit = cluster.store().map(StoreAudit::new);
      long end = System.nanoTime() + plan.time().toNanos();
      while (System.nanoTime() - end < 0 || faults() < plan.faults()) {
        LongSupplier answers =
            plan.hasLongHistories() ? beginValidHistories(clients) : beginHistories(clients);
        meet(schedule.next(), cluster, clients, new Random(random.nextLong()));
        requireCommits(clients.transactions(), cluster);
        awaitAnswers(answers, plan.histories().calls());
        audit.ifPresent(store -> store.requireReferencedObjects(cluster.members()));
      }
      say("everything stops, and starts again for a look at what is there");
      clients.stop();
      if (plan.hosting() == Hosting.HOSTS) {
        reportTimes(clients.deadlines());
      }
      // What processes had in mind is gone then: nothing changes any more.
      Fault last = schedule.last();
      cluster.begin(last, random);
      cluster.end(last);
      cluster.awaitReady();
      checkRemains(cluster, clients, audit);
    } finally {
      // Also beside another failure, which they may explain.
      problems.stream().distinct().limit(PROBLEMS_SHOWN).forEach(this::say);
      Files.write(folder.resolve("problems"), problems);
    }
    if (!problems.isEmpty()) {
      throw new AssertionError(problems.size() + " problems, the first: " + problems.peek());
    }
  }

  private void reportTimes(Deadlines deadlines) {
    List<String> missed = deadlines.missed();
    missed.forEach(plan.judgesTimes() ? problems::add : this::say);
    checked.append(", most ms without a write through the balancer " + outageMillis);
    checked.append(", " + missed.size() + " calls outlived their deadline");
    long unready = TimeUnit.NANOSECONDS.toSeconds(longestUnreadyNanos);
    checked.append(", at most " + unready + " s until all nodes were ready after a fault");
  }

  private void checkRemains(Cluster cluster, Clients clients, Optional<StoreAudit> audit)
      throws IOException, InterruptedException {
    clients
        .moves()
        .ifPresent(client -> {
          client.awaitFullReplication(cluster.processes());
          checked.append(", " + client.requireMoves());
        });
    cluster.awaitReady();
    new Remains(clients).check(cluster.members());
    clients
        .names()
        .ifPresent(names -> checked.append(", " + names.check(cluster.members().get(0), problems)));
    long commits = clients.transactions().stream().mapToLong(TransactionClient::acknowledged).sum();
    checked.append(", " + commits + " transactions");
    clients.columns().ifPresent(client -> checkColumns(client, cluster));
    clients
        .bulk()
        .ifPresent(bulk -> checked.append(", " + bulk.requireSettled(cluster.processes())));
    audit.ifPresent(store -> checked.append(", " + store.requireSettled(cluster.members())));
    long records = Remains.flushAndKill(cluster.members());
    // First, since the digests open the files for writing.
    if (plan.kinds().stream().anyMatch(Fault.Kind::isDamage)) {
      checked.append(", " + cluster.requireSound());
      checked.append(", " + cluster.members().size() + " directories pass vicinal check");
    }
    checked.append(
        ", " + ReplicaDigests.requireEqual(cluster.members(), records) + " replica digests");
  }

  private void checkColumns(ColumnClient client, Cluster cluster) {
    for (Member member : cluster.members()) {
      try (VectorDatabase database = member.connectPatiently()) {
        client.requireSettled(database, cluster.columns().present());
      }
    }
    checked.append(", " + client.compared() + " records compared while their columns changed");
  }

  /** Has the clients go on to new records, and counts their answers from then on. */
  private LongSupplier beginHistories(Clients clients) {
    clients.beginRound();
    return progress.countAnswers();
  }

  /**
   * Begins anew until they have the least rate, which nodes that have just started do not reach.
   */
  private LongSupplier beginValidHistories(Clients clients) {
    int least = plan.histories().leastRate();
    long first = System.nanoTime();
    while (true) {
      long began = System.nanoTime();
      LongSupplier answers = beginHistories(clients);
      awaitAnswers(answers, CALLS_BEFORE);
      long rate = TimeUnit.SECONDS.toNanos(CALLS_BEFORE) / (System.nanoTime() - began);
      say(rate + " calls/s in the slowest history" + (rate < least ? ": void" : ""));
      if (rate >= least) {
        slowestRate = Math.min(slowestRate, rate);
        return answers;
      }
      if (System.nanoTime() - first > PATIENCE.toNanos()) {
        throw new AssertionError(
            "the run is void: "
                + rate
                + " calls/s before a fault; expected "
                + least
                + " or more in each history; --abreast runs fewer at a time");
      }
    }
  }

  /** However slowly they come, as long as they do. */
  private static void awaitAnswers(LongSupplier answers, long count) {
    for (long had = answers.getAsLong(); had < count; had = answers.getAsLong()) {
      long before = had;
      await("answer " + (had + 1)).atMost(PATIENCE).until(() -> answers.getAsLong() > before);
    }
  }

  /** No fault leaves a writer stuck behind a transaction that it could not finish. */
  private void requireCommits(List<TransactionClient> writers, Cluster cluster) throws IOException {
    for (TransactionClient writer : writers) {
      long before = writer.acknowledged();
      try {
        await().atMost(recovery).until(() -> writer.acknowledged() > before);
      } catch (ConditionTimeoutException e) {
        cluster.printThreads();
        problems.add("no transaction in " + recovery.toSeconds() + " s after fault " + faults());
      }
    }
  }

  private int faults() {
    return met.values().stream().mapToInt(Integer::intValue).sum();
  }

  private void meet(Fault fault, Cluster cluster, Clients clients, Random random)
      throws IOException, InterruptedException {
    int number = faults() + 1;
    String name = "fault " + number + ", " + fault;
    Optional<BalancedWriters> measured =
        clients.balanced().filter(writers -> fault.isOfOneNodeOrLink());
    measured.ifPresent(writers -> beginOutage(writers, name));
    say(name);
    met.merge(fault.kind(), 1, Integer::sum);
    if (fault.kind() == Fault.Kind.LOST_NODE) {
      lose(fault, cluster, clients.moves().orElseThrow(), random);
    } else if (fault.kind() == Fault.Kind.RESTORED_VOLUMES) {
      restore(fault, cluster, clients, random);
    } else if (fault.kind().isDamage()) {
      // Moves under way meet the damage. Endless new ones would put off a repair that can wait.
      clients.moves().ifPresent(MoveClient::suspend);
      cluster.begin(fault, random);
      say(cluster.damages().last());
      clients.moves().ifPresent(moves -> moves.resume(cluster.processes()));
    } else {
      cluster.begin(fault, random);
    }
    List<Integer> others = fault.others(cluster.living());
    // Two of five nodes may be two of the three that have a shard.
    boolean isBorne = fault.nodes().size() <= Member.REPLICAS / 2;
    if (measured.isPresent()) {
      cluster.last(fault, random);
      measureOutage(measured.get(), fault, name, cluster);
    } else {
      if (fault.patient() && isBorne) {
        requireWrites(others, "during " + name, cluster);
      }
      cluster.last(fault, random);
    }
    cluster.end(fault);
    if (isBorne) {
      requireWrites(others, "while nodes are back from " + name, cluster);
    }
    cluster.awaitListening();
    if (plan.hosting() == Hosting.HOSTS) {
      // The balancer sends nothing to a node that replays its logs, however long those are.
      long listening = System.nanoTime();
      cluster.awaitReady();
      longestUnreadyNanos = Math.max(longestUnreadyNanos, System.nanoTime() - listening);
    }
    requireWrites(cluster.living(), "after " + name, cluster);
    cluster.awaitReady();
  }

  private static void beginOutage(BalancedWriters writers, String name) {
    writers.reconnect();
    if (!writers.awaitWrites(PATIENCE)) {
      throw new AssertionError(
          "no write through the balancer before " + name + ": " + writers.outage().lastFailure());
    }
    writers.beginMeasurement();
  }

  /** Keeps up a fault until every client of the load balancer writes again. */
  private void measureOutage(BalancedWriters writers, Fault fault, String name, Cluster cluster)
      throws IOException, InterruptedException {
    if (plan.judgesTimes()) {
      // Writes may go on at first, and stop only when a lease or a timeout ends.
      Cluster.pass(OUTAGE.toNanos());
    }
    boolean hasEnded = writers.awaitWrites(recovery);
    BalancedWriters.Outage outage = writers.outage();
    outageMillis.merge(fault.kind(), outage.longest().toMillis(), Math::max);
    String result = outage + (hasEnded ? "" : ", and have not resumed");
    if (!hasEnded || (plan.judgesTimes() && outage.longest().compareTo(OUTAGE) > 0)) {
      result += "; the last error: " + outage.lastFailure();
      problems.add("during " + name + ", " + result);
      cluster.printThreads();
    }
    say(result);
    if (hasEnded && fault.patient()) {
      requireWrites(fault.others(cluster.living()), "during " + name, cluster);
    }
  }

  /** Every copy has all that the clients were told, so their histories must hold across it. */
  private static void restore(Fault fault, Cluster cluster, Clients clients, Random random)
      throws IOException, InterruptedException {
    clients.suspend();
    try {
      clients.moves().ifPresent(moves -> moves.awaitFullReplication(cluster.processes()));
      cluster.begin(fault, random);
    } finally {
      clients.resume();
    }
  }

  /** Nobody gives a command until the cluster has replaced the node's replicas by itself. */
  private void lose(Fault fault, Cluster cluster, MoveClient moves, Random random)
      throws IOException, InterruptedException {
    String name = Network.name(fault.nodes().get(0));
    long replicas = moves.suspendWithReplicasOn(name);
    cluster.begin(fault, random);
    long lost = System.nanoTime();
    requireWrites(cluster.living(), "without " + name, cluster);
    moves.awaitFullReplication(cluster.processes());
    String result =
        "full replication %d s after the loss of %s with %d replicas, without a command"
            .formatted(Duration.ofNanos(System.nanoTime() - lost).toSeconds(), name, replicas);
    say(result);
    checked.append(", " + result);
    moves.resume(cluster.processes());
  }

  private void requireWrites(List<Integer> by, String when, Cluster cluster)
      throws IOException, InterruptedException {
    long now = System.nanoTime();
    List<Integer> without = progress.awaitWrites(by, now, recovery);
    if (without.isEmpty()) {
      return;
    }
    cluster.printThreads();
    String problem =
        "no write by way of "
            + without.stream().map(Network::name).toList()
            + " in "
            + recovery.toSeconds()
            + " s "
            + when;
    problems.add(problem);
    say(problem + "; the nodes have printed their threads");
    if (!progress.awaitWrites(by, now, PATIENCE).isEmpty()) {
      throw new AssertionError(problem + ", nor in " + PATIENCE.toSeconds() + " s");
    }
    say(
        "writes are taken again after "
            + Duration.ofNanos(System.nanoTime() - now).toMillis()
            + " ms");
  }

  private void say(String line) {
    output.println(TIME.format(LocalTime.now(ZoneOffset.UTC)) + " " + line);
  }

  /** What was done, for people. */
  String summary() {
    String histories =
        slowestRate == Long.MAX_VALUE
            ? ""
            : faults() * plan.histories().abreast()
                + " histories of "
                + plan.histories().calls()
                + " calls, "
                + plan.histories().abreast()
                + " abreast, each with at least "
                + slowestRate
                + " calls/s before a fault, ";
    return nodes
        + switch (plan.hosting()) {
          case PROCESSES -> " nodes, ";
          case HOSTS -> " nodes on separate hosts, ";
          case ONE_PROCESS -> " nodes in one process, ";
        }
        + histories
        + faults()
        + " faults "
        + met
        + ", "
        + progress
        + checked
        + ", seed "
        + seed;
  }
}
