package io.vicinal.flink.transaction;

import io.vicinal.api.CommitMode;
import io.vicinal.api.CommitSummary;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import io.vicinal.client.RemoteCollection;
import io.vicinal.flink.connection.Patience;
import io.vicinal.flink.connection.RetryingClient;
import io.vicinal.flink.connection.Target;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Commits transactions in the order of their chain. For the task's thread.
 *
 * <p>A sink has as many committers as writers. New transactions go to the first; those of a
 * restored state may go to any, which commits them before it runs, and so before a new checkpoint
 * can complete. A committer claims the writer's id only when it has the next link of the chain in
 * hand: so idle ones fence nobody, and neither does a job that has lost its place.
 */
public final class TransactionCommitter implements Committer<Transaction> {
  private static final Logger LOG = LoggerFactory.getLogger(TransactionCommitter.class);

  private final Target target;
  private final RetryingClient calls;
  private final String writer;
  private final long restoredCheckpoint;
  private @Nullable WriterClaim claim;
  private volatile long freshnessMillis;

  private enum Outcome {
    COMMITTED,
    COMMITTED_BEFORE
  }

  TransactionCommitter(Target target, Patience patience, String writer, long restoredCheckpoint) {
    this.target = target;
    this.calls = new RetryingClient(target, patience);
    this.writer = writer;
    this.restoredCheckpoint = restoredCheckpoint;
  }

  /** The committer of a subtask; it connects when it has something to commit. */
  public static TransactionCommitter of(
      CommitterInitContext context, Target target, Patience patience, TransactionOptions options) {
    TransactionCommitter committer =
        new TransactionCommitter(
            target, patience, options.writer(), context.getRestoredCheckpointId().orElse(0));
    context.metricGroup().gauge("freshness", () -> committer.freshnessMillis);
    return committer;
  }

  @Override
  public void commit(Collection<CommitRequest<Transaction>> requests) throws InterruptedException {
    List<CommitRequest<Transaction>> ordered = new ArrayList<>(requests);
    ordered.sort(Comparator.comparingLong(request -> request.getCommittable().number()));
    Set<Link> links = new HashSet<>();
    ordered.forEach(request -> links.add(request.getCommittable().link()));
    for (CommitRequest<Transaction> request : ordered) {
      Transaction transaction = request.getCommittable();
      // An error is thrown, not signalled: Flink would go on with the transactions after it.
      Outcome outcome = calls.call(collection -> settle(transaction, links, collection));
      if (outcome == Outcome.COMMITTED) {
        freshnessMillis = System.currentTimeMillis() - transaction.firstMillis();
        LOG.info("transaction {} is committed", transaction.number());
      } else {
        request.signalAlreadyCommitted();
        LOG.info("transaction {} was committed before", transaction.number());
      }
    }
  }

  /** With the links of all transactions of its checkpoint. */
  private Outcome settle(Transaction transaction, Set<Link> siblings, RemoteCollection collection) {
    if (!transaction.writer().equals(writer)) {
      return settleOfFormerId(transaction, collection);
    }
    CommitSummary lastCommit = collection.lastCommit(writer);
    Link last = Link.of(lastCommit);
    // The sequencer refuses a collection that is beyond all of a restored state. A job in batch
    // mode has no state: it gives its transactions to a new committer again.
    boolean ownIsLast = transaction.checkpoint() <= restoredCheckpoint || siblings.contains(last);
    if (last.number() > transaction.number() && ownIsLast) {
      return Outcome.COMMITTED_BEFORE;
    }
    requireNext(transaction, lastCommit);
    WriterClaim own = claim;
    if (own == null) {
      own = collection.staging().claim(writer);
      // Whoever had the id could commit until now.
      requireNext(transaction, collection.lastCommit(writer));
      claim = own;
    }
    return apply(
            transaction, transaction.number(), transaction.properties(), own, collection.staging())
        .orElseThrow(() -> expired(transaction, lastCommit));
  }

  /** One that is the last already is sent again: that returns when every shard has it. */
  private void requireNext(Transaction transaction, CommitSummary lastCommit) {
    Link last = Link.of(lastCommit);
    if (!last.equals(transaction.previous()) && !last.equals(transaction.link())) {
      throw BrokenChain.of(target, writer, lastCommit, transaction.previous());
    }
  }

  /**
   * The sink was restored with a new id, so its former chain may be broken, or go on in another
   * job, which must not be disturbed. Numbers prove little then; but a part is committed at most
   * once, so what is still staged was not.
   */
  private Outcome settleOfFormerId(Transaction transaction, RemoteCollection collection) {
    Link last = lastOfFormerId(transaction.writer(), collection);
    if (last.equals(transaction.link())) {
      return Outcome.COMMITTED_BEFORE;
    }
    WriterClaim heir = collection.staging().claim(TransactionOptions.heirOf(writer));
    long number = collection.lastCommitted(heir.writer()) + 1;
    Optional<Outcome> outcome = apply(transaction, number, Map.of(), heir, collection.staging());
    if (outcome.isEmpty() && last.number() < transaction.number()) {
      LOG.error(
          "{} changes of checkpoint {} are no longer staged, and writer '{}' has no commit of"
              + " them; the sink has a new id, and goes on",
          transaction.changes(),
          transaction.checkpoint(),
          transaction.writer());
    }
    return outcome.orElse(Outcome.COMMITTED_BEFORE);
  }

  /** A new id is the remedy for a deleted writer, so a deleted former id counts as empty. */
  private static Link lastOfFormerId(String former, RemoteCollection collection) {
    try {
      return Link.of(collection.lastCommit(former));
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.CONDITION_FAILED) {
        throw e;
      }
      LOG.warn("former writer '{}' was deleted; committing only what is still staged", former);
      return Link.of(0);
    }
  }

  /** Empty if a part is no longer staged. */
  private static Optional<Outcome> apply(
      Transaction transaction,
      long number,
      Map<String, String> properties,
      WriterClaim own,
      Staging staging) {
    try {
      WriteResult result =
          staging.commit(own, number, transaction.parts(), CommitMode.APPEND, properties);
      return Optional.of(result.replayed() ? Outcome.COMMITTED_BEFORE : Outcome.COMMITTED);
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.CONDITION_FAILED) {
        throw e;
      }
      return Optional.empty();
    }
  }

  private VicinalException expired(Transaction transaction, CommitSummary last) {
    // A collection that has only a part of this checkpoint matches no checkpoint of the job.
    boolean hasPart =
        Long.toString(transaction.checkpoint())
            .equals(last.properties().get(Transaction.CHECKPOINT_PROPERTY));
    String resumption = hasPart ? "" : BrokenChain.resumption(last);
    String remedy = resumption.isEmpty() ? "Give" : resumption + "Otherwise give";
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        ("%d changes of checkpoint %d are no longer staged in %s; expected their commit within the"
                + " transaction timeout. %s the sink a new transactional id: from an earlier"
                + " savepoint it writes them again, from this state it goes on without them")
            .formatted(transaction.changes(), transaction.checkpoint(), target, remedy));
  }

  @Override
  public void close() {
    calls.close();
  }
}
