package io.vicinal.core.transaction;

import io.vicinal.api.CommitMode;
import io.vicinal.api.TransactionId;
import io.vicinal.api.internal.request.WriteAttempt;
import io.vicinal.core.shared.LedgerChange;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;

/**
 * Represents one entry of a shard's log that is a step of a two-phase commit, a purge, or a change
 * of its shared segments.
 */
public sealed interface Step {
  /** When it commits, in microseconds since 1970; empty if it is no commit, or has no time. */
  default OptionalLong time() {
    return OptionalLong.empty();
  }

  /** The same with a {@link #time}, if it is a commit. */
  default Step at(OptionalLong micros) {
    return this;
  }

  /**
   * Holds bytes until a decision names their part.
   *
   * @param header of the part
   * @param segmentFile as in {@link StagedPiece}
   * @param content none where the first shard has nothing of the part but its registration
   */
  record Stage(StagedBatchHeader header, Optional<String> segmentFile, ByteBuffer content)
      implements Step {}

  /**
   * Applies those of some consecutive decisions that the shard has not applied yet.
   *
   * @param rules by which their parts change documents
   */
  record Apply(List<CommitDecision> decisions, DocumentRules rules) implements Step {
    /** A step that has not been given the rules of its collection yet. */
    public Apply(List<CommitDecision> decisions) {
      this(decisions, DocumentRules.BASIC);
    }
  }

  /**
   * Has every replica remove from its files what was deleted or replaced before.
   *
   * @param schemaId the columns that this schema lacks are removed too
   */
  record Purge(int schemaId, OptionalLong time) implements Step {
    /** A purge that has no time yet. */
    public Purge(int schemaId) {
      this(schemaId, OptionalLong.empty());
    }

    @Override
    public Purge at(OptionalLong micros) {
      return new Purge(schemaId, micros);
    }
  }

  /** Changes the ledger of the shard's segments in an object store. */
  record Share(LedgerChange change) implements Step {}

  /** A step for the first shard, which changes its transaction state and nothing else. */
  sealed interface Request extends Step {
    /** What comes of it. */
    Transition against(TransactionState transactions);
  }

  /** Begins the next epoch of a writer. */
  record Claim(String writer) implements Request {
    @Override
    public Transition against(TransactionState transactions) {
      return Transition.of(this, transactions);
    }
  }

  /** Deletes writers, and fences their ids for good. An id that no writer has is ignored. */
  record DeleteWriters(List<String> writers) implements Request {
    @Override
    public Transition against(TransactionState transactions) {
      return Transition.of(this, transactions);
    }
  }

  /** Lets the collection have at least so many writers from this entry on. */
  record RaiseWriterLimit(int limit) implements Request {
    @Override
    public Transition against(TransactionState transactions) {
      return Transition.done(transactions.with(transactions.writers().withLimitOfAtLeast(limit)));
    }
  }

  /** Decides that parts are applied: the moment at which a transaction is committed. */
  record Commit(
      TransactionId transaction, long epoch, CommitMode mode, List<UUID> parts, OptionalLong time)
      implements Request {
    /** A commit that has no time yet. */
    public Commit(TransactionId transaction, long epoch, CommitMode mode, List<UUID> parts) {
      this(transaction, epoch, mode, parts, OptionalLong.empty());
    }

    @Override
    public Commit at(OptionalLong micros) {
      return new Commit(transaction, epoch, mode, parts, micros);
    }

    @Override
    public Transition against(TransactionState transactions) {
      return Transition.of(this, transactions);
    }
  }

  /** As {@link Commit}, of a write that has no writer, and so is never a replay. */
  record Append(List<UUID> parts, OptionalLong time, Optional<WriteAttempt> attempt)
      implements Request {
    /** A write that has no time and no attempt yet. */
    public Append(List<UUID> parts) {
      this(parts, OptionalLong.empty(), Optional.empty());
    }

    @Override
    public Append at(OptionalLong micros) {
      return new Append(parts, micros, attempt);
    }

    @Override
    public Transition against(TransactionState transactions) {
      return Transition.of(this, transactions);
    }
  }

  /** Decides that parts are forgotten. An earlier decision about one of them comes first. */
  record Discard(List<UUID> parts) implements Request {
    @Override
    public Transition against(TransactionState transactions) {
      return Transition.of(this, transactions);
    }
  }

  /** Forgets the decisions up to one that every shard has applied. */
  record Finish(long commit) implements Request {
    @Override
    public Transition against(TransactionState transactions) {
      return Transition.done(transactions.finishing(commit));
    }
  }
}
