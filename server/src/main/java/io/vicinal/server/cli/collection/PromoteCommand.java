package io.vicinal.server.cli.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.PromotionResponse;
import io.vicinal.server.cli.connection.NodeCommand;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Promotes the standby of a shared collection. */
@Command(
    name = "promote",
    description =
        "Makes a writable collection of the latest version that a lost cluster has left at"
            + " shared.location. This cluster becomes the owner of that whole location.",
    footer = "  vicinal collections promote books --yes")
final class PromoteCommand extends NodeCommand {
  @Parameters(paramLabel = "NAME", description = "The collection's name in the lost cluster.")
  private String name;

  @Option(names = "--yes", description = "Confirm that the other cluster is stopped for good.")
  private boolean confirmed;

  @Override
  public void run() {
    if (!confirmed) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "promoting '"
              + name
              + "' takes shared.location from the cluster that owns it, whose shared collections"
              + " may then lose their objects. Stop that cluster for good, and confirm with --yes");
    }
    PromotionResponse promoted =
        target
            .client()
            .patient()
            .post(target.path(name) + "/promote", Map.of(), PromotionResponse.class);
    target.print(
        "promoted %s with %d records, from version %d of %s"
            .formatted(name, promoted.records(), promoted.version(), promoted.createdAt()));
  }
}
