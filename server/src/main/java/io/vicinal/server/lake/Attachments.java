package io.vicinal.server.lake;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.CollectionStatistics;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.internal.search.QueryEmbedder;
import io.vicinal.cluster.ShardedDatabase;
import io.vicinal.cluster.metadata.MetadataLog;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.peer.FeatureGate;
import io.vicinal.core.catalog.AttachmentEntry;
import io.vicinal.core.catalog.ExternalEntry;
import io.vicinal.core.engine.CloseReason;
import io.vicinal.core.engine.collection.DirectoryVersion;
import io.vicinal.core.engine.recall.CheckedRecall;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.flight.collection.BatchCollection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Serves the attached directories of the catalog on one node, and polls them for new versions.
 * Nodes do not coordinate: each lists and caches for itself. Thread safe.
 */
public final class Attachments implements AutoCloseable {
  /** How soon a directory is opened or closed that another node has attached or dropped. */
  private static final Duration TICK = Duration.ofSeconds(1);

  private final ShardedDatabase database;
  private final LakeStorage storage;
  private final QueryEmbedder embedder;
  private final Duration pollInterval;
  private final ExecutorService pool = Executors.newCachedThreadPool(DatabaseThreads.named("lake"));
  private final ExecutorService searchers = searchers(Runtime.getRuntime().availableProcessors());
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(DatabaseThreads.named("lake-poll"));

  /** Changed under this object's monitor. */
  private final Map<AttachmentEntry, Followed> followed = new ConcurrentHashMap<>();

  private boolean closed;

  private record Followed(AttachedDirectory directory, Future<?> polls) {}

  /**
   * How an attached collection is doing on this node.
   *
   * @param statistics empty while no version is open
   * @param isFailing whether the last check for a new version has failed
   * @param observedRecall of real queries, by the fields that were checked
   */
  public record Status(
      Optional<CollectionStatistics> statistics,
      boolean isFailing,
      Map<String, CheckedRecall> observedRecall) {}

  private Attachments(
      ShardedDatabase database,
      LakeStorage storage,
      QueryEmbedder embedder,
      Duration pollInterval) {
    this.database = database;
    this.storage = storage;
    this.embedder = embedder;
    this.pollInterval = pollInterval;
  }

  /** Starts to open the attached directories in the background; it waits for no store. */
  public static Attachments start(
      ShardedDatabase database,
      NodeConfiguration node,
      MemoryBudget budget,
      QueryEmbedder embedder) {
    Attachments attachments =
        new Attachments(
            database,
            new LakeStorage(node, budget, database.admin().shared().versions()::files),
            embedder,
            node.lake().pollInterval());
    Future<?> unused = attachments.every(TICK, Duration.ZERO, attachments::followCatalog);
    return attachments;
  }

  /**
   * Threads that help with searches. They may wait for a store, so writable collections do not
   * share them. While all are busy, a search does its work on its own thread.
   */
  static ExecutorService searchers(int threads) {
    return new ThreadPoolExecutor(
        0,
        threads,
        1,
        TimeUnit.MINUTES,
        new SynchronousQueue<>(),
        DatabaseThreads.named("lake-search"),
        new ThreadPoolExecutor.DiscardPolicy());
  }

  private Future<?> every(Duration period, Duration first, Runnable task) {
    return timer.scheduleWithFixedDelay(
        DatabaseThreads.guarded(task), first.toNanos(), period.toNanos(), TimeUnit.NANOSECONDS);
  }

  /**
   * See {@link VectorDatabase#attachCollection}. The catalog gets it once this node has opened it.
   */
  public BatchCollection attach(String name, String location) {
    AttachmentEntry entry = new AttachmentEntry(UUID.randomUUID(), name, storage.spelled(location));
    if (database.externals().find(name).isPresent() || database.collectionNames().contains(name)) {
      throw MetadataLog.nameTaken(name);
    }
    AttachedDirectory directory = directory(entry);
    try {
      directory.open();
      // Refuses an illegal name, and that of a staged collection.
      CollectionSpec unused =
          AttachedCollection.of(directory, embedder, searchers).spec().named(name);
      requireReadableByAllNodes(
          database.admin().features(), entry.location(), () -> storage.list(entry.location()));
      database.externals().create(entry);
    } catch (RuntimeException | Error e) {
      directory.close(CloseReason.DROPPED);
      throw e;
    }
    adopt(directory);
    return collection(entry);
  }

  /**
   * Refuses a directory that an older node of the cluster cannot read, now or after an ordinary
   * write. That node would go on serving the former version. A standalone node gives up its
   * rollback only for cells that are sure to come.
   */
  static void requireReadableByAllNodes(
      FeatureGate features, String location, Supplier<StorageDirectory> listing) {
    if (features.isInUse(Feature.IVF_CELLS)) {
      return;
    }
    StorageDirectory root = listing.get();
    if (DirectoryVersion.needsCells(root)
        || (!features.allows(Feature.IVF_CELLS) && DirectoryVersion.mayNeedCells(root))) {
      features.require(Feature.IVF_CELLS, "directory " + location + " with 'ivf-version' 2");
    }
    if (!features.allows(Feature.TEXT_NORMALIZATION) && DirectoryVersion.normalizesText(root)) {
      features.require(
          Feature.TEXT_NORMALIZATION,
          "directory " + location + " with a text index that normalizes");
    }
  }

  /** The collection of an entry, in its present schema. If no version is open, it waits for one. */
  public BatchCollection collection(AttachmentEntry entry) {
    Followed known = followed.get(entry);
    AttachedDirectory directory = known == null ? adopt(directory(entry)) : known.directory();
    return new AttachedBatches(AttachedCollection.of(directory, embedder, searchers));
  }

  private AttachedDirectory directory(AttachmentEntry entry) {
    String location = entry.location();
    return new AttachedDirectory(
        entry,
        database.externals(),
        database.follower(location, () -> storage.list(location), pool));
  }

  /**
   * Polls a directory from now on, unless another of its entry was first; returns that which is.
   */
  private synchronized AttachedDirectory adopt(AttachedDirectory directory) {
    Followed first = followed.get(directory.entry());
    if (first != null || closed) {
      directory.close(CloseReason.CLOSED);
      return first == null ? directory : first.directory();
    }
    Duration delay = directory.status().statistics().isPresent() ? pollInterval : Duration.ZERO;
    followed.put(
        directory.entry(), new Followed(directory, every(pollInterval, delay, directory::poll)));
    return directory;
  }

  /** Begins to open what the catalog has gained, and closes what it has lost. */
  public synchronized void followCatalog() {
    List<ExternalEntry> entries = database.externals().all();
    for (AttachmentEntry entry : List.copyOf(followed.keySet())) {
      if (!entries.contains(entry)) {
        Followed dropped = Objects.requireNonNull(followed.remove(entry));
        dropped.polls().cancel(false);
        dropped.directory().close(CloseReason.DROPPED);
      }
    }
    for (ExternalEntry entry : entries) {
      if (entry instanceof AttachmentEntry attached && !followed.containsKey(attached)) {
        adopt(directory(attached));
      }
    }
  }

  /** How each collection is doing, by its name. No store is asked. */
  public synchronized Map<String, Status> status() {
    Map<String, Status> all = new TreeMap<>();
    followed.forEach((entry, each) -> all.put(entry.name(), each.directory().status()));
    return all;
  }

  /** What the cache has done. */
  public RangeCache.Statistics cacheStatistics() {
    return storage.statistics();
  }

  /** Fails the reads that wait for a store, and deletes the cache. */
  @Override
  public synchronized void close() {
    closed = true;
    timer.shutdownNow();
    followed.values().forEach(each -> each.directory().close(CloseReason.CLOSED));
    followed.clear();
    storage.close();
    pool.shutdownNow();
    searchers.shutdownNow();
  }
}
