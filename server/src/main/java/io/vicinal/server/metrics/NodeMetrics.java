package io.vicinal.server.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.core.metrics.Info;
import io.prometheus.metrics.expositionformats.ExpositionFormatWriter;
import io.prometheus.metrics.expositionformats.ExpositionFormats;
import io.prometheus.metrics.instrumentation.jvm.JvmMetrics;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SearchStatistics;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.cluster.DatabaseStatus;
import io.vicinal.cluster.job.LocalJobs;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.cluster.raft.LogStorage;
import io.vicinal.cluster.search.CacheUse;
import io.vicinal.cluster.shared.SharedSegments;
import io.vicinal.cluster.transaction.StagedUse;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.engine.StorageOptions;
import io.vicinal.core.engine.memory.MemoryUse;
import io.vicinal.core.engine.recall.CheckedRecall;
import io.vicinal.core.remote.RangeCache;
import io.vicinal.server.backup.ConfiguredStore;
import io.vicinal.server.health.Readiness;
import io.vicinal.server.lake.Attachments;
import io.vicinal.server.logging.SlowSearchLog;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The counters of one node. Thread safe. */
public final class NodeMetrics {
  /** 100 µs to 100 s: a hot search and a large flush both fall inside. */
  private static final double[] SECONDS = {
    0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10,
    30, 100
  };

  /** Errors of which a single one is worth an alert. */
  private static final List<ErrorCode> FAULTS =
      List.of(ErrorCode.DAMAGED_FILE, ErrorCode.STORAGE_FAILURE, ErrorCode.INTERNAL);

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final ExpositionFormats formats = ExpositionFormats.init();
  private final Histogram operations;
  private final Histogram searchCalls;
  private final Gauge operationsInFlight;
  private final Counter operationErrors;
  private final Histogram restRequests;
  private final Gauge restInFlight;
  private final Histogram flightCalls;
  private final Gauge flightInFlight;
  private final Counter upserted;
  private final Counter deleted;
  private final Counter scanned;
  private final Counter distances;
  private final Counter partial;
  private volatile long lastSearchNanos = System.nanoTime();
  private volatile long lastWriteNanos = lastSearchNanos;
  private volatile Supplier<Map<String, Attachments.Status>> attached = Map::of;
  private volatile Supplier<Map<String, Map<String, CheckedRecall>>> recallOfShards = Map::of;
  private volatile SlowSearchLog slowSearches = new SlowSearchLog(Optional.empty());

  private NodeMetrics() {
    operations =
        seconds("vicinal_operation_duration_seconds", "Time of operations, whatever the protocol.")
            .labelNames("operation")
            .register(registry);
    searchCalls =
        seconds("vicinal_search_call_duration_seconds", "Time of searches; a batch counts once.")
            .register(registry);
    operationsInFlight =
        gauge("vicinal_operations_in_flight", "Operations that are running.")
            .labelNames("operation")
            .register(registry);
    operationErrors =
        counter("vicinal_operation_errors_total", "Operations that failed, by error code.")
            .labelNames("operation", "code")
            .register(registry);
    restRequests =
        seconds("vicinal_rest_request_duration_seconds", "Time of REST requests.")
            .labelNames("method", "route", "status")
            .register(registry);
    restInFlight =
        gauge("vicinal_rest_requests_in_flight", "REST requests that are running.")
            .register(registry);
    flightCalls =
        seconds("vicinal_flight_call_duration_seconds", "Time of Flight calls, streams included.")
            .labelNames("method", "status")
            .register(registry);
    flightInFlight =
        gauge("vicinal_flight_calls_in_flight", "Flight calls that are running, streams included.")
            .register(registry);
    upserted =
        counter("vicinal_records_upserted_total", "Records inserted or replaced.")
            .register(registry);
    deleted = counter("vicinal_records_deleted_total", "Records removed.").register(registry);
    scanned =
        counter("vicinal_records_scanned_total", "Records that scans returned.").register(registry);
    distances =
        counter("vicinal_distance_computations_total", "Distances that searches computed.")
            .register(registry);
    partial =
        counter("vicinal_partial_searches_total", "Queries answered without some of their shards.")
            .register(registry);
  }

  /**
   * The counters of a node that starts.
   *
   * @param version its release
   * @param database the database, as soon as it is open
   * @param logs how its replicated logs are doing
   */
  public static NodeMetrics create(
      String version, Supplier<Optional<VectorDatabase>> database, Supplier<List<LogStatus>> logs) {
    NodeMetrics metrics = new NodeMetrics();
    Info.builder()
        .name("vicinal_build_info")
        .help("The release that runs, and the Java that runs it.")
        .labelNames("version", "java_version")
        .register(metrics.registry)
        .addLabelValues(version, System.getProperty("java.version"));
    metrics.registry.register(new CollectionMetrics(database, () -> metrics.attached.get()));
    metrics.registry.register(new LogMetrics(logs));
    JvmMetrics.builder().register(metrics.registry);
    // A rate needs a series from the start, not from the first event.
    for (Operation operation : Operation.values()) {
      metrics.operations.initLabelValues(operation.label());
      metrics.operationsInFlight.initLabelValues(operation.label());
      FAULTS.forEach(
          code -> metrics.operationErrors.initLabelValues(operation.label(), code.name()));
    }
    return metrics;
  }

  /**
   * Adds how old snapshots and backups are.
   *
   * @param newestBackups of when the newest backup of each collection is
   */
  public void observeCopies(
      Supplier<Optional<VectorDatabase>> database, Supplier<Map<String, Instant>> newestBackups) {
    registry.register(new CopyMetrics(database, newestBackups));
  }

  /** Adds the attached collections, by their names, and their cache. */
  public void observeLake(
      Supplier<Map<String, Attachments.Status>> status, Supplier<RangeCache.Statistics> cache) {
    attached = status;
    registry.register(new LakeMetrics(status, cache));
  }

  /** Adds the recall of real queries in this node's replicas, by collection and field. */
  public void observeRecall(Supplier<Map<String, Map<String, CheckedRecall>>> ofShards) {
    recallOfShards = ofShards;
    registry.register(new RecallMetrics(this::observedRecall));
  }

  /** The recall of real queries by collection and field, with that of attached collections. */
  public Map<String, Map<String, CheckedRecall>> observedRecall() {
    Map<String, Map<String, CheckedRecall>> all = new HashMap<>(recallOfShards.get());
    attached.get().forEach((name, status) -> all.put(name, status.observedRecall()));
    return all;
  }

  /** Adds the metrics of access, with the expiry of these keys. */
  public AccessMetrics observeAccess(Supplier<List<ApiKey>> keys) {
    return new AccessMetrics(registry, keys);
  }

  /** Adds the outcomes of jobs, and the age of the backups in each store. */
  public void observeJobs(
      Supplier<Optional<LocalJobs>> jobs, Supplier<List<ConfiguredStore>> stores) {
    registry.register(new JobMetrics(jobs, stores));
  }

  /** Adds what replicated logs need of the disk. */
  public void observeLogStorage(Supplier<List<LogStorage>> storage) {
    registry.register(new LogStorageMetrics(storage));
  }

  /**
   * Adds what records take of the memory.
   *
   * @param limits those of snapshots and filters, and the budget
   */
  public void observeMemory(Supplier<MemoryUse> memory, StorageOptions limits) {
    registry.register(new MemoryMetrics(memory, limits.snapshotBytes(), limits.filterBytes()));
    registry.register(new BudgetMetrics(limits.budget()));
  }

  /** Adds how many vectors wait for their graph. */
  public void observeUnindexedRows(LongSupplier rows) {
    GaugeWithCallback.builder()
        .name("vicinal_unindexed_rows")
        .help("Vectors on this node that searches scan, since they are in no graph yet.")
        .callback(gauge -> gauge.call((double) rows.getAsLong()))
        .register(registry);
  }

  /** Adds the uploads and downloads of shared segments. */
  public void observeSharing(Supplier<SharedSegments.Statistics> shared) {
    CounterWithCallback.builder()
        .name("vicinal_shared_bytes_total")
        .help(
            "Bytes of shared segments that this node has uploaded, downloaded as whole files, or"
                + " fetched in ranges.")
        .labelNames("direction")
        .callback(counter -> {
          SharedSegments.Statistics now = shared.get();
          counter.call((double) now.uploadedBytes(), "upload");
          counter.call((double) now.downloadedBytes(), "download");
          counter.call((double) now.fetchedBytes(), "fetch");
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("vicinal_shared_file_bytes")
        .help("Bytes of this node's evictable shared files, by whether they are on its disk.")
        .labelNames("state")
        .callback(gauge -> {
          SharedSegments.Statistics now = shared.get();
          gauge.call((double) now.localBytes(), "local");
          gauge.call((double) now.evictedBytes(), "evicted");
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("vicinal_shared_failing_replicas")
        .help("Replicas on this node whose last upload, download or delete of objects has failed.")
        .callback(gauge -> gauge.call((double) shared.get().failingShards()))
        .register(registry);
    CounterWithCallback.builder()
        .name("vicinal_shared_write_pause_seconds_total")
        .help("Time for which this node has delayed writes because its uploads lagged.")
        .callback(counter -> counter.call(shared.get().writePauses().toMillis() / 1000.0))
        .register(registry);
    GaugeWithCallback.builder()
        .name("vicinal_shared_version_lag_seconds")
        .help(
            "The longest time for which writes may have missed the versions that this node"
                + " publishes.")
        .callback(gauge -> gauge.call(shared.get().versionLag().toMillis() / 1000.0))
        .register(registry);
  }

  /** Adds the free bytes that new records need. */
  public void observeRequiredDisk(LongSupplier bytes) {
    GaugeWithCallback.builder()
        .name("vicinal_disk_required_bytes")
        .help("The available bytes below which the node has no room for new records.")
        .callback(gauge -> gauge.call((double) bytes.getAsLong()))
        .register(registry);
  }

  /** Adds how many texts were embedded for writes. */
  public void observeEmbeddedTexts(LongSupplier texts) {
    CounterWithCallback.builder()
        .name("vicinal_embedded_texts_total")
        .help("Chunks and other texts that this node has embedded for writes.")
        .callback(counter -> counter.call((double) texts.getAsLong()))
        .register(registry);
  }

  /** Adds the staged parts of transactions, by the names of their collections. */
  public void observeStaging(Supplier<Map<String, StagedUse>> staged) {
    registry.register(new StagingMetrics(staged));
  }

  /** Runs searches through a log of slow ones, and adds their count. */
  public void observeSlowSearches(SlowSearchLog log) {
    slowSearches = log;
    CounterWithCallback.builder()
        .name("vicinal_slow_searches_total")
        .help("Searches and batches of searches that took log.slow-search or longer.")
        .callback(counter -> counter.call((double) log.count()))
        .register(registry);
  }

  /** Adds readiness, the disk of the data directory, and the expiry of the certificate. */
  public void observeHealth(Readiness readiness, Path data, Supplier<Optional<Instant>> expiry) {
    registry.register(new HealthMetrics(readiness, data, expiry));
  }

  /** Adds the cluster as the node of a name sees it, as soon as the database is open. */
  public void observeCluster(String self, Supplier<Optional<DatabaseStatus>> status) {
    registry.register(new ClusterMetrics(self, status));
    new ScrubMetrics(registry, status).register();
  }

  /** Reports how the cache of repeated searches is doing. */
  public void observeCache(Supplier<CacheUse> cache) {
    registry.register(new CacheMetrics(cache));
  }

  /**
   * What Prometheus reads.
   *
   * @param contentType of the body
   * @param body in that format
   */
  public record Exposition(String contentType, String body) {}

  /** All metrics, in the format that the Accept header asks for. */
  public Exposition expose(@Nullable String accept) {
    ExpositionFormatWriter writer = formats.findWriter(accept);
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      writer.write(out, registry.scrape());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write metrics to memory", e);
    }
    return new Exposition(writer.getContentType(), out.toString(StandardCharsets.UTF_8));
  }

  /** Whether a search runs, or has ended within some time. */
  public boolean isSearched(Duration within) {
    return isActive(Operation.SEARCH, lastSearchNanos, within);
  }

  /** Whether a write runs, or has ended within some time. */
  public boolean isWritten(Duration within) {
    return isActive(Operation.WRITE, lastWriteNanos, within);
  }

  private boolean isActive(Operation operation, long lastNanos, Duration within) {
    return System.nanoTime() - lastNanos < within.toNanos()
        || operationsInFlight.labelValues(operation.label()).get() > 0;
  }

  /** Counts a REST request that begins. */
  public void restRequestStarted() {
    restInFlight.inc();
  }

  /**
   * Counts a REST request that ended.
   *
   * @param route the pattern of its path, not the path
   */
  public void restRequestEnded(String method, String route, int status, Duration duration) {
    restInFlight.dec();
    restRequests
        .labelValues(method, route, Integer.toString(status))
        .observe(Unit.nanosToSeconds(duration.toNanos()));
  }

  /** Counts a Flight call that begins. */
  public void flightCallStarted() {
    flightInFlight.inc();
  }

  /** Counts a Flight call that ended. */
  public void flightCallEnded(String method, String status, Duration duration) {
    flightInFlight.dec();
    flightCalls.labelValues(method, status).observe(Unit.nanosToSeconds(duration.toNanos()));
  }

  /** Runs an operation and counts it. */
  public <T> T measure(Operation operation, Supplier<T> call) {
    return measure(operation, 1, call);
  }

  /** A call that does so many operations at once: each counts with its share of the time. */
  <T> T measure(Operation operation, int count, Supplier<T> call) {
    OngoingOperation ongoing = begin(operation);
    try {
      return call.get();
    } catch (RuntimeException | Error e) {
      ongoing.failed(e);
      throw e;
    } finally {
      ongoing.end(count);
    }
  }

  /** Begins to measure an operation that ends elsewhere. */
  OngoingOperation begin(Operation operation) {
    operationsInFlight.labelValues(operation.label()).inc();
    return new OngoingOperation(this, operation, System.nanoTime());
  }

  void ended(Operation operation, int count, long nanos) {
    operationsInFlight.labelValues(operation.label()).dec();
    if (operation == Operation.SEARCH) {
      searchCalls.observe(Unit.nanosToSeconds(nanos));
      lastSearchNanos = System.nanoTime();
    } else if (operation == Operation.WRITE) {
      lastWriteNanos = System.nanoTime();
    }
    for (int i = 0; i < count; i++) {
      operations.labelValues(operation.label()).observe(Unit.nanosToSeconds(nanos / count));
    }
  }

  void failed(Operation operation, Throwable failure) {
    ErrorCode code = failure instanceof VicinalException known ? known.code() : ErrorCode.INTERNAL;
    operationErrors.labelValues(operation.label(), code.name()).inc();
  }

  void written(WriteResult result) {
    upserted.inc(result.upserted());
    deleted.inc(result.deleted());
  }

  void scanned(long records) {
    scanned.inc(records);
  }

  void searched(SearchStatistics statistics) {
    distances.inc(statistics.distanceComputations());
    if (statistics.read().filter(read -> !read.missing().isEmpty()).isPresent()) {
      partial.inc();
    }
  }

  SlowSearchLog slowSearches() {
    return slowSearches;
  }

  private static Histogram.Builder seconds(String name, String help) {
    return Histogram.builder()
        .name(name)
        .help(help)
        .unit(Unit.SECONDS)
        .classicOnly()
        .classicUpperBounds(SECONDS);
  }

  private static Gauge.Builder gauge(String name, String help) {
    return Gauge.builder().name(name).help(help);
  }

  private static Counter.Builder counter(String name, String help) {
    return Counter.builder().name(name).help(help);
  }
}
