package io.vicinal.core.engine.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.Lifetime;
import io.vicinal.core.engine.memory.DatabaseMemory;
import io.vicinal.core.engine.recall.RecallMonitor;
import io.vicinal.core.engine.search.EngineSearch;
import io.vicinal.core.engine.search.FilterCache;
import io.vicinal.core.engine.view.EngineView;
import io.vicinal.core.engine.view.KnownDamage;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.vector.SharedWork;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows the versions of an index directory. A check lists the directory, opens another version
 * beside the present one, and only then replaces it. A check that fails changes nothing.
 *
 * <p>Checks run on a pool, one at a time, so no caller's cancellation or memory limit fails a check
 * that others wait for. Thread safe. Nothing waits for the store under this object's monitor.
 */
public final class DirectoryFollower implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryFollower.class);

  /** Segments that are opened at once: most of that time is spent in round trips. */
  private static final int OPENERS = 16;

  /** After a failed check, {@link #isResting} holds for so many times as long as that took. */
  private static final int REST_FACTOR = 10;

  private final String location;
  private final Supplier<StorageDirectory> listing;
  private final MemoryBudget budget;
  private final DatabaseMemory memory;
  private final Executor pool;
  private final InstantSource clock;
  private final DirectorySegments segments;
  private final FilterCache.RowSets filters;
  private final Lifetime lifetime = new Lifetime();

  /** Only checks use it. It learns across the versions that have the same columns. */
  private RecallMonitor recall = RecallMonitor.idle();

  private volatile @Nullable DirectoryVersion present;
  private volatile @Nullable VicinalException failure;

  /** When the last successful check began, by {@link System#nanoTime}. */
  private volatile long checkedAt;

  private volatile long restsUntil;

  // Guarded by this object's monitor.
  private @Nullable CompletableFuture<Void> running;
  private @Nullable CompletableFuture<Void> next;

  /**
   * A follower that has read nothing yet.
   *
   * @param listing shows the directory as it is at each call
   * @param pool has a thread for every task at once; they wait for the store
   */
  public DirectoryFollower(
      String location,
      Supplier<StorageDirectory> listing,
      EngineOptions options,
      DatabaseMemory memory,
      Executor pool) {
    this.location = location;
    this.listing = listing;
    this.budget = options.budget();
    this.memory = memory;
    this.pool = pool;
    this.clock = options.storage().clock();
    this.filters = options.filterCache().open();
    this.segments =
        new DirectorySegments(
            (files, checksum) -> {
              lifetime.requireOpen();
              return SealedSegment.openLoaded(
                  files, checksum, memory.allocator(), options.budget());
            },
            new SharedWork("opening " + location, pool, OPENERS));
  }

  /** Why the last check has failed, if it has. */
  public Optional<VicinalException> failure() {
    return Optional.ofNullable(failure);
  }

  /**
   * Whether polls should wait: a version that cannot be opened costs the same downloads each time.
   */
  public boolean isResting() {
    VicinalException last = failure;
    return last != null
        && last.code() == ErrorCode.DAMAGED_FILE
        && System.nanoTime() - restsUntil < 0;
  }

  /** Starts a check unless one is running, and returns that which runs. */
  public synchronized CompletableFuture<Void> poll() {
    return running == null ? start(new CompletableFuture<>()) : running;
  }

  /** A check that lists the directory after this call. Callers that come together share one. */
  public synchronized CompletableFuture<Void> check() {
    if (running == null) {
      return poll();
    }
    if (next == null) {
      next = new CompletableFuture<>();
    }
    return next;
  }

  /** Whether the present version was the latest one less than some time ago. */
  public boolean wasCheckedWithin(Duration time) {
    return present != null && System.nanoTime() - checkedAt <= time.toNanos();
  }

  /**
   * The present version, of which the caller is a user until it closes it; empty until a check has
   * succeeded.
   *
   * @throws VicinalException once this is closed
   */
  public Optional<DirectoryVersion> acquire() {
    while (true) {
      DirectoryVersion version = present;
      lifetime.requireOpen();
      if (version == null || version.tryRetain()) {
        return Optional.ofNullable(version);
      }
    }
  }

  private synchronized CompletableFuture<Void> start(CompletableFuture<Void> check) {
    running = check;
    try {
      pool.execute(() -> run(check));
    } catch (RejectedExecutionException | OutOfMemoryError e) {
      running = null;
      check.completeExceptionally(
          new VicinalException(ErrorCode.UNAVAILABLE, "no thread to list " + location, e));
    }
    return check;
  }

  private void run(CompletableFuture<Void> check) {
    long began = System.nanoTime();
    try {
      follow();
      checkedAt = began;
      if (failure != null) {
        logger.info("{} can be read again", location);
      }
      failure = null;
      startNext();
      check.complete(null);
    } catch (RuntimeException | Error e) {
      long now = System.nanoTime();
      restsUntil = now + REST_FACTOR * (now - began);
      VicinalException error = report(e);
      startNext();
      check.completeExceptionally(error);
    }
  }

  private synchronized void startNext() {
    CompletableFuture<Void> waiting = next;
    running = null;
    next = null;
    if (waiting != null) {
      Future<?> unused = start(waiting);
    }
  }

  /** Logs a failure unless the last check has had the same. */
  private VicinalException report(Throwable cause) {
    VicinalException error =
        cause instanceof VicinalException known
            ? known
            : new VicinalException(
                ErrorCode.INTERNAL, "cannot open " + location + ": " + cause, cause);
    VicinalException before = failure;
    failure = error;
    DirectoryVersion served = present;
    if (!lifetime.hasEnded()
        && (before == null || !Objects.equals(before.getMessage(), error.getMessage()))) {
      logger
          .atWarn()
          .setCause(error.code() == ErrorCode.INTERNAL ? error : null)
          .log(
              "cannot open the latest version of {}, and {} is served meanwhile: {}",
              location,
              served == null ? "none" : "version " + served.versionId().number(),
              error.getMessage());
    }
    return error;
  }

  private void follow() {
    Optional<DirectoryVersion> before = acquire();
    try {
      StorageDirectory root = listing.get();
      VersionId latest = DirectoryVersion.latest(root).orElseThrow(this::noManifest);
      if (before.isPresent() && before.get().versionId().equals(latest)) {
        before.get().load(budget);
      } else {
        replace(open(root, latest, before));
      }
    } finally {
      before.ifPresent(DirectoryVersion::close);
    }
  }

  /** The collection exists, whatever has become of its directory. */
  private VicinalException noManifest() {
    String message =
        AttachmentEntry.sharedCollection(location).isPresent()
            ? ("%s has no version; expected the name of a shared collection at this node's"
                    + " shared.location, which has published its first version")
                .formatted(location)
            : "" + VersionId.noneIn(location).getMessage();
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, message);
  }

  private DirectoryVersion open(
      StorageDirectory root, VersionId versionId, Optional<DirectoryVersion> before) {
    DirectoryManifest manifest = DirectoryVersion.manifest(root, versionId);
    if (manifest.origin().isPresent() && AttachmentEntry.sharedCollection(location).isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("%s has the versions of a shared collection; set shared.location to their store, and"
                  + " attach the location shared:%s")
              .formatted(location, manifest.spec().name()));
    }
    Optional<DirectoryVersion> alike = before.filter(version -> version.isAlike(manifest));
    if (!memory.tryRetain()) {
      throw CloseReason.CLOSED.error("the database");
    }
    EngineView view;
    try {
      Map<ShippedSegment, SegmentView> open =
          alike.map(DirectoryVersion::segments).orElse(Map.of());
      view = segments.open(root, versionId, manifest, open, memory::release);
    } catch (RuntimeException | Error e) {
      memory.release();
      throw e;
    }
    if (alike.isEmpty()) {
      BackgroundTask checks =
          new BackgroundTask(
              pool, "checking the recall of " + location, lifetime, new KnownDamage());
      recall = new RecallMonitor(checks::start, this::openSearcher, lifetime::requireOpen, clock);
    }
    return new DirectoryVersion(versionId, manifest, view, recall, filters, budget);
  }

  private EngineSearch openSearcher(SchemaVersion schema) {
    try (DirectoryVersion version = acquire().orElseThrow()) {
      if (!version.hasColumnsOf(schema.schema())) {
        throw CloseReason.REPLACED.error(location);
      }
      return version.reader().openSearcher();
    }
  }

  private void replace(DirectoryVersion opened) {
    DirectoryVersion former = opened;
    synchronized (this) {
      if (!lifetime.hasEnded()) {
        former = present;
        present = opened;
        logger.info(
            "version {} of {} is served, with {} records",
            opened.versionId().number(),
            location,
            opened.count());
      }
    }
    if (former != null) {
      former.close();
    }
    lifetime.requireOpen();
  }

  @Override
  public void close() {
    close(CloseReason.CLOSED);
  }

  /** Refuses further reads, and tells them why; those under way finish. Idempotent. */
  public void close(CloseReason how) {
    DirectoryVersion last;
    synchronized (this) {
      lifetime.end(how);
      last = present;
      present = null;
    }
    filters.close();
    if (last != null) {
      last.close();
    }
  }
}
