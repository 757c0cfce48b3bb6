package io.vicinal.core.transaction;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SharedLedger;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Holds the writers, staged batches and commit decisions of a shard, as of one log entry. It
 * becomes durable in the manifest, in one step with the records. Immutable.
 *
 * <ol>
 *   <li>A part is registered on the first shard before any other holds a piece of it, and its
 *       receipt is given to nobody before all hold theirs.
 *   <li>A shard lets go of a part only by a decision. So a part with a receipt that the first shard
 *       holds, and that no decision names, is whole.
 *   <li>The first shard forgets a decision only when every shard has applied it.
 * </ol>
 *
 * @param writers of the collection; known to the first shard
 * @param applied the commit number of the last decision that this shard has applied
 * @param visible that of the last of them that is no discard. Reads go by it: a shard that lacks a
 *     discard holds up none
 * @param unfinished of the first shard: decisions that some shard may lack, without gaps
 * @param parts that this shard holds, by their ids
 * @param time of this shard's last change
 * @param fences of the plain writes that this shard has applied or decided
 * @param ledger of this shard's segments in an object store
 */
public record TransactionState(
    Writers writers,
    long applied,
    long visible,
    List<CommitDecision> unfinished,
    SortedMap<UUID, HeldBatch> parts,
    LogTime time,
    AttemptFences fences,
    SharedLedger ledger) {
  /** Before the first transaction. */
  public static final TransactionState NONE =
      new TransactionState(
          Writers.NONE,
          0,
          0,
          List.of(),
          new TreeMap<>(),
          LogTime.NONE,
          AttemptFences.NONE,
          SharedLedger.NONE);

  /** Copies decisions and parts. */
  public TransactionState {
    unfinished = List.copyOf(unfinished);
    parts = Collections.unmodifiableSortedMap(new TreeMap<>(parts));
  }

  /** Of the first shard: the commit number of the last decision. */
  public long decided() {
    return unfinished.isEmpty() ? applied : unfinished.get(unfinished.size() - 1).number();
  }

  /** Of the first shard: what {@link #visible} will be when all decisions are applied. */
  public long promised() {
    return unfinished.stream()
        .filter(CommitDecision::changesRecords)
        .mapToLong(CommitDecision::number)
        .max()
        .orElse(visible);
  }

  /**
   * Whether nothing can be committed, and every shard has every commit. Only the first shard ever
   * denies it: pieces of a part that is not registered there are of no use.
   */
  public boolean isSettled() {
    return unfinished.isEmpty()
        && parts.values().stream().noneMatch(part -> part.header().isRegistration());
  }

  /** Whether it holds neither parts nor decisions. */
  public boolean isIdle() {
    return parts.isEmpty() && unfinished.isEmpty();
  }

  /**
   * The transaction state that a new log begins with: writers and fences, and nothing that was
   * under way.
   */
  public TransactionState inherited() {
    return NONE.with(writers).with(fences).at(time);
  }

  /** The state after a restore, which no earlier write can reach and no log has the time of. */
  public TransactionState restored() {
    return NONE.with(writers).at(time.after(OptionalLong.empty()));
  }

  /** With another time. */
  public TransactionState at(LogTime other) {
    return new TransactionState(
        writers, applied, visible, unfinished, parts, other, fences, ledger);
  }

  /** Those of some parts that this shard holds, in the order given. */
  public List<HeldBatch> held(List<UUID> ids) {
    return ids.stream().flatMap(id -> Stream.ofNullable(parts.get(id))).toList();
  }

  /** The pieces of all parts. */
  public List<StagedPiece> pieces() {
    return parts.values().stream().flatMap(part -> part.pieces().stream()).toList();
  }

  /** The folders of the shared store that the shard with some log needs for this state. */
  public Set<JobFolder> folders(UUID group) {
    Set<JobFolder> folders = new HashSet<>(ledger.folders(group));
    parts.values().stream().flatMap(part -> part.folders(group)).forEach(folders::add);
    return folders;
  }

  /** Whether a writer may upload to the shared store, or has staged such an upload. */
  public boolean hasUploads() {
    return parts.values().stream()
        .anyMatch(part -> part.header().role() == StagedBatchHeader.Role.UPLOAD);
  }

  /** The parts of an owner that no decision names. */
  public List<StagedPart> partsOf(PartOwner owner) {
    return undecidedParts().keySet().stream().map(StagedPart::new).filter(owner::owns).toList();
  }

  /** With other writers. */
  public TransactionState with(Writers others) {
    return others.equals(writers)
        ? this
        : new TransactionState(others, applied, visible, unfinished, parts, time, fences, ledger);
  }

  /** With other fences. */
  public TransactionState with(AttemptFences others) {
    return new TransactionState(writers, applied, visible, unfinished, parts, time, others, ledger);
  }

  /** With another ledger. */
  public TransactionState with(SharedLedger other) {
    return new TransactionState(writers, applied, visible, unfinished, parts, time, fences, other);
  }

  /** Why a part cannot be held, if it cannot. */
  public Optional<Conflict> conflict(StagedBatchHeader header) {
    if (header.role() == StagedBatchHeader.Role.LOCK && hasLock(undecidedParts().values())) {
      return Optional.of(Conflict.LOCKED);
    }
    return header.isRegistration() && parts.size() >= Staging.MAX_PARTS
        ? Conflict.of(
            ErrorCode.TOO_LARGE,
            "one staged batch more than the "
                + Staging.MAX_PARTS
                + " that a collection can hold; commit or discard some, and stage larger ones")
        : Optional.empty();
  }

  static boolean hasLock(Collection<HeldBatch> parts) {
    return parts.stream().anyMatch(part -> part.header().role() == StagedBatchHeader.Role.LOCK);
  }

  /** With a part, or with more pieces of one. */
  public TransactionState holding(HeldBatch part) {
    SortedMap<UUID, HeldBatch> more = new TreeMap<>(parts);
    more.merge(part.header().id(), part, HeldBatch::followedBy);
    return new TransactionState(writers, applied, visible, unfinished, more, time, fences, ledger);
  }

  /**
   * After the next decision was applied.
   *
   * @throws IllegalStateException if it is another: this shard would differ from the others
   */
  public TransactionState applying(CommitDecision decision) {
    if (decision.number() != applied + 1) {
      throw new IllegalStateException("commit " + decision.number() + " after commit " + applied);
    }
    NavigableMap<UUID, HeldBatch> fewer = new TreeMap<>(parts);
    decision.parts().forEach(fewer::remove);
    return new TransactionState(
        writers,
        decision.number(),
        decision.changesRecords() ? decision.number() : visible,
        unfinished,
        fewer,
        decision.changesRecords() ? time.after(decision.time()) : time,
        fences,
        ledger);
  }

  TransactionState discarding(List<UUID> named) {
    return deciding(CommitDecision.Action.DISCARD, named, OptionalLong.empty());
  }

  TransactionState deciding(CommitDecision.Action action, List<UUID> named, OptionalLong at) {
    List<CommitDecision> more = new ArrayList<>(unfinished);
    more.add(
        new CommitDecision(decided() + 1, action, named, at.isPresent() ? at.getAsLong() : null));
    return new TransactionState(writers, applied, visible, more, parts, time, fences, ledger);
  }

  TransactionState finishing(long commit) {
    return new TransactionState(
        writers,
        applied,
        visible,
        unfinished.stream().filter(each -> each.number() > commit).toList(),
        parts,
        time,
        fences,
        ledger);
  }

  /** The parts that no decision names, in a map that is the caller's. */
  Map<UUID, HeldBatch> undecidedParts() {
    Map<UUID, HeldBatch> free = new HashMap<>(parts);
    unfinished.forEach(decision -> decision.parts().forEach(free::remove));
    return free;
  }
}
