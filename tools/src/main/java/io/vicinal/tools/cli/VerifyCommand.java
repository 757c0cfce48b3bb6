package io.vicinal.tools.cli;

import io.vicinal.api.Printable;
import io.vicinal.api.TableColumn;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.verify.ComparedState;
import io.vicinal.client.verify.RepairGuard;
import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.convention.StandardCommand;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.FileOptions;
import io.vicinal.tools.load.FileRecords;
import io.vicinal.tools.load.ImportEmbedding;
import io.vicinal.tools.load.TableOptions;
import io.vicinal.tools.load.TextOptions;
import io.vicinal.tools.verify.FileSource;
import io.vicinal.tools.verify.FileVerification;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.StringJoiner;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Compares a collection with files, and repairs it on request. */
@Command(
    name = "verify",
    description = {
      "Compares a collection with Parquet, CSV, JSON Lines or .npy files.",
      "Prints the kind and the id of each difference, and then a summary. The exit code is 8 if"
          + " differences remain."
    },
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal collections verify books books.parquet",
      "  vicinal collections verify books 2025.csv 2026.csv --repair"
    })
final class VerifyCommand extends StandardCommand implements Callable<Integer> {
  /** The exit code for differences, which no error has. */
  static final int DIFFERENT = 8;

  @Mixin private final NodeTarget target = new NodeTarget();
  @Mixin private final FlightTarget flight = new FlightTarget();
  @Mixin private final FileFlags files = new FileFlags();
  @Mixin private final ModelFlags model = new ModelFlags();

  @Parameters(index = "0", paramLabel = "NAME", description = "The collection.")
  private String name = "";

  @Parameters(
      index = "1..*",
      arity = "1..*",
      paramLabel = "FILE",
      description = "Files or directories that together hold all rows.")
  private List<Path> paths = List.of();

  @Option(
      names = "--repair",
      description = "Write missing, differing and stale records, and delete extra records.")
  private boolean repair;

  @Option(
      names = "--max-deletes",
      paramLabel = "N",
      description = "The most records that a repair may delete. Default: half of the records.")
  private @Nullable Long maxDeletes;

  @Option(
      names = "--keep-vectors",
      paramLabel = "FIELD",
      split = ",",
      description = "Vector fields that the files lack, and that embed none of their columns.")
  private List<String> keptVectors = List.of();

  @Option(
      names = "--writers-stopped",
      description =
          "Confirm that all writers have caught up and stopped, and the files are current.")
  private boolean writersStopped;

  @Override
  public Integer call() {
    RepairGuard guard =
        target.usage(() ->
            new RepairGuard(
                keptVectors,
                maxDeletes == null ? OptionalLong.empty() : OptionalLong.of(maxDeletes),
                writersStopped));
    TextOptions texts = target.usage(model::options);
    try (ImportEmbedding embedding = new ImportEmbedding(texts);
        RemoteDatabase database = flight.connect(target)) {
      RemoteCollection collection = database.collection(name);
      FileVerification found;
      try (ComparedState state =
          repair
              ? ComparedState.forRepair(collection)
              : ComparedState.forReport(collection, target::warn)) {
        found =
            FileVerification.run(
                database, collection, state, source(collection, texts.embed(), embedding));
      }
      print(found);
      long repaired = 0;
      if (repair) {
        repaired =
            found.repair(
                guard,
                (field, batch) -> embedding.embed(collection.schema(), field, batch, target::warn));
        target.print("repaired " + repaired + " records");
      }
      return repaired < found.differences().size() ? DIFFERENT : 0;
    }
  }

  private FileSource source(
      RemoteCollection collection, Map<String, String> embedded, ImportEmbedding embedding) {
    FileOptions format = target.usage(files::fileOptions);
    TableOptions table = target.usage(() -> files.tableOptions(TableOptions.Creation.NONE));
    List<FileRecords> records =
        paths.stream()
            .map(path -> DataSet.open(path, format, target::warn))
            .map(data -> FileRecords.of(data, collection.spec(), table, embedded.keySet()))
            .toList();
    FileSource source =
        FileSource.of(
            records,
            collection.schema(),
            embedded,
            field -> embedding.tokenCounter(collection.schema(), field));
    List<String> lacking =
        source.columns().uncompared(collection.schema()).stream().map(TableColumn::name).toList();
    if (!lacking.isEmpty()) {
      target.warn("the files lack the columns " + lacking + ", so their values are not compared");
    }
    return source;
  }

  private void print(FileVerification found) {
    found
        .differences()
        .forEach((id, kind) -> target.print(kind.label() + " " + Printable.of(id.toString())));
    StringJoiner counts = new StringJoiner(", ").setEmptyValue("no differences");
    found.counts().forEach((kind, count) -> counts.add(count + " " + kind.label()));
    target.print(
        "compared %s rows with %s records: %s".formatted(found.rows(), found.records(), counts));
  }
}
