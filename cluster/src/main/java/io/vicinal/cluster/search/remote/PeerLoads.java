package io.vicinal.cluster.search.remote;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;

/**
 * Which of the other nodes to ask first: those with the fewest unanswered questions of this node. A
 * node that failed, or was overtaken by one that was asked later, is suspect and comes last until
 * it answers something. Thread safe.
 */
public final class PeerLoads {
  private static final long PROBE_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** A node that has just searched is awake and has warm caches, so it keeps its turn a while. */
  static final int SEARCHES_PER_TURN = 64;

  private final Map<String, Load> loads = new HashMap<>();
  private final LongSupplier clock;
  private final LongFunction<CompletableFuture<Boolean>> timers;
  private int turn;
  private int searches;

  private static final class Load {
    int waiting;
    boolean suspect;
    long lastAsked;
  }

  /** By the clock of the system. */
  public PeerLoads() {
    this(
        System::nanoTime,
        nanos ->
            new CompletableFuture<Boolean>().completeOnTimeout(true, nanos, TimeUnit.NANOSECONDS));
  }

  PeerLoads(LongSupplier clock, LongFunction<CompletableFuture<Boolean>> timers) {
    this.clock = clock;
    this.timers = timers;
  }

  long nanoTime() {
    return clock.getAsLong();
  }

  /** Completes with true after a time; complete it with false to cancel it. */
  CompletableFuture<Boolean> timer(long nanos) {
    return timers.apply(nanos);
  }

  /** Counts a question until {@link #ended}. */
  synchronized void asked(String node) {
    Load load = load(node);
    load.waiting++;
    load.lastAsked = nanoTime();
  }

  synchronized void ended(String node, boolean failed) {
    Load load = load(node);
    load.waiting--;
    load.suspect = failed;
  }

  /** A node that was asked later has answered before this one. */
  synchronized void overtaken(String node) {
    Load load = load(node);
    load.suspect |= load.waiting > 0;
  }

  synchronized boolean isSuspect(String node) {
    return load(node).suspect;
  }

  /** Whether a suspect node is due for a question that nobody waits for. */
  synchronized boolean claimProbe(String node) {
    Load load = load(node);
    boolean due = load.suspect && load.waiting == 0 && nanoTime() - load.lastAsked >= PROBE_NANOS;
    if (due) {
      load.lastAsked = nanoTime();
    }
    return due;
  }

  /** The nodes in the order to ask them in; equal ones take turns. */
  synchronized List<String> leastFirst(List<String> nodes) {
    return leastFirst(nodes, turn++);
  }

  /** As {@link #leastFirst}, with long turns. The searches of all shards count towards one. */
  synchronized List<String> leastFirstForSearch(List<String> nodes) {
    return leastFirst(nodes, searches++ / SEARCHES_PER_TURN);
  }

  private List<String> leastFirst(List<String> nodes, int rotation) {
    List<String> order = new ArrayList<>(nodes);
    Collections.rotate(order, rotation);
    order.sort(
        Comparator.comparing((String node) -> load(node).suspect)
            .thenComparingInt(node -> load(node).waiting));
    return order;
  }

  private Load load(String node) {
    return loads.computeIfAbsent(node, each -> new Load());
  }
}
