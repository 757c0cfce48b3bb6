package io.vicinal.cluster.raft;

import io.vicinal.api.internal.Daemons;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The logs of a standalone node, which are closed while they are idle and then cost no thread, like
 * the hibernating regions of TiKV. This decides when; {@link HibernatingLog} does it. Thread safe.
 */
public final class HibernatingLogs extends ForwardingLogs {
  private static final Logger logger = LoggerFactory.getLogger(HibernatingLogs.class);

  /** Longer than it takes an idle shard to free the last file of its log. */
  static final Duration IDLE = Duration.ofSeconds(30);

  /** With more open logs than this, as when many are created or restarted, some close early. */
  static final int CROWD = 32;

  static final Duration IDLE_IN_CROWD = Duration.ofSeconds(1);

  /** One of them closes logs, and the others open them. */
  private static final int THREADS = 5;

  private final ReplicatedLogs logs;
  private final UUID metadata;
  private final Executor wakers;
  private final LongSupplier clock;
  private final Runnable stopThreads;
  private final Map<UUID, HibernatingLog> known = new ConcurrentHashMap<>();

  private record Open(HibernatingLog log, long idleSince) {}

  /** Logs that hibernate when {@link #hibernateIdle} is called; the clock is in nanoseconds. */
  HibernatingLogs(
      ReplicatedLogs logs,
      UUID metadata,
      Executor wakers,
      LongSupplier clock,
      Runnable stopThreads) {
    super(logs);
    this.logs = logs;
    this.metadata = metadata;
    this.wakers = wakers;
    this.clock = clock;
    this.stopThreads = stopThreads;
  }

  /**
   * Has logs hibernate by themselves.
   *
   * @param metadata the group that stays open, so that collections can be dropped on a full disk
   */
  public static HibernatingLogs start(ReplicatedLogs logs, UUID metadata) {
    ScheduledThreadPoolExecutor threads =
        new ScheduledThreadPoolExecutor(THREADS, Daemons.named("vicinal-log-hibernation"));
    HibernatingLogs started =
        new HibernatingLogs(logs, metadata, threads, System::nanoTime, threads::shutdown);
    // It ends with the executor; nobody waits for it.
    Future<?> unused =
        threads.scheduleWithFixedDelay(started::hibernateIdle, 1, 1, TimeUnit.SECONDS);
    return started;
  }

  @Override
  public ReplicatedLog open(LogGroup group, ReplicatedStateMachine machine) {
    if (!group.members().isEmpty() || group.id().equals(metadata)) {
      return logs.open(group, machine);
    }
    if (known.containsKey(group.id())) {
      throw new IllegalStateException("the log of " + group.name() + " is open already");
    }
    HibernatingLog log =
        new HibernatingLog(
            logs, group, machine, wakers, clock, closed -> known.remove(group.id(), closed));
    known.put(group.id(), log);
    return log;
  }

  /** Closes the logs that are due. Does not throw, because that would end its repetition. */
  void hibernateIdle() {
    try {
      List<Open> open =
          known.values().stream()
              .filter(log -> !log.isHibernating())
              .map(log -> new Open(log, log.idleSince()))
              .sorted(Comparator.comparingLong(Open::idleSince))
              .toList();
      int count = open.size();
      for (Open each : open) {
        // Early only once: logs that are written in turn would otherwise reopen for every write.
        Duration due = count > CROWD && each.log().mayCloseEarly() ? IDLE_IN_CROWD : IDLE;
        if (clock.getAsLong() - each.idleSince() >= due.toNanos() && hibernate(each)) {
          count--;
        }
      }
    } catch (RuntimeException | Error e) {
      logger.error("closing idle logs failed and will be retried", e);
    }
  }

  private static boolean hibernate(Open open) {
    try {
      return open.log().hibernateIfIdleSince(open.idleSince());
    } catch (RuntimeException e) {
      logger.warn("the files of an idle log could not be listed", e);
      return false;
    }
  }

  @Override
  public int hibernating() {
    return (int) known.values().stream().filter(HibernatingLog::isHibernating).count();
  }

  @Override
  public void delete(UUID group) {
    HibernatingLog log = known.get(group);
    if (log != null) {
      log.close();
    }
    super.delete(group);
  }

  @Override
  public void close() {
    known.values().forEach(HibernatingLog::end);
    stopThreads.run();
    super.close();
  }
}
