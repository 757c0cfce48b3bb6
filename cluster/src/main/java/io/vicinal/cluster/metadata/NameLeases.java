package io.vicinal.cluster.metadata;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.raft.Applied;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.MetadataEntries;
import io.vicinal.cluster.raft.entry.NodesChange;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Grants {@linkplain NameLease leases} while this node leads the catalog, and ends all of them
 * before it logs a change of a name. No lease is valid when such an entry commits:
 *
 * <ol>
 *   <li>No lease is granted from the start of a change until its entry is applied. If the entry's
 *       outcome is unknown, none is granted until a later change succeeds or the term ends.
 *   <li>The entry is submitted once every node has confirmed the revocation or its lease is over.
 *   <li>A new leader assumes that its predecessor has just granted a lease to every node.
 *   <li>The entry is submitted only in the term in which the change started.
 * </ol>
 *
 * <p>Thread safe.
 */
final class NameLeases {
  private static final Logger logger = LoggerFactory.getLogger(NameLeases.class);

  /** A tenth longer than the holder counts, for clocks that run at different rates. */
  private static final long LEASE_NANOS = NameLease.LENGTH.toNanos() * 11 / 10;

  /** How long a node without a lease gets to hear of a change. Safety does not depend on it. */
  private static final long NOTICE_NANOS = Duration.ofSeconds(1).toNanos();

  /** A submission can block, so it must not run on the JVM's one thread for timeouts. */
  private static final Executor SUBMITTERS =
      Executors.newCachedThreadPool(DatabaseThreads.named("names"));

  private final ReplicatedLog log;
  private final String self;
  private final Function<String, CompletableFuture<Void>> revocation;
  private final Map<String, Long> expiries = new HashMap<>();
  private long term = -1;
  private int changes;
  private long unknownOutcomes;
  private long settledOutcomes;

  /**
   * Creates the leases of one opening of the catalog's log.
   *
   * @param revocation completes when the given node has given up its lease
   */
  NameLeases(ReplicatedLog log, String self, Function<String, CompletableFuture<Void>> revocation) {
    this.log = log;
    this.self = self;
    this.revocation = revocation;
  }

  /**
   * Whether an entry takes a name from a collection, or removes a node that may hold a lease. A new
   * name ends no lease, because a node asks the leader about each name that it lacks.
   */
  static boolean endsLeases(ByteBuffer bytes) {
    String location = "an entry to submit";
    LogEntry entry = LogEntry.decode(bytes, location);
    return switch (entry.type()) {
      case DROP_COLLECTION, DROP_EXTERNAL, RENAME_COLLECTION, SET_ALIAS -> true;
      case CREATE_COLLECTION -> MetadataEntries.creation(entry, location).replaced().isPresent();
      case CHANGE_NODES -> {
        NodesChange change = NodesChange.of(entry, location);
        yield change.after().size() < change.before().size();
      }
      default -> false;
    };
  }

  /** Responds to {@link io.vicinal.cluster.peer.PeerRequest.Kind#LEASE_NAMES}. */
  CompletableFuture<Applied> grant(String node) {
    boolean isGranted = reserve(node);
    return log.confirm()
        .thenApply(last -> new Applied(last, ByteBuffer.allocate(isGranted ? 1 : 0)));
  }

  private synchronized boolean reserve(String node) {
    enterTerm();
    if (changes > 0 || unknownOutcomes > settledOutcomes || !log.members().contains(node)) {
      return false;
    }
    expiries.put(node, System.nanoTime() + LEASE_NANOS);
    return true;
  }

  /** Ends all leases, and then submits an entry. */
  CompletableFuture<Applied> submit(ByteBuffer entry) {
    Map<String, Long> holders;
    long startTerm;
    long unknownBefore;
    synchronized (this) {
      enterTerm();
      changes++;
      startTerm = term;
      unknownBefore = unknownOutcomes;
      long now = System.nanoTime();
      expiries.values().removeIf(expiry -> expiry - now < 0);
      holders = new HashMap<>(expiries);
      log.members().forEach(node -> holders.putIfAbsent(node, now));
    }
    return CompletableFuture.completedFuture(holders)
        .thenCompose(this::endAll)
        .thenComposeAsync(
            ended ->
                log.term() == startTerm
                    ? log.submit(entry)
                    : CompletableFuture.failedFuture(notLeader()),
            SUBMITTERS)
        .whenComplete((applied, failure) -> finish(unknownBefore, failure));
  }

  private CompletableFuture<Void> endAll(Map<String, Long> holders) {
    return CompletableFuture.allOf(
        holders.entrySet().stream()
            .map(each -> end(each.getKey(), each.getValue()))
            .toArray(CompletableFuture[]::new));
  }

  private CompletableFuture<?> end(String node, long expiry) {
    return revocation
        .apply(node)
        .orTimeout(Math.max(NOTICE_NANOS, expiry - System.nanoTime()), TimeUnit.NANOSECONDS)
        .exceptionallyCompose(failure -> {
          logger.debug("node {} has not confirmed the end of its lease", node, failure);
          return new CompletableFuture<Void>()
              .completeOnTimeout(null, expiry - System.nanoTime(), TimeUnit.NANOSECONDS);
        });
  }

  private synchronized void finish(long unknownBefore, @Nullable Throwable failure) {
    changes--;
    if (failure == null) {
      settledOutcomes = Math.max(settledOutcomes, unknownBefore);
    } else if (!(FutureValue.cause(failure) instanceof VicinalException known)
        || known.code() == ErrorCode.UNKNOWN_OUTCOME) {
      unknownOutcomes++;
    }
  }

  /** Refuses unless this node leads. A leader has applied every entry of the earlier terms. */
  private void enterTerm() {
    long present = log.term();
    if (!log.status().leader().equals(Optional.of(self)) || log.term() != present) {
      throw notLeader();
    }
    if (present != term) {
      term = present;
      settledOutcomes = unknownOutcomes;
      long expiry = System.nanoTime() + LEASE_NANOS;
      log.members().forEach(node -> expiries.put(node, expiry));
    }
  }

  private VicinalException notLeader() {
    return new VicinalException(
        ErrorCode.UNAVAILABLE, "node " + self + " does not lead " + MetadataLog.NAME);
  }
}
