package io.vicinal.server.cli.collection;

import io.vicinal.api.Printable;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.collection.PurgeDocument;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.cli.connection.NodeClient;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.job.DetachOption;
import io.vicinal.server.cli.job.JobWatch;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Purges a collection, and says what may still hold its deleted values. */
@Command(
    name = "purge",
    description =
        "Erases deleted values, replaced values and dropped columns from the files of every"
            + " replica. Also lists the places that may still hold this data.",
    footer = "  vicinal collections purge books")
final class PurgeCommand extends NamedCollectionCommand {
  @Mixin private final DetachOption detach = new DetachOption();

  @Override
  public void run() {
    NodeClient client = target.client();
    JobResponse job =
        client.post(target.path(name) + "/purge?wait=false", Map.of(), JobResponse.class);
    if (detach.isWanted()) {
      target.print(job.id());
      return;
    }
    JobResponse ended =
        JobWatch.awaitEnd(client, job, NodeTarget.isTerminal() ? target::warn : line -> {});
    PurgeDocument result = Json.readResponse(ended.resultOrThrow(), PurgeDocument.class);
    target.print("purged " + result.collection());
    target.print(
        result.holders().stream()
            .map(each ->
                Printable.of("may still hold deleted values: " + each.kind() + " " + each.name()))
            .toList());
  }
}
