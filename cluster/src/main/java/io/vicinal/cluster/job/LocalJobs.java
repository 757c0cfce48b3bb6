package io.vicinal.cluster.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.TraceContext;
import io.vicinal.cluster.node.DatabaseThreads;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.json.Json;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the jobs of this node, and remembers the latest. Thread safe. */
public final class LocalJobs implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(LocalJobs.class);

  static final int MOST_RUNNING = 4;
  static final int MOST_UNFINISHED = 100;
  static final int MOST_REMEMBERED = 200;

  private static final int ID_DIGITS = 12;
  private static final long CLOSE_SECONDS = 10;

  private final String node;
  private final JobsFile file;
  private final InstantSource clock;
  private final ExecutorService workers =
      Executors.newFixedThreadPool(MOST_RUNNING, DatabaseThreads.named("jobs"));
  private final ExecutorService backfillWorkers =
      Executors.newFixedThreadPool(MOST_RUNNING, DatabaseThreads.named("backfills"));

  // Changed under the monitor. Metrics read the maps without it, since it waits for the disk.
  private final Map<String, Job> unfinished = new ConcurrentHashMap<>();
  private final Map<Outcome, Long> outcomes = new ConcurrentHashMap<>();
  private final Deque<JobResponse> ended = new ArrayDeque<>();
  private boolean closed;

  private volatile Optional<List<String>> models = Optional.empty();

  private record Outcome(String kind, String state) {}

  private LocalJobs(String node, JobsFile file, InstantSource clock) {
    this.node = node;
    this.file = file;
    this.clock = clock;
  }

  /**
   * Reads the jobs from before this start. Those that had not ended have failed.
   *
   * @param node its name; empty if it is standalone
   */
  public static LocalJobs open(String node, StorageDirectory directory, InstantSource clock) {
    LocalJobs jobs = new LocalJobs(node, new JobsFile(directory), clock);
    VicinalException crash =
        new VicinalException(
            ErrorCode.UNKNOWN_OUTCOME,
            "the node stopped during the job; repeat it unless it had its effect");
    for (JobResponse job : jobs.file.read()) {
      if (job.hasEnded()) {
        jobs.ended.add(job);
      } else {
        jobs.remember(job.failed(jobs.now(), crash));
      }
    }
    if (!jobs.outcomes.isEmpty()) {
      jobs.file.write(jobs.list());
    }
    return jobs;
  }

  /** The node that an id names. */
  static String nodeOf(String id) {
    return id.substring(0, Math.max(0, id.lastIndexOf('-')));
  }

  /** Names the embedding models that this node can run, for {@link ModelPreflight}. */
  public void offerModels(Collection<String> names) {
    models = Optional.of(List.copyOf(names));
  }

  Optional<List<String>> models() {
    return models;
  }

  /** The name of this node; empty if it is standalone. */
  public String node() {
    return node;
  }

  /**
   * Queues work, whose result is a document.
   *
   * @throws VicinalException {@link ErrorCode#OVERLOADED} if too many jobs wait
   */
  public Job submit(JobKind kind, String subject, String store, Function<Job, Record> work) {
    return submitTo(workers, kind, subject, store, work);
  }

  /**
   * As {@link #submit}, for work with a backfill. That can take days, so it has its own threads.
   */
  public Job submitBackfill(JobKind kind, String collection, Function<Job, Record> work) {
    return submitTo(backfillWorkers, kind, collection, "", work);
  }

  private synchronized Job submitTo(
      ExecutorService pool,
      JobKind kind,
      String subject,
      String store,
      Function<Job, Record> work) {
    if (workers.isShutdown()) {
      throw new VicinalException(ErrorCode.UNAVAILABLE, "the node is stopping, and takes no jobs");
    }
    if (unfinished.size() >= MOST_UNFINISHED) {
      throw new VicinalException(
          ErrorCode.OVERLOADED,
          MOST_UNFINISHED + " jobs have not ended; wait for some, or cancel them");
    }
    String digits =
        HexFormat.of().toHexDigits(UUID.randomUUID().getLeastSignificantBits(), ID_DIGITS);
    String id = node.isEmpty() ? digits : node + "-" + digits;
    Job job =
        new Job(
            new JobResponse(
                id,
                kind.text(),
                subject,
                store,
                JobResponse.QUEUED,
                now().toString(),
                null,
                new JobResponse.Progress("", 0, 0, 0),
                null,
                null));
    unfinished.put(id, job);
    file.write(list());
    logger.info("job {} is submitted: {} of '{}' in store '{}'", id, kind.text(), subject, store);
    TraceContext trace = TraceContext.current();
    pool.execute(() -> trace.run(() -> run(job, work)));
    return job;
  }

  private void run(Job job, Function<Job, Record> work) {
    if (!job.claim()) {
      return;
    }
    try {
      JsonNode result = Json.writeTree(work.apply(job));
      end(job, job.document().succeeded(now(), result));
    } catch (RuntimeException | Error e) {
      end(job, job.document().failed(now(), explain(job, e)));
    }
  }

  private static VicinalException explain(Job job, Throwable failure) {
    if (failure instanceof VicinalException known) {
      // A stopped job gives up on a store that hangs.
      return job.stopReason().filter(reason -> known.code() == ErrorCode.UNAVAILABLE).orElse(known);
    }
    if (failure instanceof CancellationException && job.stopReason().isPresent()) {
      return job.stopReason().get();
    }
    logger.error("job {} met an unexpected error", job.id(), failure);
    return new VicinalException(
        ErrorCode.INTERNAL, "an unexpected error; see job " + job.id() + " in the node's log");
  }

  private synchronized void end(Job job, JobResponse outcome) {
    try {
      if (unfinished.remove(job.id()) != null && !closed) {
        remember(outcome);
        file.write(list());
      }
    } finally {
      job.end(outcome);
    }
  }

  private void remember(JobResponse job) {
    ended.add(job);
    if (ended.size() > MOST_REMEMBERED) {
      ended.remove();
    }
    outcomes.merge(new Outcome(job.kind(), job.state()), 1L, Long::sum);
    JobResponse.Failure failure = job.error();
    if (failure != null && job.state().equals(JobResponse.FAILED)) {
      logger.warn("job {} failed: {}", job.id(), failure.detail());
    } else {
      logger.info("job {} {}", job.id(), job.state());
    }
  }

  synchronized List<JobResponse> list() {
    return Stream.concat(ended.stream(), unfinished.values().stream().map(Job::document)).toList();
  }

  /** Asks a job to stop; does nothing if it is unknown or has ended. */
  void cancel(String id) {
    Job job = unfinished.get(id);
    if (job != null) {
      stop(job, new VicinalException(ErrorCode.JOB_CANCELLED, "job " + id + " was cancelled"));
    }
  }

  private void stop(Job job, VicinalException reason) {
    job.stop(reason);
    if (job.claim()) {
      end(job, job.document().failed(now(), reason));
    }
  }

  /** How many jobs have ended in a state since this start. */
  public long endedCount(JobKind kind, String state) {
    return outcomes.getOrDefault(new Outcome(kind.text(), state), 0L);
  }

  /** How many jobs are queued or running. */
  public long unfinishedCount(JobKind kind) {
    return unfinished.values().stream()
        .filter(job -> job.document().kind().equals(kind.text()))
        .count();
  }

  private Instant now() {
    return clock.instant().truncatedTo(ChronoUnit.MILLIS);
  }

  /** Stops all jobs, and gives them a moment to clean up; idempotent. */
  @Override
  public void close() {
    synchronized (this) {
      if (workers.isShutdown()) {
        return;
      }
      workers.shutdown();
      backfillWorkers.shutdown();
    }
    VicinalException reason =
        new VicinalException(ErrorCode.UNAVAILABLE, "the node stopped during the job; repeat it");
    unfinished.values().forEach(job -> stop(job, reason));
    try {
      long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(CLOSE_SECONDS);
      if (!workers.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)
          || !backfillWorkers.awaitTermination(
              deadline - System.nanoTime(), TimeUnit.NANOSECONDS)) {
        logger.warn("the jobs {} have not stopped, and are abandoned", unfinished.keySet());
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    synchronized (this) {
      // The directory is about to be unlocked.
      closed = true;
    }
  }
}
