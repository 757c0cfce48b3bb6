package io.vicinal.cluster.raft;

import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.log.LogPosition;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The members of a replicated log in memory, and what passes between them. Nothing happens by
 * itself: whoever has it says who stands for election, who sends entries to whom and who applies
 * some, and so decides who leads and who lags behind. It is Raft as far as a state machine can tell
 * the difference, but that an election takes no time. For one thread.
 *
 * <p>{@link SimulatedReplicatedLog} is the log of a node that is alone.
 */
public final class SimulatedGroup {
  private final List<SimulatedMember> members;
  private final BiConsumer<Entry, ByteBuffer> results;
  private final int maxEntryBytes;
  private final int lagEntries;
  private final List<Entry> committed = new ArrayList<>();
  private @Nullable AssertionError fault;

  /**
   * An entry.
   *
   * @param bytes empty for the one that each new leader writes, which is not for the state machine
   */
  public record Entry(LogPosition position, Optional<ByteBuffer> bytes) {}

  /**
   * Members that have no log yet.
   *
   * @param names of their nodes
   * @param peers the way from each node to the others
   * @param results is told what each member's state machine answers to an entry
   * @param maxEntryBytes the largest entry
   * @param lagEntries how many entries a member keeps because another lacks them
   */
  public SimulatedGroup(
      List<String> names,
      Peers peers,
      BiConsumer<Entry, ByteBuffer> results,
      int maxEntryBytes,
      int lagEntries) {
    this.members = names.stream().map(name -> new SimulatedMember(this, name, peers)).toList();
    this.results = results;
    this.maxEntryBytes = maxEntryBytes;
    this.lagEntries = lagEntries;
  }

  /** All of them, in the order of their names. */
  public List<SimulatedMember> members() {
    return members;
  }

  /** The member that leads in the latest term, if one does. */
  public Optional<SimulatedMember> leader() {
    long term = latestTerm();
    return members.stream().filter(each -> each.isLeading() && each.term() == term).findAny();
  }

  /** What is in the log for good, from entry 0 on. */
  public List<Entry> committed() {
    return committed;
  }

  /**
   * Has a member stand for election. Those vote for it whose log is open and does not go further.
   */
  public void elect(SimulatedMember candidate) {
    List<SimulatedMember> voters =
        members.stream().filter(each -> each.isOpen() && !goesFurther(each, candidate)).toList();
    if (candidate.isOpen() && isMajority(voters.size())) {
      long term = 1 + latestTerm();
      voters.forEach(each -> each.hear(term));
      candidate.lead();
    }
  }

  private static boolean goesFurther(SimulatedMember one, SimulatedMember other) {
    return Comparator.comparingLong(LogPosition::term)
            .thenComparingLong(LogPosition::sequenceNumber)
            .compare(one.last(), other.last())
        > 0;
  }

  private long latestTerm() {
    return members.stream().mapToLong(SimulatedMember::term).max().orElse(0);
  }

  boolean isMajority(int count) {
    return count > members.size() / 2;
  }

  int maxEntryBytes() {
    return maxEntryBytes;
  }

  int lagEntries() {
    return lagEntries;
  }

  void report(Entry entry, ByteBuffer result) {
    results.accept(entry, result);
  }

  /** Remembers what is committed; the simulation itself is wrong if that changes. */
  void commit(Entry entry) {
    long number = entry.position().sequenceNumber();
    if (number == committed.size()) {
      committed.add(entry);
    }
    require(
        number < committed.size() && committed.get((int) number).equals(entry),
        entry.position() + " is committed where there was another entry, or none before it");
  }

  /** Refuses to go on; remembers it, too, since whoever calls a log may catch what it throws. */
  public void require(boolean condition, String otherwise) {
    if (!condition) {
      AssertionError found = new AssertionError(otherwise);
      fault = fault == null ? found : fault;
      throw found;
    }
  }

  /** Throws what was found to be wrong first, if anything was. */
  public void requireSound() {
    if (fault != null) {
      throw fault;
    }
  }
}
