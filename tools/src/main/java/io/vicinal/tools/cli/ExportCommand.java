package io.vicinal.tools.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeCommand;
import io.vicinal.tools.files.FileKind;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** Exports a collection in the format that the file's name tells. */
@Command(
    name = "export",
    description = {
      "Exports a collection or a snapshot to a Parquet, JSON Lines or CSV file.",
      "The file's extension decides the format. JSON Lines and CSV are compressed if the file name"
          + " ends in .gz or .zst."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal export books books.parquet",
      "  vicinal export books@monday books.jsonl.gz",
      "  vicinal export books recent.csv --columns title,year --filter 'year > 2000'"
    })
final class ExportCommand extends NodeCommand {
  @Mixin private final FlightTarget flight = new FlightTarget();
  @Mixin private final ExportFlags flags = new ExportFlags();

  @Override
  public void run() {
    new ExportRun(target, flight, flags).run(target.usage(() -> flags.format(this::kindOfName)));
  }

  private FileKind kindOfName() {
    return FileKind.ofName(flags.file())
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                "Cannot tell the format of "
                    + flags.file()
                    + "; end its name in .parquet, .jsonl or .csv, or pass --format"));
  }
}
