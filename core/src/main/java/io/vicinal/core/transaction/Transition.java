package io.vicinal.core.transaction;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Staging;
import io.vicinal.api.TransactionId;
import io.vicinal.api.WriteResult;
import io.vicinal.api.WriterClaim;
import java.util.Collection;
import java.util.EnumSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * Computes the first shard's next transaction state, and its response, for a step. It depends on
 * the state alone, so every replica computes the same.
 *
 * @param transactions after the request
 * @param outcome the answer
 */
public record Transition(TransactionState transactions, StepOutcome outcome) {
  /** Decisions pile up only while a shard is down. Part of the format. */
  static final int MAX_UNFINISHED = 256;

  /** Of a step that had its effect; the answer has the unfinished decisions. */
  public static Transition done(TransactionState after) {
    return new Transition(after, new StepOutcome(null, after.unfinished(), null, null));
  }

  static Transition of(Step.Claim request, TransactionState transactions) {
    Writers writers = transactions.writers();
    long epoch = writers.epoch(request.writer());
    Optional<Conflict> conflict = writers.claimConflict(request.writer());
    if (conflict.isPresent()) {
      return new Transition(transactions, StepOutcome.refused(conflict.get()));
    }
    WriterClaim claim = new WriterClaim(request.writer(), epoch + 1);
    return new Transition(
        transactions.with(writers.after(claim)),
        new StepOutcome(null, transactions.unfinished(), claim, null));
  }

  static Transition of(Step.DeleteWriters request, TransactionState transactions) {
    Writers rest = transactions.writers().without(request.writers());
    if (rest.deleted().size() <= DeletedWriters.MAX_SIZE) {
      return done(transactions.with(rest));
    }
    String message =
        ("Cannot delete %d more writers: a collection remembers at most %d deleted writers."
                + " Use existing ids, or copy the records into a new collection")
            .formatted(request.writers().size(), DeletedWriters.MAX_SIZE);
    return new Transition(
        transactions, StepOutcome.refused(new Conflict(ErrorCode.TOO_LARGE, message)));
  }

  static Transition of(Step.Discard request, TransactionState transactions) {
    Set<UUID> named = new LinkedHashSet<>(request.parts());
    transactions.unfinished().forEach(decision -> decision.parts().forEach(named::remove));
    if (named.isEmpty()) {
      return done(transactions);
    }
    return backlog(transactions)
        .map(conflict -> new Transition(transactions, StepOutcome.refused(conflict)))
        .orElseGet(() -> done(transactions.discarding(List.copyOf(named))));
  }

  private static Optional<Conflict> backlog(TransactionState transactions) {
    return transactions.unfinished().size() < MAX_UNFINISHED
        ? Optional.empty()
        : Conflict.of(
            ErrorCode.OVERLOADED,
            MAX_UNFINISHED
                + " commits and discards wait for a shard; try again when all shards run");
  }

  static Transition of(Step.Commit request, TransactionState transactions) {
    TransactionId transaction = request.transaction();
    boolean isReplay = transactions.writers().haveCommitted(transaction);
    Optional<Conflict> conflict =
        transactions
            .writers()
            .conflict(transaction, request.epoch())
            .or(() -> isReplay ? Optional.empty() : conflict(request.parts(), transactions));
    if (conflict.isPresent()) {
      return new Transition(transactions, StepOutcome.refused(conflict.get()));
    }
    if (isReplay) {
      return replay(request.parts(), transactions);
    }
    CommitDecision.Action action =
        switch (request.mode()) {
          case APPEND -> CommitDecision.Action.APPEND;
          case REPLACE -> CommitDecision.Action.REPLACE;
        };
    return done(
        transactions
            .with(transactions.writers().after(transaction, request.time()))
            .deciding(action, request.parts(), request.time()));
  }

  static Transition of(Step.Append request, TransactionState transactions) {
    AttemptFences fences = transactions.fences();
    return request
        .attempt()
        .flatMap(fences::conflict)
        .or(() -> conflict(request.parts(), transactions))
        .map(conflict -> new Transition(transactions, StepOutcome.refused(conflict)))
        .orElseGet(() ->
            done(
                transactions
                    .with(request.attempt().map(fences::after).orElse(fences))
                    .deciding(CommitDecision.Action.APPEND, request.parts(), request.time())));
  }

  private static Transition replay(List<UUID> parts, TransactionState transactions) {
    List<UUID> left = parts.stream().filter(transactions.undecidedParts()::containsKey).toList();
    TransactionState after = left.isEmpty() ? transactions : transactions.discarding(left);
    return new Transition(
        after, new StepOutcome(null, after.unfinished(), null, WriteResult.ofReplay(0)));
  }

  private static Optional<Conflict> conflict(List<UUID> parts, TransactionState transactions) {
    Map<UUID, HeldBatch> free = transactions.undecidedParts();
    Set<StagedBatchHeader.Role> roles = EnumSet.noneOf(StagedBatchHeader.Role.class);
    long bytes = 0;
    for (UUID id : parts) {
      HeldBatch part = free.remove(id);
      if (part == null || !part.header().isRegistration()) {
        return Optional.of(Conflict.notStaged(id));
      }
      if (part.header().role() == StagedBatchHeader.Role.UPLOAD && part.header().heapBytes() == 0) {
        return Conflict.of(
            ErrorCode.INVALID_ARGUMENT,
            "part " + id + " is an upload, and has no records; stage its segment, and commit that");
      }
      bytes += part.header().changeBytes();
      roles.add(part.header().role());
    }
    return bytes <= Staging.MAX_CHANGE_BYTES
        ? lockConflict(roles, free.values()).or(() -> backlog(transactions))
        : Conflict.of(
            ErrorCode.TOO_LARGE,
            "a commit of "
                + bytes
                + " bytes of changes; expected at most "
                + Staging.MAX_CHANGE_BYTES
                + ": commit more often, or stage segments");
  }

  private static Optional<Conflict> lockConflict(
      Set<StagedBatchHeader.Role> committed, Collection<HeldBatch> others) {
    if (committed.contains(StagedBatchHeader.Role.MOVING)
        && !committed.contains(StagedBatchHeader.Role.LOCK)) {
      return Optional.of(Conflict.NEEDS_LOCK);
    }
    return TransactionState.hasLock(others) ? Optional.of(Conflict.LOCKED) : Optional.empty();
  }
}
