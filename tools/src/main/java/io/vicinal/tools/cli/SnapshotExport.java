package io.vicinal.tools.cli;

import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.tools.files.FileKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Exports a collection as {@code export} does, but to Parquet whatever the file is called. */
@Command(
    name = "export",
    description = {
      "Exports a snapshot, or the current records of a collection, to a local Parquet file.",
      "The file also holds the collection's definition, so that import can recreate the collection."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal snapshot export books@monday books.parquet",
      "  vicinal snapshot export books books.parquet --overwrite",
      "  vicinal snapshot export users users.parquet --drop name --generalize born:year"
    })
final class SnapshotExport extends NodeCommand {
  @Mixin private final FlightTarget flight = new FlightTarget();
  @Mixin private final ExportFlags flags = new ExportFlags();

  @Override
  public void run() {
    new ExportRun(target, flight, flags).run(target.usage(() -> flags.format(this::parquet)));
  }

  private FileKind parquet() {
    if (FileKind.ofName(flags.file()).orElse(FileKind.PARQUET) != FileKind.PARQUET) {
      target.warn(
          flags.file()
              + " will hold Parquet, despite its name. For CSV or JSON Lines, use 'vicinal export'"
              + " or --format");
    }
    return FileKind.PARQUET;
  }
}
