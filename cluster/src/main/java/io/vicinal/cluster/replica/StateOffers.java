package io.vicinal.cluster.replica;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Snapshot;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.OfferedState;
import io.vicinal.cluster.peer.OfferedState.Part;
import io.vicinal.core.io.ReadableFile;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.log.LogPosition;
import io.vicinal.core.manifest.ManifestStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The states of shards that other members copy from this one, or that go into a version. Each is
 * linked into a directory of its own, where it does not change. It goes when it was copied, when
 * nobody has asked for any of it for a while, and with the next start. Thread safe.
 */
public final class StateOffers {
  private static final Logger logger = LoggerFactory.getLogger(StateOffers.class);
  private static final String PREFIX = "offered-";
  private static final int PART_BYTES = 4 << 20;
  private static final long TIMEOUT_NANOS = Duration.ofMinutes(10).toNanos();

  private final StorageDirectory directory;

  /** When each offer was asked for last. */
  private final Map<UUID, Long> asked = new ConcurrentHashMap<>();

  /** The log of the shard that each offer is of. */
  private final Map<UUID, UUID> groups = new ConcurrentHashMap<>();

  private StateOffers(StorageDirectory directory) {
    this.directory = directory;
  }

  /** A node that has started offers nothing; what a crash left is deleted. */
  public static StateOffers open(StorageDirectory directory) {
    StateOffers offers = new StateOffers(directory);
    directory.subdirectories().stream()
        .filter(name -> name.startsWith(PREFIX))
        .forEach(offers::delete);
    return offers;
  }

  /**
   * Keeps the present state of a shard, which has everything that was acknowledged before, or a
   * snapshot.
   *
   * @param wanted a {@link SnapshotCopy}; the state if empty
   */
  public OfferedState offer(LocalShard shard, ByteBuffer wanted) {
    shard.requireNoConflict();
    if (wanted.hasRemaining()) {
      SnapshotCopy copy = SnapshotCopy.decode(wanted, SnapshotCopy.class);
      Snapshot snapshot = copy.snapshot().toSnapshot();
      return offer(
          shard.group(), state -> shard.snapshots().copy(snapshot, state, copy.toInherited()));
    }
    if (shard.appliedSequence() > 0) {
      // Others begin their logs behind it. Before the first entry they need it to have a leader.
      shard.catchUp();
    }
    return offer(shard.group(), state -> shard.engine().copyState(state));
  }

  /**
   * Keeps the state of a shard as far as it is applied here, for a member that has its log.
   *
   * @param diverges whether a state contradicts that log. Only a leader can then tell which of the
   *     two is right, so this replica must catch up with one
   */
  public OfferedState offerApplied(LocalShard shard, Predicate<LogPosition> diverges) {
    shard.requireNoConflict();
    // The other member is about to give up its own snapshots for these.
    shard.snapshots().requireAll();
    return offer(
        shard.group(),
        state -> {
          shard.engine().copyState(state);
          // After the copy, since entries are applied meanwhile.
          if (diverges.test(shard.engine().applied())) {
            requireConfirmed(shard);
          }
        });
  }

  private static void requireConfirmed(LocalShard shard) {
    try {
      shard.requireWorking();
      shard.catchUp();
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "its state contradicts the log of the asking replica, and no leader confirms it: "
              + e.getMessage(),
          e);
    }
  }

  /** Keeps the present state with every snapshot, for a member that gives up its log too. */
  public OfferedState offerWhole(LocalShard shard) {
    shard.requireWorking();
    shard.snapshots().requireAll();
    return offer(shard, ByteBuffer.allocate(0));
  }

  private OfferedState offer(UUID group, Consumer<StorageDirectory> writing) {
    UUID offer = UUID.randomUUID();
    groups.put(offer, group);
    asked.put(offer, System.nanoTime());
    try {
      StorageDirectory state = directory.subdirectory(PREFIX + offer);
      writing.accept(state);
      return new OfferedState(offer, files(state));
    } catch (RuntimeException e) {
      end(offer);
      throw e;
    }
  }

  /** Gives some work an empty directory for files of a shard, and deletes it afterwards. */
  public <T> T withDirectory(UUID group, Function<StorageDirectory, T> work) {
    UUID offer = UUID.randomUUID();
    groups.put(offer, group);
    try {
      return work.apply(directory.subdirectory(PREFIX + offer));
    } finally {
      delete(PREFIX + offer);
      groups.remove(offer);
    }
  }

  /** The manifest comes last: whoever has it has everything. */
  static List<OfferedState.File> files(StorageDirectory state) {
    List<OfferedState.File> files = new ArrayList<>();
    for (String name : state.subdirectories()) {
      StorageDirectory segment = state.subdirectory(name);
      segment
          .list()
          .forEach(file -> files.add(new OfferedState.File(name, file, segment.length(file))));
    }
    state.list().stream()
        .sorted(Comparator.comparing(ManifestStore::isName))
        .forEach(file -> files.add(new OfferedState.File("", file, state.length(file))));
    return files;
  }

  /** The bytes of a file from an offset on, as many as one answer has. */
  public ByteBuffer read(Part part) {
    requireOffered(part.offer());
    StorageDirectory state = directory.subdirectory(PREFIX + part.offer());
    String subdirectory = part.file().directory();
    StorageDirectory home = subdirectory.isEmpty() ? state : state.subdirectory(subdirectory);
    try (ReadableFile file = home.open(part.file().name())) {
      int length = (int) Math.min(PART_BYTES, file.length() - part.offset());
      ByteBuffer bytes = ByteBuffer.allocate(length);
      file.read(part.offset(), bytes);
      return bytes.flip();
    }
  }

  private void requireOffered(UUID offer) {
    if (asked.computeIfPresent(offer, (each, before) -> System.nanoTime()) == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "state " + offer + " is not offered any more; ask anew");
    }
  }

  /** Keeps a state no longer. */
  public void end(UUID offer) {
    if (asked.remove(offer) != null) {
      delete(PREFIX + offer);
      groups.remove(offer);
    }
  }

  /** Whether an offer keeps files of the shard of a log, which may have replaced them since. */
  public boolean keepsFilesOf(UUID group) {
    return groups.containsValue(group);
  }

  /** Ends the offers that nobody has asked for in a while. */
  public void endAbandoned() {
    long now = System.nanoTime();
    asked.forEach((offer, before) -> {
      if (now - before > TIMEOUT_NANOS) {
        end(offer);
      }
    });
  }

  private void delete(String name) {
    try {
      directory.deleteSubdirectory(name);
    } catch (VicinalException e) {
      logger.warn("{}/{} stays until the next start", directory.location(), name, e);
    }
  }
}
