package io.vicinal.tools.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeCommand;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Imports files into a collection, which it creates if there is none. */
@Command(
    name = "import",
    description = {
      "Imports Parquet, CSV, JSON Lines or .npy files into a collection.",
      "If the collection does not exist, it is created from the data. A row replaces the record"
          + " that has the same key. The import is atomic, except that documents imported into an"
          + " existing collection are replaced one by one."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal import books.parquet",
      "  vicinal import chunks/ --collection chunks --key doc_id --key chunk --metric dot",
      "  vicinal import manuals.jsonl --key doc --chunk body",
      "  vicinal import shops.csv.gz --type zip:string"
    })
final class ImportCommand extends NodeCommand {
  @Mixin private final FlightTarget flight = new FlightTarget();
  @Mixin private final ImportFlags flags = new ImportFlags();

  @Parameters(paramLabel = "PATH", description = "A file, or a directory of files or partitions.")
  private Path path;

  @Option(
      names = {"--collection", "--as"},
      paramLabel = "COLLECTION",
      description =
          "The collection to import into. Default: the name of the file or directory, without its"
              + " extensions.")
  private @Nullable String collection;

  @Override
  public void run() {
    String name = collection == null ? target.usage(this::nameOfPath) : collection;
    new ImportRun(target, flight, flags).run(path, name, ImportRun.Mode.CREATE_OR_APPEND);
  }

  private String nameOfPath() {
    String name =
        Objects.toString(path.toAbsolutePath().normalize().getFileName(), "")
            .replaceFirst("(?i)(\\.(snappy|gz|zstd|lz4|br))?\\.[a-z]+(\\.(gz|zstd?))?$", "")
            .replaceAll("[ .]+", "_");
    if (!name.matches("[A-Za-z0-9][A-Za-z0-9_-]*")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "'" + name + "' is no name of a collection; give one with --collection");
    }
    return name;
  }
}
