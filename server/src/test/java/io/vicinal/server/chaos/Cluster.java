package io.vicinal.server.chaos;

import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.awaitility.core.ConditionTimeoutException;

/** Several nodes, and what can happen to them. For one thread. */
final class Cluster implements AutoCloseable {
  /** How long nodes may take to start, on a machine that does much else. */
  private static final Duration START = Duration.ofMinutes(4);

  private static final Duration LATENCY = Duration.ofMillis(100);
  private static final int RESET_MILLIS = 500;

  private final Network network;
  private final List<Member> members = new ArrayList<>();

  private Cluster(Network network) {
    this.network = network;
  }

  /** Starts nodes with new files below a folder, and returns when they are ready. */
  static Cluster start(int nodes, Path folder) throws IOException {
    return start(nodes, folder, member -> {});
  }

  /** As above, with something done to each node before. */
  static Cluster start(int nodes, Path folder, Consumer<Member> preparation) throws IOException {
    Cluster cluster = new Cluster(new Network(nodes));
    try {
      for (int node = 0; node < nodes; node++) {
        cluster.members.add(new Member(cluster.network, node, folder.resolve(Network.name(node))));
      }
      cluster.members.forEach(preparation);
      cluster.start(cluster.members);
      return cluster;
    } catch (IOException | RuntimeException | Error e) {
      cluster.close();
      throw e;
    }
  }

  List<Member> members() {
    return members;
  }

  /** Has a fault begin. One that needs no end is over when this returns. */
  void begin(Fault fault) throws IOException, InterruptedException {
    List<Integer> others = fault.others(members.size());
    List<Member> hit = fault.nodes().stream().map(members::get).toList();
    switch (fault.kind()) {
      case KILL, POWER_FAILURE -> {
        for (Member member : hit) {
          member.kill();
        }
      }
      case STOP -> {
        for (Member member : hit) {
          member.stop();
        }
      }
      case ROLLING_RESTART -> {
        for (Member member : hit) {
          member.stop();
          start(List.of(member));
        }
      }
      case PAUSE -> {
        for (Member member : hit) {
          member.pause();
        }
      }
      case ISOLATION -> {
        network.cut(fault.nodes(), everybody());
        network.cut(everybody(), fault.nodes());
      }
      case SPLIT -> {
        network.cut(fault.nodes(), others);
        network.cut(others, fault.nodes());
      }
      case DEAFNESS -> network.cut(others, fault.nodes());
      case SILENCE -> network.cut(fault.nodes(), others);
      case LATENCY -> network.slowDown(LATENCY);
      case RESETS -> network.reset(0, 1);
    }
  }

  /** Lets a fault that has begun go on for its time. */
  void last(Fault fault, Random random) throws InterruptedException {
    long end = System.nanoTime() + fault.length().toNanos();
    for (long left = fault.length().toNanos(); left > 0; left = end - System.nanoTime()) {
      if (fault.kind() == Fault.Kind.RESETS) {
        int one = random.nextInt(members.size());
        network.reset(one, (one + 1 + random.nextInt(members.size() - 1)) % members.size());
        left = Math.min(left, TimeUnit.MILLISECONDS.toNanos(random.nextInt(RESET_MILLIS)));
      }
      // Nothing ends this wait but the time itself.
      new CountDownLatch(1).await(left, TimeUnit.NANOSECONDS);
    }
  }

  /** Undoes what {@link #begin} did; nodes may be starting when this returns. */
  void end(Fault fault) throws IOException {
    List<Member> hit = fault.nodes().stream().map(members::get).toList();
    switch (fault.kind()) {
      case KILL, POWER_FAILURE, STOP -> {
        for (Member member : hit) {
          member.start();
        }
      }
      case PAUSE -> {
        for (Member member : hit) {
          member.resume();
        }
      }
      case ROLLING_RESTART -> {
        // It has ended.
      }
      case ISOLATION, SPLIT, DEAFNESS, SILENCE, LATENCY, RESETS -> network.heal();
    }
  }

  /** Returns when all nodes are ready. */
  void awaitReady() throws IOException {
    awaitReady(members);
  }

  private void start(List<Member> stopped) throws IOException {
    for (Member member : stopped) {
      member.start();
    }
    awaitReady(stopped);
  }

  private void awaitReady(List<Member> started) throws IOException {
    for (Member member : started) {
      try {
        await(member + " is ready").atMost(START).until(member::isReady);
      } catch (ConditionTimeoutException e) {
        printThreads();
        throw new AssertionError(e.getMessage(), e);
      }
    }
  }

  /** Has every node say in its log what its threads do. */
  void printThreads() throws IOException {
    for (Member member : members) {
      member.printThreads();
    }
  }

  private List<Integer> everybody() {
    return IntStream.range(0, members.size()).boxed().toList();
  }

  @Override
  public void close() throws IOException {
    members.forEach(Member::close);
    network.close();
  }
}
