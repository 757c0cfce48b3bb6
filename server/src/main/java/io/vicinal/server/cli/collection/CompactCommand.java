package io.vicinal.server.cli.collection;

import io.vicinal.protocol.collection.CompactionDocument;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.VersionProvider;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** Merges the segments of a collection. */
@Command(
    name = "compact",
    description =
        "Merges small segments and segments with many deleted rows, in one replica of each shard."
            + " To erase deleted values, use 'purge'.",
    mixinStandardHelpOptions = true,
    versionProvider = VersionProvider.class,
    footerHeading = "%nExample:%n",
    footer = "  vicinal collections compact books")
final class CompactCommand implements Runnable {
  @Mixin private final NodeTarget target = new NodeTarget();

  @Parameters(paramLabel = "NAME", description = "The collection.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private String name;

  @Override
  public void run() {
    CompactionDocument done =
        target
            .client()
            .patient()
            .post(target.path(name) + "/compact", Map.of(), CompactionDocument.class);
    target.print(List.of("compacted " + name + "; merges: " + done.merges()));
  }
}
