package io.vicinal.cluster.recover;

import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.core.transaction.AttemptFences;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.HeldBatch;
import io.vicinal.core.transaction.StagedBatchHeader;
import io.vicinal.core.transaction.Step;
import io.vicinal.core.transaction.TransactionState;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Brings shards whose logs ended at different moments to the same commit.
 *
 * <p>The first shard forgets a decision once a majority of every shard has applied it, which a
 * survivor's replica may not have. But each shard's log has the decisions that it applied. So they
 * are gathered from all logs, and each shard applies those that it lacks to what it has staged.
 *
 * @param decisions those that some shard lacks, by their numbers, as far as they are known
 * @param last the number of the last decision
 * @param visible that of the last one that changes records
 * @param prepared the staged batches without a decision, which their writers can still commit
 * @param dropped staged segments without a decision: a commit of half a segment would stop a shard
 */
record CommitSettlement(
    NavigableMap<Long, CommitDecision> decisions,
    long last,
    long visible,
    Set<UUID> prepared,
    Set<UUID> dropped) {

  /**
   * Finds the decisions.
   *
   * @param shards how each ends, in their order
   * @param logs all that the survivors have of these shards
   */
  static CommitSettlement of(List<TransactionState> shards, List<SurvivingLog> logs) {
    TransactionState first = shards.get(0);
    long least = shards.stream().mapToLong(TransactionState::applied).min().orElseThrow();
    long last = shards.stream().mapToLong(TransactionState::decided).max().orElseThrow();
    NavigableMap<Long, CommitDecision> decisions = new TreeMap<>();
    if (shards.stream().anyMatch(shard -> !shard.isIdle()) || least < last) {
      logs.forEach(log -> log.forEach(entry -> gather(entry, least, decisions)));
    }
    last = Math.max(last, decisions.isEmpty() ? 0 : decisions.lastKey());
    for (CommitDecision own : first.unfinished()) {
      CommitDecision applied =
          own.number() > least ? decisions.putIfAbsent(own.number(), own) : null;
      if (applied != null && !applied.parts().equals(own.parts())) {
        // A later leader gave its number to another. The writer's position counts it all the same.
        last++;
        decisions.put(last, new CommitDecision(last, own.action(), own.parts(), own.micros()));
      }
    }
    long visible =
        LongStream.concat(
                shards.stream().mapToLong(TransactionState::visible),
                decisions.values().stream()
                    .filter(CommitDecision::changesRecords)
                    .mapToLong(CommitDecision::number))
            .max()
            .orElseThrow();
    Map<Boolean, Set<UUID>> byKind = undecided(first, decisions.values());
    return new CommitSettlement(
        decisions,
        last,
        visible,
        byKind.getOrDefault(false, Set.of()),
        byKind.getOrDefault(true, Set.of()));
  }

  private static void gather(LogEntry entry, long after, Map<Long, CommitDecision> decisions) {
    if (entry.type() == EntryType.APPLY
        && StepEntries.decode(entry, "a surviving log") instanceof Step.Apply apply) {
      apply.decisions().stream()
          .filter(decision -> decision.number() > after)
          .forEach(decision -> decisions.put(decision.number(), decision));
    }
  }

  /** The registered batches that no decision names, by whether they are segments. */
  private static Map<Boolean, Set<UUID>> undecided(
      TransactionState first, Collection<CommitDecision> decisions) {
    Set<UUID> decided = new HashSet<>();
    decisions.forEach(decision -> decided.addAll(decision.parts()));
    return first.parts().values().stream()
        .map(HeldBatch::header)
        .filter(header -> header.isRegistration() && !decided.contains(header.id()))
        .filter(header -> header.role() != StagedBatchHeader.Role.LOCK)
        .collect(
            Collectors.partitioningBy(
                header -> header.heapBytes() > 0,
                Collectors.mapping(StagedBatchHeader::id, Collectors.toSet())));
  }

  /** The next decision for a shard; one that discards nothing where it is lost. */
  CommitDecision next(TransactionState shard) {
    long number = shard.applied() + 1;
    return decisions.getOrDefault(
        number, new CommitDecision(number, CommitDecision.Action.DISCARD, List.of()));
  }

  /** How many known commits a shard has yet to apply. */
  long completed(TransactionState shard) {
    return decisions.tailMap(shard.applied(), false).values().stream()
        .filter(CommitDecision::changesRecords)
        .count();
  }

  /** How many decisions a shard lacks that no log has any more. */
  long lost(TransactionState shard) {
    return last - shard.applied() - decisions.tailMap(shard.applied(), false).size();
  }

  /** What a shard that has applied all known decisions begins its new log with. */
  TransactionState settled(TransactionState shard) {
    SortedMap<UUID, HeldBatch> parts = new TreeMap<>(shard.parts());
    parts.keySet().retainAll(prepared);
    // The epochs of named writers are log positions, and the recovered logs begin anew.
    return new TransactionState(
        shard.writers(),
        last,
        visible,
        List.of(),
        parts,
        shard.time(),
        AttemptFences.NONE,
        shard.ledger().inNewLog());
  }
}
