package io.vicinal.tools.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.cli.collection.TableDescription;
import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.FileOptions;
import io.vicinal.tools.load.ImportEmbedding;
import io.vicinal.tools.load.TableImport;
import io.vicinal.tools.load.TableOptions;
import java.nio.file.Path;
import java.util.Optional;

/** What {@code import} and {@code snapshot import} do, and what they print. */
final class ImportRun {
  /** What the command expects of the collection. */
  enum Mode {
    CREATE,
    APPEND,
    CREATE_OR_APPEND
  }

  private final NodeTarget target;
  private final FlightTarget flight;
  private final ImportFlags flags;

  ImportRun(NodeTarget target, FlightTarget flight, ImportFlags flags) {
    this.target = target;
    this.flight = flight;
    this.flags = flags;
  }

  void run(Path path, String name, Mode mode) {
    String unused = target.path(name);
    target.usage(() -> {
      SnapshotAddress.requireCollection(name);
      return name;
    });
    FileOptions files = target.usage(flags::fileOptions);
    TableOptions table = target.usage(flags::tableOptions);
    try (ImportEmbedding text = new ImportEmbedding(target.usage(flags::textOptions));
        RemoteDatabase database = flight.connect(target)) {
      // Before the files are read, which may take long.
      Optional<RemoteCollection> existing = existing(database, name, mode);
      DataSet data = DataSet.open(path, files, target::warn);
      TableImport job =
          existing
              .map(collection -> TableImport.appending(database, collection, data, table, text))
              .orElseGet(
                  () -> TableImport.creating(database, name, data, table, text, target::warn));
      if (existing.isEmpty() && data.collection().isEmpty()) {
        target.print(Printable.of("creating " + name + ", as inferred from " + path + ":"));
        target.print(TableDescription.lines(job.collection().schema()));
      }
      long records;
      try (TransferProgress progress = TransferProgress.of(target, data.rows())) {
        records =
            job.run(
                progress::advanceImport,
                note -> {
                  progress.clear();
                  target.warn(note);
                });
      }
      String unit = job.hasDocuments() ? "documents" : "records";
      target.print("imported " + records + " " + unit + " to " + name);
    }
  }

  private static Optional<RemoteCollection> existing(
      RemoteDatabase database, String name, Mode mode) {
    RemoteCollection collection;
    try {
      collection = database.collection(name);
    } catch (VicinalException e) {
      if (e.code() == ErrorCode.UNKNOWN_COLLECTION && mode != Mode.APPEND) {
        return Optional.empty();
      }
      throw e;
    }
    if (mode == Mode.CREATE) {
      throw new VicinalException(
          ErrorCode.COLLECTION_EXISTS,
          "collection '" + name + "' exists already; --append adds to it");
    }
    return Optional.of(collection);
  }
}
