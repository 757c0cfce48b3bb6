package io.vicinal.cluster.raft.ratis;

import io.vicinal.api.internal.Daemons;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks once a second that the disk, the submitted entries and the streams of appends make
 * progress. Ratis judges only by heartbeats, which continue when any of these hangs.
 *
 * <p>The checks run on a thread of their own. That thread does no I/O and takes no lock of Ratis,
 * because a stalled disk can block both. Thread safe.
 */
final class ProgressWatch implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ProgressWatch.class);

  /** With an election and a load balancer's checks, writes resume within 15 seconds. */
  private static final int DISK_STALL_SECONDS = 5;

  private final Path directory;
  private final AppendStreams streams = new AppendStreams();
  private final Map<RatisReplicatedLog, Writer> logs = new ConcurrentHashMap<>();
  private final Standstill probes = new Standstill();
  private final ScheduledExecutorService timer =
      Executors.newSingleThreadScheduledExecutor(Daemons.named("vicinal-log-progress"));
  private volatile @Nullable DiskProbe probe;
  private volatile boolean isDiskStalled;

  private record Writer(LongSupplier polls, Standstill standstill) {}

  ProgressWatch(Path directory) {
    this.directory = directory;
  }

  void start() {
    Future<?> unused = timer.scheduleWithFixedDelay(this::check, 1, 1, TimeUnit.SECONDS);
  }

  /** Also probes the disk from now on. A standalone node does not, so its idle disk may sleep. */
  void probeDisk() {
    probe = new DiskProbe(directory);
  }

  /** The interceptor that the server needs, so that its streams are watched. */
  AppendStreams streams() {
    return streams;
  }

  /**
   * Watches a log until it stops.
   *
   * @param polls counts how often the log's writer has asked for its next task
   */
  void watch(RatisReplicatedLog log, LongSupplier polls) {
    logs.put(log, new Writer(polls, new Standstill()));
  }

  /** Stops watching the logs that have stopped, so that their memory is freed. */
  void forgetStopped() {
    logs.keySet().removeIf(log -> !log.isRunning());
  }

  boolean isDiskStalled() {
    return isDiskStalled;
  }

  private void check() {
    try {
      forgetStopped();
      checkDisk();
      logs.keySet().forEach(log -> log.checkDeadline(isDiskStalled));
      // On a stalled disk, each new stream would only block one more thread.
      if (!isDiskStalled) {
        streams.endSilent();
      }
    } catch (RuntimeException | Error e) {
      logger.error("the check of the Raft logs' progress failed and will be repeated", e);
    }
  }

  private void checkDisk() {
    DiskProbe present = probe;
    int seconds = present == null ? 0 : probes.check(present.advance(), true);
    for (Writer writer : logs.values()) {
      seconds = Math.max(seconds, writer.standstill().check(writer.polls().getAsLong(), true));
    }
    boolean wasStalled = isDiskStalled;
    isDiskStalled = seconds >= DISK_STALL_SECONDS;
    if (isDiskStalled && !wasStalled) {
      logger.warn("the disk has stalled: a write to {} has taken over {} s", directory, seconds);
    } else if (wasStalled && !isDiskStalled) {
      logger.info("the disk of {} completes writes again", directory);
    }
  }

  @Override
  public void close() {
    timer.shutdown();
  }
}
