package io.vicinal.flink.trial;

import static io.vicinal.flink.trial.Waiting.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import io.vicinal.flink.TestNode;
import io.vicinal.flink.trial.JvmProbe.Usage;
import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.flink.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs jobs that each ship the connector on a cluster with Flink's own scripts and default memory.
 * Only the embedder is in {@code lib/}, as it is for Flink CDC. The logs stay in {@code
 * target/session-cluster}.
 */
@Tag("slow") // Fifty jobs; FlinkProcessesIT sees the class loader of one collected.
@Timeout(value = 60, unit = TimeUnit.MINUTES)
final class SessionClusterIT {
  private static final Path CHECKOUT = Path.of("..").toAbsolutePath().normalize();

  @Test
  void fiftyJobsLeaveNoMoreThanFive() throws Exception {
    if (!Pipeline.installFlink(CHECKOUT)) {
      Prerequisite.missing("the wheels of Flink from PyPI");
    }
    Path directory = Jars.target().resolve("session-cluster");
    FileUtils.deleteDirectory(directory.toFile());
    FlinkProcesses flink =
        FlinkProcesses.withDefaults(
            Pipeline.flinkHome(CHECKOUT), Files.createDirectories(directory), Jars.embedder());
    List<ServerProcess> processes = List.of(flink.jobManager(), flink.taskManager());
    try (TestNode node = TestNode.start(directory.resolve("node"))) {
      ServerProcess.startAll(processes);
      node.create(GuestJobs.POINTS);
      GuestJobs jobs =
          new GuestJobs(
              flink.rest(), Jars.withConnector(SqlStatements.class, directory), node.uri());

      compareFifthAndFiftieth(jobs, flink.taskManager());
      assertThat(node.records("points")).hasSize(50);

      Path model = BuiltInFolder.create(directory.resolve("model")).path();
      for (int job = 0; job < 10; job++) {
        jobs.writeDocuments("manuals" + job, model);
        assertThat(node.records("manuals" + job)).hasSize(50);
      }
      assertThat(processes.stream().flatMap(ServerProcess::lines))
          .filteredOn(line -> line.contains("OutOfMemoryError:"))
          .isEmpty();
      // The JobManager may close a job's class loader under its enumerator's last request.
      assertThat(flink.taskManager().lines())
          .filteredOn(line -> line.contains("NoClassDefFoundError: io/vicinal"))
          .isEmpty();
    } finally {
      processes.forEach(ServerProcess::kill);
    }
  }

  private static void compareFifthAndFiftieth(GuestJobs jobs, ServerProcess taskManager)
      throws Exception {
    try (JvmProbe probe = JvmProbe.attach(taskManager)) {
      Usage fifth = after(jobs, 1, 5, probe);
      Usage last = after(jobs, 6, 50, probe);
      System.out.println("after 5 jobs: " + fifth + "; after 50: " + last);

      assertThat(last.metaspaceBytes()).isCloseTo(fifth.metaspaceBytes(), withinPercentage(10));
      assertThat(last.directBytes()).isCloseTo(fifth.directBytes(), withinPercentage(10));
    }
  }

  private static Usage after(GuestJobs jobs, int first, int last, JvmProbe probe) throws Exception {
    for (int job = first; job <= last; job++) {
      jobs.insert(job);
    }
    // Flink holds a job's generated code softly, which Java allows a second for each free MB.
    await("the class loaders of all jobs to be collected")
        .atMost(Duration.ofMinutes(15))
        .pollInterval(Duration.ofSeconds(10))
        .until(probe::usage, usage -> usage.keepsOnly(0));
    return probe.usage();
  }
}
