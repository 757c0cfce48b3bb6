package io.vicinal.server.access;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.Daemons;
import io.vicinal.cluster.raft.LogStatus;
import io.vicinal.core.access.ApiKey;
import io.vicinal.server.audit.AuditLog;
import io.vicinal.server.config.NodeConfiguration;
import io.vicinal.server.metrics.AccessMetrics;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A node's gate and audit log, with their periodic work. Thread safe. */
public final class AccessControl implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(AccessControl.class);

  private final KeyGate gate;
  private final AuditLog audit;
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Daemons.named("vicinal-access"));

  /** For the timer's thread. */
  private boolean unreadable;

  private AccessControl(KeyGate gate, AuditLog audit) {
    this.gate = gate;
    this.audit = audit;
  }

  /**
   * Reads the admin key file, and again every second.
   *
   * @param keys those of the catalog; throws until they are known
   * @param catalog the status of its log, if other nodes can change it
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} when that file has no key, or
   *     the audit log cannot be written
   */
  public static AccessControl open(
      NodeConfiguration.Access options,
      Supplier<List<ApiKey>> keys,
      Supplier<Optional<LogStatus>> catalog,
      AccessMetrics metrics,
      Clock clock) {
    List<ApiKey> admins = options.adminKeyFile().map(AdminKeyFile::read).orElse(List.of());
    AuditLog audit =
        options
            .auditDirectory()
            .map(path -> AuditLog.open(path, options.auditBytes(), clock, metrics::auditFailed))
            .orElseGet(AuditLog::none);
    KeyFreshness freshness =
        new KeyFreshness(catalog, options.leaderlessTimeout(), System::nanoTime);
    AccessControl control =
        new AccessControl(
            new KeyGate(keys, freshness::check, admins, clock, audit, metrics), audit);
    control.every(TimeUnit.SECONDS, freshness::check);
    options
        .adminKeyFile()
        .ifPresent(file -> control.every(TimeUnit.SECONDS, () -> control.reload(file)));
    if (options.auditDirectory().isPresent()) {
      control.every(TimeUnit.MINUTES, audit::summarize);
    }
    return control;
  }

  /** The gate of the node's clients. */
  public Gate gate() {
    return gate;
  }

  private void every(TimeUnit period, Runnable task) {
    Future<?> unused = timer.scheduleWithFixedDelay(task, 1, 1, period);
  }

  /** By content: Kubernetes swaps a link to the directory, which no watch of the file sees. */
  private void reload(Path file) {
    try {
      if (gate.configure(AdminKeyFile.read(file))) {
        LOG.info("the admin keys are now those of the changed file {}", file);
        audit.adminKeysChanged();
      }
      unreadable = false;
    } catch (VicinalException e) {
      if (!unreadable) {
        LOG.warn("the former admin keys stay valid: {}", e.getMessage());
      }
      unreadable = true;
    }
  }

  /** Logs the refusals that were only counted so far. */
  @Override
  public void close() {
    timer.shutdown();
    audit.summarize();
  }
}
