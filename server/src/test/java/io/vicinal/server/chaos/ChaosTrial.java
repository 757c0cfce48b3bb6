package io.vicinal.server.chaos;

import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;

/**
 * Clients that use a cluster of real processes while one fault after the other happens to it. Each
 * time the nodes have to take writes again soon; in the end everything must be as {@link Remains}
 * says. The seed chooses the faults and what clients do, but not how these fall together.
 */
final class ChaosTrial {
  /** How long after a fault every node takes writes again, if more than half are there. */
  private static final Duration RECOVERY = Duration.ofSeconds(20);

  /** How long it may take at all before nothing more can be learnt. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final int PROBLEMS_SHOWN = 20;
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  private final int nodes;
  private final long seed;
  private final PrintStream output;
  private final Progress progress;
  private final Queue<String> problems = new ConcurrentLinkedQueue<>();
  private final Map<Fault.Kind, Integer> met = new EnumMap<>(Fault.Kind.class);
  private String moves = "";

  /** A trial with so many nodes that says in lines what it does. */
  ChaosTrial(int nodes, long seed, PrintStream output) {
    this.nodes = nodes;
    this.seed = seed;
    this.output = output;
    this.progress = new Progress(nodes);
  }

  /**
   * Runs for a time, beside what it takes to start and to check.
   *
   * @param folder an empty one, for the files of the nodes and what they log
   * @throws AssertionError when something was lost, differed, or took too long
   */
  void run(Duration time, Path folder) throws IOException, InterruptedException {
    say(nodes + " nodes, seed " + seed);
    Random random = new Random(seed);
    Fault.Schedule schedule = new Fault.Schedule(random, nodes);
    try (Cluster cluster = Cluster.start(nodes, folder);
        Clients clients = new Clients(cluster.members(), seed, progress, problems)) {
      long end = System.nanoTime() + time.toNanos();
      while (System.nanoTime() - end < 0) {
        clients.beginRound();
        meet(schedule.next(), cluster, new Random(random.nextLong()));
      }
      say("everything stops, and starts again for a look at what is there");
      clients.stop();
      // What processes had in mind is gone then: nothing changes any more.
      Fault last = schedule.last();
      cluster.begin(last);
      cluster.end(last);
      cluster.awaitReady();
      moves = clients.moves().map(client -> ", " + client.awaitSettled()).orElse("");
      cluster.awaitReady();
      new Remains(clients).check(cluster.members());
    }
    if (!problems.isEmpty()) {
      throw new AssertionError(
          problems.size()
              + " problems, among them\n"
              + String.join("\n", problems.stream().distinct().limit(PROBLEMS_SHOWN).toList()));
    }
  }

  private void meet(Fault fault, Cluster cluster, Random random)
      throws IOException, InterruptedException {
    int number = met.values().stream().mapToInt(Integer::intValue).sum() + 1;
    String name = "fault " + number + ", " + fault;
    say(name);
    met.merge(fault.kind(), 1, Integer::sum);
    cluster.begin(fault);
    List<Integer> others = fault.others(nodes);
    // Two of five nodes may be two of the three that have a shard.
    boolean isBorne = fault.nodes().size() <= Member.REPLICAS / 2;
    if (fault.patient() && isBorne) {
      requireWrites(others, "during " + name, cluster);
    }
    cluster.last(fault, random);
    cluster.end(fault);
    if (isBorne) {
      requireWrites(others, "while nodes are back from " + name, cluster);
    }
    cluster.awaitReady();
    requireWrites(IntStream.range(0, nodes).boxed().toList(), "after " + name, cluster);
  }

  private void requireWrites(List<Integer> by, String when, Cluster cluster)
      throws IOException, InterruptedException {
    long now = System.nanoTime();
    List<Integer> without = progress.awaitWrites(by, now, RECOVERY);
    if (without.isEmpty()) {
      return;
    }
    cluster.printThreads();
    String problem =
        "no write by way of "
            + without.stream().map(Network::name).toList()
            + " in "
            + RECOVERY.toSeconds()
            + " s "
            + when;
    problems.add(problem);
    say(problem + "; the logs have the threads");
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
    int faults = met.values().stream().mapToInt(Integer::intValue).sum();
    return nodes
        + " nodes, "
        + faults
        + " faults "
        + met
        + ", "
        + progress
        + moves
        + ", seed "
        + seed;
  }
}
