package io.vicinal.tools.cli;

import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeCommand;
import java.nio.file.Path;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Makes a collection of files, or adds their records to one. */
@Command(
    name = "import",
    description = {
      "Creates a collection from an exported file, or appends the file's rows to a collection.",
      "Accepts the same files and options as vicinal import. Unlike that command, it requires --as,"
          + " and it writes to an existing collection only with --append."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal snapshot import books.parquet --as books",
      "  vicinal snapshot import more-books.parquet --as books --append"
    })
final class SnapshotImport extends NodeCommand {
  @Mixin private final FlightTarget flight = new FlightTarget();
  @Mixin private final ImportFlags flags = new ImportFlags();

  @Parameters(paramLabel = "FILE", description = "A file, or a directory of files or partitions.")
  private Path file;

  @Option(
      names = "--as",
      required = true,
      paramLabel = "COLLECTION",
      description = "The name of the collection.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private String name;

  @Option(
      names = "--append",
      description =
          "Add the records to an existing collection. They replace the records that have the same"
              + " ids.")
  private boolean append;

  @Override
  public void run() {
    new ImportRun(target, flight, flags)
        .run(file, name, append ? ImportRun.Mode.APPEND : ImportRun.Mode.CREATE);
  }
}
