package io.vicinal.server.cli.collection;

import io.vicinal.protocol.collection.CollectionDescription;
import io.vicinal.protocol.collection.DroppedCollectionJson;
import io.vicinal.server.cli.connection.NodeCommand;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Brings a dropped or replaced collection back. */
@Command(
    name = "undrop",
    description =
        "Restores a dropped or replaced collection with its snapshots, if data.drop-retention has"
            + " not yet passed.",
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal collections undrop books",
      "  vicinal collections undrop books --id 17 --as books-before"
    })
final class UndropCommand extends NodeCommand {
  @Parameters(
      paramLabel = "NAME",
      description = "The name that the collection had when it was dropped.")
  private String name;

  @Option(
      names = "--id",
      paramLabel = "ID",
      description =
          "The collection's id in 'collections dropped list'. Default: the most recently dropped"
              + " collection with this name.")
  private @Nullable Long id;

  @Option(
      names = "--as",
      paramLabel = "NEW_NAME",
      description = "The name of the restored collection. Default: NAME.")
  private @Nullable String newName;

  @Override
  public void run() {
    CollectionDescription back =
        target
            .client()
            .post(
                DroppedCommand.path(name) + "/undrop",
                new DroppedCollectionJson.Undrop(id, newName),
                CollectionDescription.class);
    target.print(
        back.collection().name() + " is back with " + back.statistics().records() + " records");
  }
}
