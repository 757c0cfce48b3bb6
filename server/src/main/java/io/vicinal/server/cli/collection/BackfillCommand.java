package io.vicinal.server.cli.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.backfill.BackfillEstimate;
import io.vicinal.protocol.backfill.BackfillRequest;
import io.vicinal.protocol.backfill.BackfillResult;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.cli.connection.NodeClient;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.job.DetachOption;
import io.vicinal.server.cli.job.JobWatch;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Estimates or runs the backfill of a vector field. */
@Command(
    name = "backfill",
    description =
        "Embeds the stored texts that lack the vector of a field. If a backfill of the field is"
            + " running, waits for it.",
    footer = "  vicinal collections backfill books v2 --estimate")
final class BackfillCommand extends NamedCollectionCommand {
  @Mixin private final DetachOption detach = new DetachOption();

  @Parameters(index = "1", paramLabel = "FIELD", description = "A vector field with a source.")
  private String field;

  @Option(names = "--estimate", description = "Only prints the numbers of records and tokens.")
  private boolean estimate;

  @Option(
      names = "--rate",
      paramLabel = "N",
      description =
          "The most records per second. By default, the backfill leaves room for searches.")
  private @Nullable Long rate;

  @Override
  public void run() {
    NodeClient client = target.client();
    String path = target.path(name) + "/backfill?wait=false";
    BackfillRequest request = new BackfillRequest(field, rate, estimate);
    if (estimate) {
      BackfillEstimate left = client.post(path, request, BackfillEstimate.class);
      target.print("%d records to embed, about %d tokens".formatted(left.rows(), left.tokens()));
      return;
    }
    JobResponse job = client.post(path, request, JobResponse.class);
    if (detach.isWanted()) {
      target.print(job.id());
      return;
    }
    JobResponse ended =
        JobWatch.awaitEnd(client, job, NodeTarget.isTerminal() ? target::warn : line -> {});
    BackfillResult result = Json.readResponse(ended.resultOrThrow(), BackfillResult.class);
    target.print("filled %d records from %d texts".formatted(result.filled(), result.embedded()));
    result.refusals().forEach(target::warn);
    if (result.refused() > 0) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "Cannot complete '%s': the model refuses the texts of %d records; change or delete them"
              .formatted(field, result.refused()));
    }
  }
}
