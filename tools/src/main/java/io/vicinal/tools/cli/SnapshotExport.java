package io.vicinal.tools.cli;

import io.vicinal.api.Existing;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.cli.NodeTarget;
import io.vicinal.server.cli.Vicinal;
import io.vicinal.tools.anonymize.Anonymizer;
import io.vicinal.tools.anonymize.Rule;
import io.vicinal.tools.anonymize.ShuffledRecords;
import io.vicinal.tools.parquet.RecordSink;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Writes the records of a snapshot to a Parquet file. */
@Command(
    name = "export",
    description = {
      "Writes the records of a snapshot, or of a collection as it is now, to a Parquet file here.",
      "The file also says what the collection is like, so that import can make it again."
    },
    mixinStandardHelpOptions = true,
    versionProvider = Vicinal.Version.class,
    footerHeading = "%nExamples:%n",
    footer = {
      "  vicinal snapshot export books@monday books.parquet",
      "  vicinal snapshot export books books.parquet --overwrite",
      "  vicinal snapshot export users users.parquet --drop name --generalize born:year"
    })
final class SnapshotExport implements Runnable {
  /** If the export is interrupted, the snapshot that it made is gone after this time. */
  private static final Duration KEPT_AT_MOST = Duration.ofDays(1);

  @Mixin private final NodeTarget target = new NodeTarget();
  @Mixin private final AnonymizeFlags hidden = new AnonymizeFlags();

  @Parameters(
      index = "0",
      paramLabel = "COLLECTION[@SNAPSHOT]",
      description = "The snapshot, or the collection.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private String name;

  @Parameters(index = "1", paramLabel = "FILE", description = "The Parquet file that is made.")
  @SuppressWarnings("NullAway.Init") // Set by picocli before the command runs.
  private Path file;

  @Option(names = "--overwrite", description = "Take the place of a file of that name.")
  private boolean overwrite;

  @Override
  public void run() {
    String unused = target.path(name);
    Existing existing = overwrite ? Existing.REPLACED : Existing.KEPT;
    List<Rule> rules = target.usage(hidden::rules);
    try (RemoteDatabase database = target.connect()) {
      VectorCollection collection = database.collection(name);
      Anonymizer anonymizer = new Anonymizer(collection.spec(), rules);
      try (RecordSink sink = RecordSink.create(file, anonymizer.table(), existing)) {
        if (SnapshotAddress.parse(name).isPresent()) {
          export(collection, anonymizer, sink);
        } else {
          exportNow(database, collection, anonymizer, sink);
        }
      }
    }
  }

  /** A scan reads one shard after the other, each as it is when its turn comes. */
  private void exportNow(
      RemoteDatabase database,
      VectorCollection collection,
      Anonymizer anonymizer,
      RecordSink sink) {
    String moment =
        NodeTarget.EXPORT_PREFIX + System.currentTimeMillis() + "-" + ProcessHandle.current().pid();
    collection.createSnapshot(moment, Optional.of(KEPT_AT_MOST));
    try {
      export(database.collection(new SnapshotAddress(name, moment).toString()), anonymizer, sink);
    } finally {
      delete(collection, moment);
    }
  }

  private void export(VectorCollection snapshot, Anonymizer anonymizer, RecordSink sink) {
    long records;
    try (TransferProgress progress = TransferProgress.of(target, snapshot.statistics().records())) {
      Consumer<VectorRecord> write =
          record -> {
            sink.write(anonymizer.apply(record));
            progress.advance();
          };
      if (anonymizer.hidesKey()) {
        new ShuffledRecords(snapshot).forEach(write);
      } else {
        try (RecordCursor cursor = snapshot.scan(ScanRequest.ALL)) {
          cursor.forEachRemaining(write);
        }
      }
      records = progress.moved();
    }
    anonymizer.finish();
    String size = size(sink.finish());
    anonymizer.warnings().forEach(target::warn);
    target.print(List.of("exported " + records + " records to " + file + " (" + size + ")"));
  }

  /** The file is what was asked for, whether the snapshot goes now or by itself. */
  private void delete(VectorCollection collection, String moment) {
    try {
      collection.deleteSnapshot(moment);
    } catch (VicinalException e) {
      target.warn("snapshot " + name + "@" + moment + " stays for a day: " + e.getMessage());
    }
  }

  private static String size(long bytes) {
    if (bytes < 1_000_000) {
      return (bytes + 999) / 1_000 + " kB";
    }
    return bytes < 1_000_000_000
        ? Math.round(bytes / 1e6) + " MB"
        : String.format(Locale.ROOT, "%.1f GB", bytes / 1e9);
  }
}
