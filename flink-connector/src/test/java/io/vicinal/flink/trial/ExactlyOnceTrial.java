package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static java.util.stream.Collectors.joining;

import io.vicinal.testkit.Seed;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;
import org.apache.flink.connector.base.DeliveryGuarantee;

/**
 * Kills the processes of a pipeline while {@link TopicJob} runs, and judges what a reader saw
 * meanwhile and what was applied in the end. The seed decides the changes, the victims and the
 * pauses, but not what a process is doing when it dies.
 *
 * <p>About 200 changes a second, of 200 keys, flow through four partitions into two shards. After
 * losing its JobManager, the job is resubmitted from its last checkpoint with another parallelism,
 * while the old tasks still run. Once in six kills, it is rescaled through a savepoint. The trial
 * fails on any {@link Finding}, and on leftover staged batches. An at-least-once sink ends in the
 * right state, but the reader sees anomalies. {@code bin/test} runs four kills.
 */
final class ExactlyOnceTrial {
  private static final String NAME = "changes";
  private static final int MOST_PARALLEL = 3;
  private static final int KILLS_A_SAVEPOINT = 6;
  private static final int LONGEST_PAUSE_MILLIS = 2500;

  /**
   * Each savepoint changes from one to the other: with the first a kill takes much back, with the
   * second it may well meet a commit.
   */
  private static final List<Integer> CHECKPOINT_MILLIS = List.of(LONGEST_PAUSE_MILLIS, 300);

  /** What was done, in a line, and what was wrong. */
  record Outcome(String summary, List<Finding> findings) {}

  private final Pipeline pipeline;
  private final FlinkProcesses flink;
  private final DeliveryGuarantee guarantee;
  private final Seed seed;
  private final Random random;
  private final Consumer<String> progress;
  private Optional<Path> startedFrom = Optional.empty();
  private String job = "";
  private int parallelism = 2;
  private int savepoints;

  ExactlyOnceTrial(
      Pipeline pipeline, DeliveryGuarantee guarantee, Seed seed, Consumer<String> progress) {
    this.pipeline = pipeline;
    this.flink = pipeline.flink();
    this.guarantee = guarantee;
    this.seed = seed;
    this.random = new Random(seed.random().nextLong());
    this.progress = progress;
  }

  /** Runs the trial, once. */
  Outcome run(int kills) throws IOException, ExecutionException, InterruptedException {
    List<ServerProcess> victims = victims(kills);
    try (Traffic traffic = Traffic.start(pipeline, NAME, seed.random())) {
      submit();
      awaitCheckpoint();
      for (int done = 0; done < kills; done++) {
        if (done % KILLS_A_SAVEPOINT == KILLS_A_SAVEPOINT / 2) {
          traffic.awaitFlow();
          rescale();
        }
        // The other kills meet a job that is still recovering.
        if (random.nextInt(4) > 0) {
          traffic.awaitFlow();
        }
        ServerProcess victim = victims.get(done);
        victim.letRun(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MILLIS)));
        progress.accept("kill %d of %d: %s".formatted(done + 1, kills, victim));
        kill(victim);
      }
      History history = traffic.drain();
      stop();
      return judge(traffic, history, victims);
    }
  }

  /** Each four kills hit all four processes. Fewer spare the broker, which runs no code of ours. */
  private List<ServerProcess> victims(int kills) {
    List<ServerProcess> victims = new ArrayList<>();
    while (victims.size() < kills) {
      List<ServerProcess> round = new ArrayList<>(pipeline.processes());
      if (kills < round.size()) {
        round.remove(pipeline.broker());
      }
      Collections.shuffle(round, random);
      victims.addAll(round);
    }
    return victims.subList(0, kills);
  }

  private void kill(ServerProcess victim) throws IOException, InterruptedException {
    victim.killAndRestart();
    if (victim.equals(flink.jobManager())) {
      // Without high availability the new one knows no job, and an operator starts it again.
      resume(flink.latestCheckpoint(job).or(() -> startedFrom).orElseThrow());
    }
  }

  private void rescale() throws IOException, InterruptedException {
    savepoints++;
    resume(stop());
  }

  private Path stop() throws IOException, InterruptedException {
    // Changes that arrive do not prove that this job runs: the former one may still write.
    awaitCheckpoint();
    return flink.rest().stop(job);
  }

  private void awaitCheckpoint() {
    await("a checkpoint of job " + job).until(() -> flink.latestCheckpoint(job).isPresent());
  }

  private void resume(Path state) throws IOException, InterruptedException {
    startedFrom = Optional.of(state);
    parallelism = (parallelism + random.nextInt(MOST_PARALLEL - 1)) % MOST_PARALLEL + 1;
    progress.accept("from %s with parallelism %d".formatted(state.getFileName(), parallelism));
    submit();
  }

  private void submit() throws IOException, InterruptedException {
    List<String> arguments =
        List.of(
            pipeline.bootstrapServers(),
            pipeline.nodeUri(),
            NAME,
            guarantee.name(),
            Integer.toString(parallelism),
            CHECKPOINT_MILLIS.get(savepoints % CHECKPOINT_MILLIS.size()).toString());
    Path jar = pipeline.jarWithConnector(TopicJob.class);
    job = flink.rest().run(jar, TopicJob.class, arguments, startedFrom);
  }

  private Outcome judge(Traffic traffic, History history, List<ServerProcess> victims) {
    List<Map<Long, Long>> scans = traffic.scans();
    List<Finding> findings = new ArrayList<>(history.judge(scans));
    TransactionChain chain =
        TransactionChain.endingAt(traffic.lastCommit("flink/" + NAME), flink.taskManager().lines());
    // A sink without transactions is to be caught by what a reader saw, not by their absence.
    if (guarantee == DeliveryGuarantee.EXACTLY_ONCE) {
      findings.addAll(chain.judge(history.length()));
    }
    String each =
        pipeline.processes().stream()
            .map(process -> process + " " + Collections.frequency(victims, process))
            .collect(joining(", "));
    return new Outcome(
        ("%d kills (%s), %d savepoints, %d changes in %d transactions, %d different scans,"
                + " %d parts left staged, seed %d")
            .formatted(
                victims.size(),
                each,
                savepoints,
                history.length(),
                chain.links(),
                scans.size(),
                pipeline.stagedParts(),
                seed.value()),
        findings);
  }
}
