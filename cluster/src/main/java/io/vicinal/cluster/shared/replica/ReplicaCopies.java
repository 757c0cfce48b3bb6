package io.vicinal.cluster.shared.replica;

import io.vicinal.api.VicinalException;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.cluster.shared.store.SharedStore;
import io.vicinal.core.engine.TimeSource;
import io.vicinal.core.engine.collection.LocalCopies;
import io.vicinal.core.engine.collection.LocalCopies.Copy;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.segment.SegmentFiles;
import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Evicts and fetches the files of one replica for the {@link FileCache}. For one thread. */
final class ReplicaCopies {
  private static final Logger logger = LoggerFactory.getLogger(ReplicaCopies.class);

  /** A replica counts as searched for so long after its last search. */
  private static final Duration SEARCHED = Duration.ofHours(1);

  /** An evicted file stays away for so long, so that a disk near its limit does not thrash. */
  static final Duration EVICTED = Duration.ofMinutes(10);

  /** An object that has proved damaged is not read again for so long. */
  private static final Duration DAMAGED = Duration.ofHours(1);

  private final LedgerLog ledger;
  private final LocalCopies copies;
  private final SharedStore store;
  private final TimeSource clock;

  /** Until when each object is not fetched, by its key and in nanoseconds. */
  private final Map<String, Long> evictedUntil = new HashMap<>();

  /** The same of the objects that must not replace a file either. */
  private final Map<String, Long> damagedUntil = new HashMap<>();

  private long searchedUntil;
  private List<Copy> listed = List.of();
  private LocalCopies.@Nullable Version listedVersion;
  private boolean isFailing;
  private long failedAt;

  /** One evictable file, as it was at the last listing. */
  record File(ReplicaCopies replica, Copy copy, String name, boolean isSearched)
      implements CachePlan.Candidate {
    String key() {
      return copy.reference().folder().key(name);
    }

    @Override
    public long bytes() {
      return copy.reference().length(name);
    }

    @Override
    public boolean isLocal() {
      return !copy.evicted().contains(name);
    }

    @Override
    public boolean isWanted() {
      return isSearched
          && isPresent()
          && !replica.evictedUntil.containsKey(key())
          && !replica.isDamaged(this);
    }

    @Override
    public boolean isIndex() {
      return !name.equals(SegmentFiles.ROWS);
    }

    @Override
    public boolean isPresent() {
      return copy.isPresent();
    }
  }

  ReplicaCopies(LedgerLog ledger, SharedStore store, TimeSource clock) {
    this.ledger = ledger;
    this.copies = ledger.shard().engine().maintenance().copies();
    this.store = store;
    this.clock = clock;
    this.searchedUntil = clock.nanoTime();
  }

  LocalShard shard() {
    return ledger.shard();
  }

  boolean isShared() {
    return ledger.exchange().isShared();
  }

  /**
   * Whether a failure has made it pause. The other replicas go on, since the fault may be its own.
   */
  boolean isPaused() {
    return isFailing && clock.nanoTime() - failedAt < ShardSharing.RETRY.toNanos();
  }

  /** Does some work, and pauses if that fails. Returns whether it has succeeded. */
  boolean attempt(Runnable work) {
    try {
      work.run();
      return true;
    } catch (VicinalException e) {
      if (shard().engine().hasEnded()) {
        logger.debug("{} was closed while its cache changed", shard().name(), e);
      } else if (!isFailing) {
        logger.warn(
            "{} cannot evict or fetch a shared file, and will try again: {}",
            shard().name(),
            e.getMessage());
      }
      if (e instanceof DamagedFileException) {
        ledger.exchange().suspectDamage();
      }
      isFailing = true;
      failedAt = clock.nanoTime();
      return false;
    }
  }

  /** Lists the evictable files. It reads the disk only if the segments have changed. */
  List<File> files() {
    long now = clock.nanoTime();
    if (copies.takeSearched()) {
      searchedUntil = now + SEARCHED.toNanos();
    }
    evictedUntil.values().removeIf(time -> now - time >= 0);
    damagedUntil.values().removeIf(time -> now - time >= 0);
    LocalCopies.Version version = copies.version();
    if (listedVersion == null) {
      listed = copies.list();
      listed.forEach(copies::deleteUnfinished);
    } else if (!version.equals(listedVersion)
        && (ledger.exchange().isInUse() || !listed.isEmpty())) {
      listed = copies.list();
      // Older manifests keep the references of the segments that were replaced.
      ledger.exchange().deleteSuperseded();
    }
    listedVersion = version;
    boolean isSearched = now - searchedUntil < 0;
    return listed.stream()
        .flatMap(copy ->
            copy.reference().evictable().stream()
                .map(name -> new File(this, copy, name, isSearched)))
        .toList();
  }

  boolean isDamaged(File file) {
    return damagedUntil.containsKey(file.key());
  }

  /** Deletes a local file, after it has read the whole object and found that it is the same. */
  void evict(File file) {
    if (isDamaged(file) || copies.isBusy(file.copy())) {
      return;
    }
    try {
      JobFolder folder = file.copy().reference().folder();
      store.read(folder, file.name(), object -> copies.verify(file.copy(), file.name(), object));
    } catch (DamagedFileException e) {
      reportDamage(file, e);
      return;
    }
    copies.evict(file.copy(), file.name());
    isFailing = false;
    evictedUntil.put(file.key(), clock.nanoTime() + EVICTED.toNanos());
  }

  void fetch(File file) {
    try {
      JobFolder folder = file.copy().reference().folder();
      store.read(folder, file.name(), object -> copies.fetch(file.copy(), file.name(), object));
      isFailing = false;
    } catch (DamagedFileException e) {
      reportDamage(file, e);
    }
  }

  /** Deletes the references of the segments that have all their files. */
  void dropReferences() {
    listed.stream()
        .filter(copy -> copy.evicted().isEmpty())
        .forEach(copy -> copies.dropReference(copy.id()));
  }

  /** Has the leader upload the segment again. A segment that is gone may have lost its objects. */
  private void reportDamage(File file, DamagedFileException damage) {
    SegmentReference reference = file.copy().reference();
    if (copies.list().stream().noneMatch(each -> each.reference().equals(reference))) {
      return;
    }
    logger.warn("{} cannot use a shared object: {}", shard().name(), damage.getMessage());
    damagedUntil.put(file.key(), clock.nanoTime() + DAMAGED.toNanos());
    ledger.applied().segments().stream()
        .filter(live -> live.folder(shard().group()).equals(reference.folder()))
        .forEach(live -> ledger.reportUseless(live.job()));
  }
}
