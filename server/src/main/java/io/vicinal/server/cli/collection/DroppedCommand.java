package io.vicinal.server.cli.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.CommandGroup;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Lists and deletes the dropped collections that a node retains. */
@Command(
    name = "dropped",
    description = "Lists and deletes the dropped collections that data.drop-retention keeps.",
    footerHeading = "%nExample:%n",
    footer = "  vicinal collections dropped list",
    subcommands = {DroppedCommand.ListAll.class, DroppedCommand.Delete.class})
final class DroppedCommand extends CommandGroup {
  private static final String DROPPED = "/v1/dropped";

  static String path(String name) {
    return DROPPED + "/" + NodeTarget.encode(name);
  }

  /** Shows all. */
  @Command(
      name = "list",
      description =
          "Lists the dropped and replaced collections, in the order in which they were dropped.",
      footer = "  vicinal collections dropped list")
  static final class ListAll extends NodeCommand {
    @Override
    public void run() {
      DroppedCollectionJson.Listing all =
          target.client().get(DROPPED, DroppedCollectionJson.Listing.class);
      target.print(all.dropped().stream().map(ListAll::line).toList());
    }

    private static String line(DroppedCollectionJson dropped) {
      return String.join(
          "  ",
          dropped.name(),
          "id " + dropped.id(),
          (dropped.replaced() ? "replaced " : "dropped ") + dropped.droppedAt(),
          "kept until " + dropped.expiresAt());
    }
  }

  /** Deletes one. */
  @Command(
      name = "delete",
      description = "Permanently deletes a dropped collection now.",
      footer = "  vicinal collections dropped delete books --id 17 --yes")
  static final class Delete extends NodeCommand {
    @Parameters(
        paramLabel = "NAME",
        description = "The name that the collection had when it was dropped.")
    private String name;

    @Option(
        names = "--id",
        required = true,
        paramLabel = "ID",
        description = "The collection's id in 'collections dropped list'.")
    private long id;

    @Option(names = "--yes", description = "Confirm the deletion, which cannot be undone.")
    private boolean confirmed;

    @Override
    public void run() {
      if (!confirmed) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "deleting '%s' removes its records and snapshots for ever; confirm with --yes"
                .formatted(Printable.of(name)));
      }
      target.client().delete(path(name) + "/" + id, DroppedCollectionJson.Reference.class);
      target.print("deleted " + name + " with id " + id);
    }
  }
}
