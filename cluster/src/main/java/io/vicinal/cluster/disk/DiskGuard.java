package io.vicinal.cluster.disk;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.cluster.raft.LogDisk;
import io.vicinal.cluster.raft.ReplicatedLog;
import io.vicinal.core.catalog.DataDirectory;
import io.vicinal.core.io.DiskLevels;
import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.LongSupplier;

/**
 * Refuses new data before the disk of a node is full, and keeps the node's {@link DiskReserve}.
 *
 * <p>A node is <em>short</em> when its free bytes do not cover the {@linkplain DiskLevels#headroom
 * headroom}, the records that are still to be sealed, and what the reserve lacks. A shard takes new
 * records while its leader and a majority of its replicas are not short. Thread safe.
 */
public final class DiskGuard implements LogDisk {
  /** With more free bytes than this, a node that runs only briefly writes no reserve. */
  private static final long PLENTY_BYTES = 2L << 30;

  private static final Duration RESERVE_DELAY = Duration.ofMinutes(10);

  /** Compaction gets the reserve after so many seconds with little room; a seal is over sooner. */
  private static final int LOW_ROUNDS = 30;

  private final StorageDirectory home;
  private final String self;
  private final LongSupplier unsealedBytes;
  private final LongSupplier clock;
  private final long startedAt;
  private final DiskReserve reserve;
  private final PeerDisks others;
  private volatile DiskLevels levels;
  private volatile long missingReserve;
  private long lowRounds;

  /**
   * A guard that refuses nothing before {@link #start}.
   *
   * @param home the data directory, without encryption
   * @param self the name of this node
   * @param clock in nanoseconds
   */
  public DiskGuard(
      StorageDirectory home, String self, LongSupplier unsealedBytes, LongSupplier clock) {
    this.home = home;
    this.self = self;
    this.unsealedBytes = unsealedBytes;
    this.clock = clock;
    this.startedAt = clock.getAsLong();
    this.reserve = new DiskReserve(home);
    this.others = new PeerDisks(self, clock);
    this.levels = new DiskLevels(0, 0);
  }

  /** Releases as much of the reserve as a start needs. Call it before anything is written. */
  public void start() {
    long size = home.totalBytes();
    if (size > 0) {
      boolean hasLogs = home.subdirectories().contains(DataDirectory.NODE_LOGS);
      levels =
          new DiskLevels(
              size,
              hasLogs ? home.subdirectory(DataDirectory.NODE_LOGS).subdirectories().size() : 0);
      if (makeRoom() < levels.forFiles()) {
        reserve.release(DiskReserve.FOR_START);
      }
      missingReserve = reserve.missing(levels);
    }
  }

  /** Follows the disk's size and the number of logs, and fills the reserve. Once a second. */
  public void maintain(int logs) {
    levels = new DiskLevels(home.totalBytes(), logs);
    if (levels.size() > 0) {
      long free = makeRoom();
      lowRounds = free < (levels.floor() + levels.headroom()) / 2 ? lowRounds + 1 : 0;
      if (lowRounds > LOW_ROUNDS) {
        reserve.release(DiskReserve.FOR_RUNNING);
      } else if (free < PLENTY_BYTES || clock.getAsLong() - startedAt > RESERVE_DELAY.toNanos()) {
        reserve.fill(levels, levels.headroom() + unsealedBytes.getAsLong());
      }
      missingReserve = reserve.missing(levels);
    }
  }

  /** Releases a running node's part of the reserve if that is due, and returns the free bytes. */
  long makeRoom() {
    long free = freeBytes();
    if (free >= levels.forFiles()) {
      return free;
    }
    reserve.release(DiskReserve.FOR_RUNNING);
    missingReserve = reserve.missing(levels);
    return freeBytes();
  }

  @Override
  public DiskLevels levels() {
    return levels;
  }

  @Override
  public long freeBytes() {
    return levels.size() == 0 ? Long.MAX_VALUE : home.freeBytes();
  }

  /** The free bytes below which this node is short. */
  public long requiredBytes() {
    return levels.headroom() + missingReserve + unsealedBytes.getAsLong();
  }

  /** The bytes of new data that this node takes before it is short. */
  public long room() {
    return freeBytes() - requiredBytes();
  }

  /** Whether this node lacks the room for new data. */
  public boolean isShort() {
    return freeBytes() < requiredBytes();
  }

  /** Whether this node is short, and no majority of some nodes is known to have room. */
  public boolean isShortAmong(Collection<String> nodes) {
    return isShort() && others.majorityAbove(DiskState.SHORT, nodes).isEmpty();
  }

  /** Whether files of so many bytes leave this node the room for new data. */
  public boolean hasRoomFor(long bytes) {
    return freeBytes() - bytes >= requiredBytes();
  }

  /** Refuses an action whose files would leave this node short. */
  public void requireRoom(long bytes, String action) {
    if (!hasRoomFor(bytes)) {
      throw DiskLevels.refusal(home, requiredBytes() + bytes, action);
    }
  }

  /** Whether the disk has room to seal all records. */
  public boolean canSeal() {
    return freeBytes() >= levels.forFiles() + unsealedBytes.getAsLong();
  }

  /** What this node knows of the disks of the others. */
  PeerDisks others() {
    return others;
  }

  /** Answers the announcement of a node that is short. */
  public ByteBuffer answer(ByteBuffer announcement) {
    return others.answer(announcement, state());
  }

  /** Tells the other nodes that this one is short, without waiting for their responses. */
  public void announce(Peers peers, UUID cluster, Collection<String> nodes) {
    others.announce(peers, cluster, nodes, state());
  }

  /** The members that could commit writes which this node refuses; none without a majority. */
  public List<String> successors(ReplicatedLog log) {
    return others.majorityAbove(state(), log.members());
  }

  private DiskState state() {
    if (freeBytes() < levels.floor()) {
      return DiskState.FULL;
    }
    return isShort() ? DiskState.SHORT : DiskState.AMPLE;
  }

  /**
   * Says why a shard that this node leads takes no new records, if that is so.
   *
   * @throws VicinalException if the disk has no room even for deletes
   */
  public Optional<VicinalException> refusal(String shard, ReplicatedLog log) {
    long free = makeRoom();
    if (free < levels.floor()) {
      throw ofLeader(
          log,
          new VicinalException(
              ErrorCode.STORAGE_FAILURE,
              ("Cannot write to %s: the disk of %s is full, with %d bytes free; make room on it, or"
                      + " restart the node to release the rest of its reserve")
                  .formatted(shard + onNode(log), home.location(), free)));
    }
    if (free < requiredBytes()) {
      return Optional.of(ofLeader(log, shortage("add records to " + shard + onNode(log))));
    }
    return others.isQuiet() ? Optional.empty() : refusalOfFollowers(shard, log);
  }

  private String onNode(ReplicatedLog log) {
    return log.members().size() > 1 ? " on node " + self : "";
  }

  /** The error for an action that this node refuses because it is short. */
  public VicinalException shortage(String action) {
    return DiskLevels.refusal(home, requiredBytes(), action);
  }

  /** A leader that is about to give way has the write repeated with its successor. */
  private VicinalException ofLeader(ReplicatedLog log, VicinalException refusal) {
    return successors(log).isEmpty()
        ? refusal
        : new VicinalException(ErrorCode.UNAVAILABLE, "" + refusal.getMessage());
  }

  private Optional<VicinalException> refusalOfFollowers(String shard, ReplicatedLog log) {
    Set<String> members = log.members();
    List<String> full = others.shortAmong(members);
    Map<String, Duration> silences = log.silences();
    long able =
        members.stream()
            .filter(node -> !full.contains(node))
            .filter(node ->
                silences.getOrDefault(node, Duration.ZERO).compareTo(PeerDisks.VALIDITY) < 0)
            .count();
    if (full.isEmpty() || able > members.size() / 2) {
      return Optional.empty();
    }
    return Optional.of(
        new VicinalException(
            ErrorCode.STORAGE_FAILURE,
            ("Cannot add records to %s: the disks of the nodes %s are almost full, and the others"
                    + " are no majority; delete records or snapshots, drop a collection with"
                    + " purge, or grow the volumes")
                .formatted(shard, full)));
  }
}
