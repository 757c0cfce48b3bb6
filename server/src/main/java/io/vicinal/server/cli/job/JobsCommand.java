package io.vicinal.server.cli.job;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.server.cli.connection.NodeClient;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import io.vicinal.server.cli.convention.SizeFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;

/** Watches and cancels long work, at any node of its cluster. */
@Command(
    name = "jobs",
    description = "Watches and cancels backups, restores and other long-running jobs.",
    footer = {"  vicinal jobs list", "  vicinal jobs cancel a-5f0c9e21d7b4"},
    subcommands = {
      JobsCommand.ListAll.class,
      JobsCommand.Show.class,
      JobsCommand.Watch.class,
      JobsCommand.Cancel.class
    })
public final class JobsCommand extends CommandGroup {
  private static final String JOBS = "/v1/jobs";

  static String path(String id) {
    return JOBS + "/" + NodeTarget.encode(id);
  }

  static String line(JobResponse job) {
    JobResponse.Progress progress = job.progress();
    List<String> words =
        new ArrayList<>(
            List.of(
                job.id(),
                job.createdAt(),
                job.kind() + " " + job.subject(),
                job.store(),
                job.state()));
    if (progress.totalBytes() > 0) {
      words.add(
          SizeFormat.of(progress.doneBytes()) + " of " + SizeFormat.of(progress.totalBytes()));
    }
    if (progress.sentBytes() > 0) {
      words.add(SizeFormat.of(progress.sentBytes()) + " sent");
    }
    JobResponse.Failure failure = job.error();
    if (failure != null && job.state().equals(JobResponse.FAILED)) {
      words.add(failure.detail());
    } else if (!job.hasEnded()) {
      words.add(progress.step());
    }
    return String.join("  ", words).strip();
  }

  /** A command about one job. */
  abstract static class OfJob extends NodeCommand {
    @Parameters(paramLabel = "ID", description = "The job.")
    String id;
  }

  /** Shows all. */
  @Command(
      name = "list",
      description = "Lists the running and recent jobs of all nodes, oldest first.",
      footer = "  vicinal jobs list")
  static final class ListAll extends NodeCommand {
    @Override
    public void run() {
      JobResponse.Listing all = target.client().get(JOBS, JobResponse.Listing.class);
      target.print(all.jobs().stream().map(JobsCommand::line).toList());
      all.unavailable()
          .forEach(
              node -> target.warn("node '" + node + "' does not answer; its jobs are missing"));
    }
  }

  /** Shows one. */
  @Command(
      name = "show",
      description = "Prints a job as JSON, with its result or error.",
      footer = "  vicinal jobs show a-5f0c9e21d7b4")
  static final class Show extends OfJob {
    @Override
    public void run() {
      target.print(target.client().get(path(id), JsonNode.class).toPrettyString());
    }
  }

  /** Waits for one. */
  @Command(
      name = "watch",
      description = "Shows the progress of a job until it ends; fails unless the job succeeds.",
      footer = "  vicinal jobs watch a-5f0c9e21d7b4")
  static final class Watch extends OfJob {
    @Override
    public void run() {
      NodeClient client = target.client();
      JobResponse job =
          JobWatch.awaitEnd(client, client.get(path(id), JobResponse.class), target::warn);
      job.resultOrThrow();
      target.print(line(job));
    }
  }

  /** Stops one. */
  @Command(
      name = "cancel",
      description =
          "Cancels a job and waits until it ends. A job that is nearly done still succeeds.",
      footer = "  vicinal jobs cancel a-5f0c9e21d7b4")
  static final class Cancel extends OfJob {
    @Override
    public void run() {
      NodeClient client = target.client();
      JobResponse job = client.post(path(id) + "/cancel", Map.of(), JobResponse.class);
      target.print(line(JobWatch.awaitEnd(client, job, target::warn)));
    }
  }
}
