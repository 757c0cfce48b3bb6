package io.vicinal.cluster.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.raft.SimulatedGroup.Entry;
import io.vicinal.cluster.raft.entry.EntrySlices;
import io.vicinal.cluster.raft.entry.EntryType;
import io.vicinal.cluster.raft.entry.FreezeEntries;
import io.vicinal.cluster.raft.entry.LogEntry;
import io.vicinal.cluster.raft.entry.StepEntries;
import io.vicinal.cluster.raft.entry.WriteOutcomes;
import io.vicinal.cluster.shard.Freeze;
import io.vicinal.core.engine.write.BatchOutcome;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.shared.SharedLedger;
import io.vicinal.core.transaction.CommitDecision;
import io.vicinal.core.transaction.Step;
import io.vicinal.testkit.ExactCollection;
import io.vicinal.testkit.ExactDatabase;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/**
 * The records of a shard after each entry of its log, and what became of each write, the plain way.
 * For one thread.
 */
final class RecordHistory {
  private final RandomChanges changes;
  private final ExactCollection exact;
  private final EntrySlices slices = new EntrySlices();
  private final List<State> states = new ArrayList<>();
  private final Map<UUID, List<Mutation>> staged = new HashMap<>();
  private long lastCommit;
  private SharedLedger ledger = SharedLedger.NONE;
  private final Set<Long> refused = new HashSet<>();
  private Optional<UUID> frozenFor = Optional.empty();

  /**
   * The state after an entry.
   *
   * @param isStep whether it completed a step of a transaction
   * @param outcomes of the batches that the entry wrote; a refused one is empty
   */
  private record State(
      List<VectorRecord> records,
      SharedLedger ledger,
      boolean isStep,
      List<Optional<WriteResult>> outcomes) {}

  RecordHistory(RandomChanges changes) {
    this.changes = changes;
    this.exact =
        new ExactDatabase().createCollection(CollectionSpec.of("exact", RandomChanges.SCHEMA));
  }

  /** Goes on with what was committed since the last call. */
  void follow(List<Entry> committed) {
    for (Entry entry : committed.subList(states.size(), committed.size())) {
      Optional<LogEntry> write = entry.bytes().flatMap(bytes -> write(bytes, entry));
      List<Optional<WriteResult>> outcomes = new ArrayList<>();
      boolean isStep = write.filter(present -> present.type() != EntryType.WRITE).isPresent();
      if (isStep) {
        take(StepEntries.decode(write.orElseThrow(), "a step"), entry.position());
      } else {
        write.ifPresent(
            present -> present.parts().forEach(part -> outcomes.add(write(changes.of(part)))));
      }
      boolean changed = states.isEmpty() || write.isPresent();
      states.add(
          new State(
              changed
                  ? exact.get(RandomChanges.IDS, Projection.ALL)
                  : states.get(states.size() - 1).records(),
              ledger,
              isStep,
              outcomes));
    }
  }

  private void take(Step step, LogPosition position) {
    if (step instanceof Step.Stage stage) {
      staged
          .computeIfAbsent(stage.header().id(), id -> new ArrayList<>())
          .addAll(changes.of(stage.content()));
    } else if (step instanceof Step.Share share) {
      ledger = ledger.after(share.change(), position);
    } else {
      ((Step.Apply) step).decisions().forEach(this::apply);
    }
  }

  private void apply(CommitDecision decision) {
    if (decision.number() <= lastCommit) {
      return;
    }
    lastCommit++;
    if (decision.action() == CommitDecision.Action.REPLACE) {
      exact.delete(RandomChanges.IDS);
    }
    for (UUID id : decision.parts()) {
      List<Mutation> part = staged.remove(id);
      if (part != null && decision.action() != CommitDecision.Action.DISCARD) {
        exact.write(part);
      }
    }
  }

  private Optional<LogEntry> write(ByteBuffer bytes, Entry from) {
    String location = "" + from.position();
    LogEntry entry = LogEntry.decode(bytes, location);
    if (entry.type() == EntryType.FREEZE) {
      if (frozenFor.isEmpty() && staged.keySet().stream().noneMatch(RandomChanges::isRegistered)) {
        frozenFor = Optional.of(FreezeEntries.split(entry, location));
      }
      return Optional.empty();
    }
    if (entry.type() == EntryType.THAW) {
      frozenFor = frozenFor.filter(split -> !split.equals(FreezeEntries.split(entry, location)));
      return Optional.empty();
    }
    if (frozenFor.isPresent()) {
      refused.add(from.position().sequenceNumber());
      slices.clear();
      return Optional.empty();
    }
    if (entry.type() == EntryType.SLICE) {
      return Optional.ofNullable(slices.add(entry, location))
          .map(whole -> LogEntry.decode(whole, location));
    }
    if (entry.type() == EntryType.KEEP_SNAPSHOT || entry.type() == EntryType.FORGET_SNAPSHOT) {
      return Optional.empty();
    }
    slices.clear();
    return Optional.of(entry);
  }

  private Optional<WriteResult> write(List<Mutation> mutations) {
    try {
      return Optional.of(exact.write(mutations));
    } catch (VicinalException e) {
      return Optional.empty();
    }
  }

  /** The number of the last commit that was followed. */
  long lastCommit() {
    return lastCommit;
  }

  /** The split for which the shard is frozen at the end of its log. */
  Optional<UUID> frozenFor() {
    return frozenFor;
  }

  /** The records after an entry; none before the first. */
  List<VectorRecord> records(long entry) {
    return entry == 0 ? List.of() : states.get((int) entry).records();
  }

  /** The ledger of shared segments at the end of the log. */
  SharedLedger ledger() {
    return ledger;
  }

  /** The ledger after an entry. */
  SharedLedger ledger(long entry) {
    return entry == 0 ? SharedLedger.NONE : states.get((int) entry).ledger();
  }

  /** Compares what a state machine answered to an entry that writes. */
  void check(Entry entry, ByteBuffer result) {
    long number = entry.position().sequenceNumber();
    if (refused.contains(number)) {
      assertThat(result).as("%s", entry).isEqualTo(Freeze.refusal());
      return;
    }
    if (states.get((int) number).isStep()) {
      return;
    }
    List<Optional<WriteResult>> expected = states.get((int) number).outcomes();
    List<BatchOutcome> outcomes = WriteOutcomes.decode(number, result);
    boolean same = outcomes.size() == expected.size();
    for (int i = 0; same && i < outcomes.size(); i++) {
      same = isSame(outcomes.get(i), expected.get(i));
    }
    assertThat(same).as("%s came to %s, expected %s", entry, outcomes, expected).isTrue();
  }

  private static boolean isSame(BatchOutcome outcome, Optional<WriteResult> expected) {
    return outcome.conflict().isEmpty() == expected.isPresent()
        && outcome.counts().upserted() == expected.map(WriteResult::upserted).orElse(0L)
        && outcome.counts().deleted() == expected.map(WriteResult::deleted).orElse(0L);
  }
}
