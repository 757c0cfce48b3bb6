package io.vicinal.cluster.transaction;

import io.vicinal.core.engine.FutureValue;
import io.vicinal.core.engine.collection.CollectionEngine;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.TransactionState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finishes what committers have left undone on one replica. On the leader it completes decided
 * commits and discards abandoned staged batches. On every replica it frees states that no read can
 * ask for any more.
 *
 * <p>The age of a staged batch counts from when this replica first saw it, on the monotonic clock.
 * A jump of the wall clock discards nothing, and a restart resets the age. For one thread, which
 * never waits for a log.
 */
public final class TransactionMaintenance {
  private static final Logger logger = LoggerFactory.getLogger(TransactionMaintenance.class);

  /**
   * A state before a commit is kept until every shard has the commit, and so long for the reads
   * under way.
   */
  private static final long HISTORY_NANOS = Duration.ofSeconds(10).toNanos();

  private final String shard;
  private final CollectionEngine engine;
  private final BooleanSupplier leads;
  private final TwoPhaseCommit commits;
  private final Map<UUID, Long> firstSeen = new ConcurrentHashMap<>();
  private final CommitTimes commitTimes = new CommitTimes();
  private CompletableFuture<?> underway = CompletableFuture.completedFuture(null);
  private long decidedBefore;
  private CompletableFuture<Long> everywhere = CompletableFuture.completedFuture(0L);
  private long then;

  /**
   * The maintenance of a replica.
   *
   * @param shard its name, for messages
   * @param now in nanoseconds
   */
  public TransactionMaintenance(
      String shard,
      CollectionEngine engine,
      BooleanSupplier leads,
      TwoPhaseCommit commits,
      long now) {
    this.shard = shard;
    this.engine = engine;
    this.leads = leads;
    this.commits = commits;
    this.then = now;
    this.decidedBefore = engine.transactions().decided();
  }

  /**
   * Begins what is due; to be called about once a second. What fails is logged, and tried again.
   */
  public void run(long now) {
    TransactionState transactions = engine.transactions();
    commitTimes.observe(transactions.writers(), now);
    forgetOldStates(transactions, now);
    List<UUID> abandoned = abandoned(transactions, now);
    // A decision that is new since the last call is most likely in the hands of its committer.
    boolean isLeft =
        !transactions.unfinished().isEmpty()
            && transactions.unfinished().get(0).number() <= decidedBefore;
    decidedBefore = transactions.decided();
    if (!underway.isDone()) {
      return;
    }
    if (isLeft && leads.getAsBoolean()) {
      watch(commits.finish(transactions.unfinished()));
    } else if (!abandoned.isEmpty() && leads.getAsBoolean()) {
      logger.warn(
          "{} discards staged batches that nobody has committed in time: {}", shard, abandoned);
      watch(commits.discard(abandoned));
    }
  }

  /** The time since {@link #run} first saw a writer's last commit; for any thread. */
  public Duration sinceCommit(String writer, long number, long now) {
    return commitTimes.since(writer, number, now);
  }

  /** The parts that the replica holds; for any thread. */
  Collection<HeldBatch> parts() {
    return engine.transactions().parts().values();
  }

  /** The time since {@link #run} first saw a part; for any thread. */
  long ageNanos(HeldBatch part, long now) {
    return now - firstSeen.getOrDefault(part.header().id(), now);
  }

  private void forgetOldStates(TransactionState transactions, long now) {
    if (!everywhere.isDone()) {
      then = now;
    }
    if (now - then < HISTORY_NANOS) {
      return;
    }
    then = now;
    long known = everywhere.join();
    engine.commits().forgetBefore(known);
    if (transactions.visible() > known && !engine.hasEnded()) {
      everywhere =
          commits
              .visibleEverywhere(transactions.visible())
              .handle((done, notYet) -> notYet == null ? transactions.visible() : known);
    }
  }

  private List<UUID> abandoned(TransactionState transactions, long now) {
    firstSeen.keySet().retainAll(transactions.parts().keySet());
    List<UUID> abandoned = new ArrayList<>();
    transactions
        .parts()
        .forEach((id, part) -> {
          if (now - firstSeen.computeIfAbsent(id, each -> now)
              > part.header().keepFor().toNanos()) {
            abandoned.add(id);
          }
        });
    return abandoned;
  }

  private void watch(CompletableFuture<?> work) {
    underway =
        work.whenComplete((done, failure) -> {
          if (failure != null && !engine.hasEnded()) {
            logger.warn(
                "transactions of {} are not finished, and will be retried: {}",
                shard,
                FutureValue.cause(failure).toString());
          }
        });
  }
}
