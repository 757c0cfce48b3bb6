package io.vicinal.cluster.raft.ratis;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.StoredJson;
import io.vicinal.core.manifest.ChecksummedJson;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;

/**
 * Records where each term of a log began, and under which election. Unlike the entries, the epochs
 * survive the trimming of the log. Immutable.
 *
 * <p>Each epoch names the entry before it, so the epochs form a tree. The <em>history</em> of an
 * entry is the path from that entry to the root. The path ends early at a term without an epoch,
 * such as one that an earlier release has led. What is unknown never counts as a conflict.
 */
final class LeaderEpochs {
  static final LeaderEpochs NONE = new LeaderEpochs(new TreeMap<>());

  /** Stands for the entry before the first one of a log. */
  static final TermIndex ORIGIN = TermIndex.valueOf(0, RaftLog.INVALID_LOG_INDEX);

  /** Every request for a vote carries the epochs, so only the newest are kept. */
  static final int MAX_EPOCHS = 256;

  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  private final NavigableMap<Long, Epoch> byTerm;

  /**
   * The time in which one node led.
   *
   * @param id random, since restored nodes use the numbers of forgotten terms again
   * @param previous the last entry that the leader had when it was elected
   */
  record Epoch(long term, UUID id, TermIndex previous) {
    private static final UUID UNKNOWN_ID = new UUID(0, 0);

    /** The epoch of a term whose leader has recorded none, as far as the entries of a log tell. */
    static Epoch inferred(long term, TermIndex previous) {
      return new Epoch(term, UNKNOWN_ID, previous);
    }

    private boolean isInferred() {
      return id.equals(UNKNOWN_ID);
    }

    /** Whether another epoch of the same term is certain to come from another election. */
    private boolean differsFrom(Epoch other) {
      return (isInferred() || other.isInferred())
          ? !previous.equals(other.previous)
          : !id.equals(other.id);
    }

    private Epoch updatedBy(Epoch other) {
      return other.isInferred() && !differsFrom(other) ? this : other;
    }
  }

  private LeaderEpochs(NavigableMap<Long, Epoch> byTerm) {
    this.byTerm = byTerm;
  }

  /** These epochs and some others, which replace those of the same terms unless they say less. */
  LeaderEpochs with(List<Epoch> others) {
    NavigableMap<Long, Epoch> merged = new TreeMap<>(byTerm);
    others.forEach(epoch -> merged.merge(epoch.term(), epoch, Epoch::updatedBy));
    while (merged.size() > MAX_EPOCHS) {
      merged.pollFirstEntry();
    }
    return new LeaderEpochs(merged);
  }

  /** All epochs, the oldest first. */
  List<Epoch> all() {
    return List.copyOf(byTerm.values());
  }

  /** The history that ends with an entry. */
  History upTo(TermIndex last) {
    NavigableMap<Long, Long> ends = new TreeMap<>(Map.of(last.getTerm(), last.getIndex()));
    NavigableMap<Long, Epoch> path = new TreeMap<>();
    Epoch epoch = byTerm.get(last.getTerm());
    while (epoch != null) {
      path.put(epoch.term(), epoch);
      ends.put(epoch.previous().getTerm(), epoch.previous().getIndex());
      epoch = byTerm.get(epoch.previous().getTerm());
    }
    return new History(new LeaderEpochs(path), ends);
  }

  /** The history of the leader of a term, which has every entry of that term. */
  History ofLeader(long term) {
    return upTo(TermIndex.valueOf(term, Long.MAX_VALUE));
  }

  /**
   * The entries of one replica, including the trimmed ones.
   *
   * @param ends the index of the last entry of each term, without a gap back to the oldest known
   */
  record History(LeaderEpochs epochs, NavigableMap<Long, Long> ends) {
    /** Whether it is certain not to contain an entry of that term and index. */
    boolean lacks(TermIndex entry) {
      Long end = ends.get(entry.getTerm());
      if (end != null) {
        return entry.getIndex() > end;
      }
      return entry.getTerm() > ends.firstKey() || entry.getIndex() >= ends.firstEntry().getValue();
    }

    /** Whether both have a term from different elections, whose entries Raft takes for equal. */
    boolean reusesTermOf(History other) {
      return reusesTermOf(other.epochs);
    }

    private boolean reusesTermOf(LeaderEpochs other) {
      return ends.keySet().stream().anyMatch(term -> isReused(term, other));
    }

    /** Whether it is certain that neither history continues the other. */
    boolean divergesFrom(History other) {
      return reusesTermOf(other) || (lacks(other.last()) && other.lacks(last()));
    }

    /**
     * Whether it is certain to diverge from another log, or from a leader of which that log knows.
     * The other replica would take these entries for those of that leader.
     */
    boolean contradicts(LeaderEpochs known, TermIndex last) {
      return divergesFrom(known.upTo(last)) || reusesTermOf(known);
    }

    private TermIndex last() {
      return TermIndex.valueOf(ends.lastKey(), ends.lastEntry().getValue());
    }

    /** The index of the first entry that is not in both. Empty if no shared term is known. */
    OptionalLong forkFrom(History other) {
      for (Map.Entry<Long, Long> end : ends.descendingMap().entrySet()) {
        long term = end.getKey();
        Long otherEnd = other.ends.get(term);
        if (otherEnd != null && !isReused(term, other.epochs)) {
          // If only one side has the epoch, the other side may have the term from another election.
          return hasEpoch(term) == other.hasEpoch(term)
              ? OptionalLong.of(Math.min(end.getValue(), otherEnd) + 1)
              : OptionalLong.empty();
        }
      }
      return OptionalLong.empty();
    }

    private boolean hasEpoch(long term) {
      return epochs.byTerm.containsKey(term);
    }

    private boolean isReused(long term, LeaderEpochs other) {
      Epoch own = epochs.byTerm.get(term);
      Epoch theirs = other.byTerm.get(term);
      return own != null && theirs != null && own.differsFrom(theirs);
    }
  }

  ObjectNode toJson() {
    ObjectNode json = ChecksummedJson.create().put("formatVersion", VERSIONS.newest());
    ArrayNode list = json.putArray("epochs");
    for (Epoch epoch : byTerm.values()) {
      list.addObject()
          .put("term", epoch.term())
          .put("id", epoch.id().toString())
          .put("first", epoch.previous().getIndex() + 1)
          .put("previousTerm", epoch.previous().getTerm());
    }
    return json;
  }

  /** The inverse of {@link #toJson}. */
  static LeaderEpochs of(StoredJson json) {
    json.requireVersion(VERSIONS);
    return NONE.with(json.list("epochs").stream().map(LeaderEpochs::epoch).toList());
  }

  private static Epoch epoch(StoredJson json) {
    long term = json.number("term");
    long previousTerm = json.number("previousTerm");
    if (previousTerm >= term) {
      throw json.damaged("a previous term before " + term, "" + previousTerm);
    }
    return new Epoch(
        term, json.uuid("id"), TermIndex.valueOf(previousTerm, json.number("first") - 1));
  }
}
