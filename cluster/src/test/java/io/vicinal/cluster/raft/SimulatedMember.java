package io.vicinal.cluster.raft;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.SimulatedGroup.Entry;
import io.vicinal.core.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A member of a {@link SimulatedGroup}: the entries on its disk, and the one log as long as it is
 * open. It opens by the rules of the real one, with {@link LogEvidence}, and checks what a log may
 * expect of a state machine. For one thread.
 */
public final class SimulatedMember implements ReplicatedLogs {
  private final SimulatedGroup group;
  private final String name;
  private final Peers peers;

  // What a restart finds again, the entries as far as they were synced.
  private SimulatedEntries entries = new SimulatedEntries();
  private long synced = -1;
  private Set<UUID> onDisk = Set.of();
  private long term;

  private @Nullable ReplicatedStateMachine machine;
  private String log = "";
  private boolean leading;
  private boolean lacking;
  private boolean failed;
  private long committed;
  private long applied;

  /** The last entry that each other member has, as this one knows if it leads. */
  private final Map<SimulatedMember, Long> matches = new HashMap<>();

  private final Map<Long, CompletableFuture<Applied>> submitted = new HashMap<>();
  private final List<CompletableFuture<Void>> asking = new ArrayList<>();
  private final List<Awaited> awaited = new ArrayList<>();

  private record Awaited(long entry, CompletableFuture<Void> future) {}

  SimulatedMember(SimulatedGroup group, String name, Peers peers) {
    this.group = group;
    this.name = name;
    this.peers = peers;
  }

  // ---- what its node does --------------------------------------------------------------------

  @Override
  public Set<UUID> onDisk() {
    return onDisk;
  }

  @Override
  public Peers peers() {
    return peers;
  }

  /** Only its presence counts, since the disks of a simulation forget nothing that was synced. */
  @Override
  public ByteBuffer history(UUID id) {
    return ByteBuffer.allocate(1);
  }

  @Override
  public void delete(UUID id) {
    throw new UnsupportedOperationException("a node without its log would be another member");
  }

  @Override
  public ReplicatedLog open(LogGroup id, ReplicatedStateMachine opened) {
    group.require(machine == null, name + " opens a log that is open");
    LogPosition state = opened.applied();
    repair(id.name(), state, LogEvidence.of(opened));
    onDisk = Set.of(id.id());
    machine = opened;
    log = id.name();
    lacking = false;
    failed = false;
    applied = state.equals(LogPosition.START) ? entries.first() - 1 : state.sequenceNumber();
    committed = applied;
    return new Replica();
  }

  /** Makes the entries fit what the state machine has on its disk, or refuses them. */
  private void repair(String location, LogPosition state, LogEvidence evidence) {
    long last = entries.exist() ? entries.last() : -1;
    evidence.requireComplete(location, entries.exist() ? entries.first() : 0, last);
    if (state.equals(LogPosition.START)) {
      return;
    }
    long present = entries.term(state.sequenceNumber());
    boolean isAbandoned = present != SimulatedEntries.NO_TERM && present != state.term();
    if (evidence.isAhead(last) || isAbandoned) {
      entries.beginBehind(state);
      synced = entries.last();
    }
  }

  /** Closes the log. Those who wait for it are told so, whether their entries are in it or not. */
  @Override
  public void close() {
    follow();
    machine = null;
    failed = false;
    List<CompletableFuture<Void>> waiting = new ArrayList<>(asking);
    awaited.forEach(each -> waiting.add(each.future()));
    asking.clear();
    awaited.clear();
    waiting.forEach(each -> each.completeExceptionally(unavailable("closed")));
  }

  /**
   * Loses entries that were not synced, as in a power failure.
   *
   * @param chance decides how many
   */
  public void loseUnsynced(long chance) {
    entries.cutBehind(synced + Math.floorMod(chance, entries.last() - synced + 1));
    synced = entries.last();
  }

  /** Loses all files of the log, which is closed; the result puts them back. */
  public Runnable loseFiles() {
    SimulatedEntries lostEntries = entries;
    long lostSynced = synced;
    Set<UUID> lost = onDisk;
    entries = new SimulatedEntries();
    synced = -1;
    onDisk = Set.of();
    return () -> {
      entries = lostEntries;
      synced = lostSynced;
      onDisk = lost;
    };
  }

  /** Whether the log is open and goes on. */
  public boolean isOpen() {
    return machine != null && !failed;
  }

  /** Whether an entry could not be applied since it was opened, so that none is any more. */
  public boolean hasFailed() {
    return failed;
  }

  /** The last entry that was applied, or was none for the state machine. */
  public long applied() {
    return applied;
  }

  /** Whether it has applied all of its entries, be they committed or not. */
  public boolean isAtEnd() {
    return isOpen() && applied == entries.last();
  }

  /** Whether it has applied all that was committed, and the leader too, so that both can say so. */
  public boolean hasEverything() {
    long last = group.committed().size() - 1L;
    return applied == last && group.leader().filter(each -> each.applied == last).isPresent();
  }

  // ---- what passes between members -----------------------------------------------------------

  boolean isLeading() {
    return leading;
  }

  long term() {
    return term;
  }

  LogPosition last() {
    return new LogPosition(entries.term(entries.last()), Math.max(0, entries.last()));
  }

  /** Learns of a term. Whoever led an earlier one does not any more. */
  void hear(long other) {
    if (other > term) {
      term = other;
      follow();
    }
  }

  /** Leads from now on, and writes the entry with which a leader begins. */
  void lead() {
    leading = true;
    matches.clear();
    append(Optional.empty());
    sync();
  }

  private void follow() {
    leading = false;
    List<CompletableFuture<Applied>> unanswered = new ArrayList<>(submitted.values());
    submitted.clear();
    unanswered.forEach(each ->
        each.completeExceptionally(
            new VicinalException(
                ErrorCode.UNKNOWN_OUTCOME, "an entry may be in " + log + " or not")));
  }

  private long append(Optional<ByteBuffer> bytes) {
    long number = entries.last() + 1;
    entries.append(new Entry(new LogPosition(term, number), bytes));
    return number;
  }

  /** Makes its entries durable, which commits them if it leads and enough others have them. */
  public void sync() {
    synced = entries.last();
    if (leading) {
      commit();
    }
  }

  /**
   * Sends another member what that one lacks, if this one leads, or learns that it does not.
   *
   * @param most how many entries
   */
  public void send(SimulatedMember other, int most) {
    if (!leading || !other.isOpen() || other == this) {
      return;
    }
    if (other.term > term) {
      hear(other.term);
      return;
    }
    other.hear(term);
    long common = common(other);
    if (common < entries.first() - 1) {
      other.lackEntries(name);
      return;
    }
    long last = Math.min(entries.last(), common + most);
    for (long number = common + 1; number <= last; number++) {
      other.receive(entries.get(number));
    }
    other.sync();
    matches.merge(other, last, Math::max);
    commit();
    other.learn(Math.min(committed, last));
    if (entries.term(committed) == term) {
      other.answer(committed);
      answer(committed);
    }
  }

  /** The last entry that both have; before the first one here, if that is not known any more. */
  private long common(SimulatedMember other) {
    long common = Math.min(entries.last(), other.entries.last());
    while (common >= entries.first() - 1 && entries.term(common) != other.entries.term(common)) {
      group.require(common >= other.entries.first(), name + " lacks what " + other.name + " has");
      common--;
    }
    return common;
  }

  private void receive(Entry entry) {
    long number = entry.position().sequenceNumber();
    if (number <= entries.last()) {
      group.require(number > committed, name + " is to drop entry " + number + ", a committed one");
      entries.cutBehind(number - 1);
    }
    entries.append(entry);
  }

  private void lackEntries(String leader) {
    if (!lacking) {
      lacking = true;
      machine().lacksEntries(leader);
    }
  }

  /** Commits what it and enough others have, once there is an entry of its own term among it. */
  private void commit() {
    for (long number = synced; number > committed && entries.term(number) == term; number--) {
      long candidate = number;
      long others = matches.values().stream().filter(match -> match >= candidate).count();
      if (group.isMajority((int) others + 1)) {
        learn(number);
      }
    }
  }

  private void learn(long number) {
    while (committed < number) {
      committed++;
      group.commit(entries.get(committed));
    }
  }

  /** Tells those who asked which entry they have to wait for. */
  private void answer(long entry) {
    asking.forEach(each -> awaited.add(new Awaited(entry, each)));
    asking.clear();
    release();
  }

  private void release() {
    List<Awaited> due = awaited.stream().filter(each -> each.entry() <= applied).toList();
    awaited.removeAll(due);
    due.forEach(each -> each.future().complete(null));
  }

  // ---- the state machine ---------------------------------------------------------------------

  /**
   * Applies committed entries.
   *
   * @param most how many
   * @throws RuntimeException what the state machine threw; no entry is applied any more
   */
  public void apply(int most) {
    for (int i = 0; i < most && applied < committed && isOpen(); i++) {
      Entry entry = entries.get(applied + 1);
      Optional<ByteBuffer> result = entry.bytes().map(bytes -> apply(entry, bytes));
      applied++;
      CompletableFuture<Applied> waiting = submitted.remove(applied);
      if (waiting != null) {
        waiting.complete(new Applied(applied, result.orElseThrow()));
      }
      release();
    }
  }

  private ByteBuffer apply(Entry entry, ByteBuffer bytes) {
    ByteBuffer result;
    try {
      result = machine().apply(entry.position(), bytes.duplicate());
    } catch (RuntimeException e) {
      failed = true;
      follow();
      throw e;
    }
    durable();
    group.report(entry, result);
    return result;
  }

  private ReplicatedStateMachine machine() {
    return Objects.requireNonNull(machine);
  }

  /** What the state machine says is durable: an entry of this log that it has applied. */
  private LogPosition durable() {
    LogPosition durable = machine().durable();
    group.require(
        !durable.isAfter(machine().applied()), durable + " is durable before it is applied");
    group.require(
        durable.equals(LogPosition.START)
            || group.committed().get((int) durable.sequenceNumber()).position().equals(durable),
        durable + " is durable and was never committed");
    return durable;
  }

  private VicinalException unavailable(String reason) {
    return new VicinalException(ErrorCode.UNAVAILABLE, log + " of " + name + " is " + reason);
  }

  /** For people who look for a fault. */
  @Override
  public String toString() {
    return "%slog %d..%d, synced %d, committed %d, applied %d, term %d%s"
        .formatted(
            isOpen() ? "" : "closed ",
            entries.first(),
            entries.last(),
            synced,
            committed,
            applied,
            term,
            leading ? ", leads" : "");
  }

  /** The log, as its node has it open. */
  private final class Replica implements ReplicatedLog {
    @Override
    public CompletableFuture<Applied> submit(ByteBuffer entry) {
      group.require(
          entry.remaining() <= maxEntryBytes(), "an entry of " + entry.remaining() + " bytes");
      if (!leading) {
        return CompletableFuture.failedFuture(unavailable("not the leader's"));
      }
      byte[] copy = new byte[entry.remaining()];
      entry.duplicate().get(copy);
      CompletableFuture<Applied> result = new CompletableFuture<>();
      submitted.put(append(Optional.of(ByteBuffer.wrap(copy).asReadOnlyBuffer())), result);
      return result;
    }

    @Override
    public int maxEntryBytes() {
      return group.maxEntryBytes();
    }

    @Override
    public CompletableFuture<Void> ready() {
      CompletableFuture<Void> ready = new CompletableFuture<>();
      asking.add(ready);
      return ready;
    }

    @Override
    public CompletableFuture<Long> confirm() {
      return group.leader().filter(SimulatedMember.this::equals).isPresent() && hasEverything()
          ? CompletableFuture.completedFuture(applied)
          : CompletableFuture.failedFuture(unavailable("not the leader's, or behind"));
    }

    @Override
    public CompletableFuture<Void> applied(long sequenceNumber) {
      CompletableFuture<Void> future = new CompletableFuture<>();
      awaited.add(new Awaited(sequenceNumber, future));
      release();
      return future;
    }

    @Override
    public LogStatus status() {
      return new LogStatus(
          log,
          group.leader().map(each -> each.name),
          committed,
          machine().applied().sequenceNumber(),
          failed ? Optional.of("an entry could not be applied") : Optional.empty());
    }

    @Override
    public LogStorage storage() {
      return new LogStorage(log, 0, 0, 0, 0);
    }

    /** Keeps what another member lacks, up to a limit, and the last entry in any case. */
    @Override
    public boolean trim() {
      LogPosition durable = durable();
      if (durable.equals(LogPosition.START)) {
        return true;
      }
      long everywhere = group.members().stream().mapToLong(each -> each.committed).min().orElse(0);
      long spare = durable.sequenceNumber();
      long last = Math.min(spare, Math.max(everywhere, spare - group.lagEntries()));
      entries.trim(Math.min(last, entries.last() - 1));
      return last == spare;
    }

    @Override
    public void close() {
      SimulatedMember.this.close();
    }
  }
}
