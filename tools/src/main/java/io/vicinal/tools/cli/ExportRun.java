package io.vicinal.tools.cli;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.SnapshotAddress;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.cli.connection.FlightTarget;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.tools.anonymize.Anonymizer;
import io.vicinal.tools.anonymize.Rule;
import io.vicinal.tools.anonymize.ShuffledRecords;
import io.vicinal.tools.export.ExportFormat;
import io.vicinal.tools.export.RecordSink;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;

/** Writes one consistent state of a collection to a file, and reports on it. */
final class ExportRun {
  /** If the export is interrupted, the snapshot that it made is gone after this time. */
  private static final Duration KEPT_AT_MOST = Duration.ofDays(1);

  private final NodeTarget target;
  private final FlightTarget flight;
  private final ExportFlags flags;
  private final String name;

  ExportRun(NodeTarget target, FlightTarget flight, ExportFlags flags) {
    this.target = target;
    this.flight = flight;
    this.flags = flags;
    this.name = flags.name();
  }

  void run(ExportFormat format) {
    String unused = target.path(name);
    List<Rule> rules = target.usage(flags::rules);
    Optional<Filter> filter = target.usage(flags::filter);
    try (RemoteDatabase database = flight.connect(target)) {
      VectorCollection collection = database.collection(name);
      List<String> columns = flags.columns(collection.schema());
      Anonymizer anonymizer = new Anonymizer(collection.spec(), columns, rules);
      ScanRequest scan =
          new ScanRequest(
              filter, new Projection(Projection.Kind.NAMED, columns), OptionalLong.empty());
      try (RecordSink sink =
          RecordSink.create(flags.file(), anonymizer.table(), format, flags.existing())) {
        if (SnapshotAddress.parse(name).isPresent()) {
          export(collection, scan, anonymizer, sink);
        } else {
          withSnapshot(database, collection, snapshot -> export(snapshot, scan, anonymizer, sink));
        }
      }
    }
  }

  /** Without one, a scan would read each shard as it is when its turn comes. */
  private void withSnapshot(
      RemoteDatabase database, VectorCollection collection, Consumer<VectorCollection> export) {
    String moment =
        NodeTarget.EXPORT_PREFIX + System.currentTimeMillis() + "-" + ProcessHandle.current().pid();
    collection.createSnapshot(moment, Optional.of(KEPT_AT_MOST));
    Optional<ErrorCode> failure = Optional.empty();
    try {
      VectorCollection snapshot = database.collection(new SnapshotAddress(name, moment).toString());
      if (!snapshot.schema().equals(collection.schema())
          && !snapshot.schema().continues(collection.schema())) {
        throw new VicinalException(
            ErrorCode.CONDITION_FAILED,
            "Cannot export " + name + ": it was replaced meanwhile; run the export again");
      }
      export.accept(snapshot);
    } catch (VicinalException e) {
      failure = Optional.of(e.code());
      throw e;
    } finally {
      delete(collection, moment, failure);
    }
  }

  private void export(
      VectorCollection snapshot, ScanRequest scan, Anonymizer anonymizer, RecordSink sink) {
    long total =
        scan.filter().isEmpty() ? snapshot.statistics().records() : snapshot.count(scan.filter());
    long records;
    try (TransferProgress progress = TransferProgress.of(target, total)) {
      Consumer<VectorRecord> write =
          record -> {
            sink.write(anonymizer.apply(record));
            progress.advance();
          };
      if (anonymizer.hidesKey()) {
        new ShuffledRecords(snapshot, scan).forEach(write);
      } else {
        try (RecordCursor cursor = snapshot.scan(scan)) {
          cursor.forEachRemaining(write);
        }
      }
      records = progress.moved();
    }
    anonymizer.finish();
    String size = size(sink.finish());
    anonymizer.warnings().forEach(target::warn);
    sink.notes().forEach(target::warn);
    target.print("exported " + records + " records to " + flags.file() + " (" + size + ")");
  }

  /**
   * The file is what was asked for, whether the snapshot goes now or by itself.
   *
   * @param failure that of the export, whose message is printed next and need not be repeated
   */
  private void delete(VectorCollection collection, String moment, Optional<ErrorCode> failure) {
    try {
      collection.deleteSnapshot(moment);
    } catch (VicinalException e) {
      String why = failure.equals(Optional.of(e.code())) ? "" : ": " + e.getMessage();
      target.warn("snapshot " + name + "@" + moment + " stays for a day" + why);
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
