package io.vicinal.server.cli.collection;

import io.vicinal.protocol.collection.CompactionResponse;
import java.util.Map;
import picocli.CommandLine.Command;

/** Merges the segments of a collection. */
@Command(
    name = "compact",
    description =
        "Merges small segments and segments with many deleted rows, in one replica of each shard."
            + " To erase deleted values, use 'purge'.",
    footer = "  vicinal collections compact books")
final class CompactCommand extends NamedCollectionCommand {
  @Override
  public void run() {
    CompactionResponse done =
        target
            .client()
            .patient()
            .post(target.path(name) + "/compact", Map.of(), CompactionResponse.class);
    target.print("compacted " + name + "; merges: " + done.merges());
  }
}
