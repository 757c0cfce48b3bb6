package io.vicinal.tools.load;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.Faults;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.server.flight.scan.RecordSize;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.RowReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** One import of a table of files into a collection: all rows, or none. For one thread. */
public final class TableImport {
  /** Of these a writer has some on their way. */
  private static final long BATCH_BYTES = 2L << 20;

  /** Short records take many times their size on the heap. */
  private static final int BATCH_ROWS = 8_192;

  /** After a value that does not fit, so many more rows are searched for other columns' faults. */
  private static final long ROWS_AFTER_FAULT = 100_000;

  private final DataSet data;
  private final CollectionSpec collection;
  private final TableOptions options;
  private final Supplier<Destination> destination;

  /** The import to begin anew with, if the collection has been split or altered since. */
  private final Supplier<Optional<TableImport>> successor;

  private TableImport(
      DataSet data,
      CollectionSpec collection,
      TableOptions options,
      Supplier<Destination> destination,
      Supplier<Optional<TableImport>> successor) {
    this.data = data;
    this.collection = collection;
    this.options = options;
    this.destination = destination;
    this.successor = successor;
  }

  /**
   * An import that creates a collection.
   *
   * @throws VicinalException if the files and the options describe none
   */
  public static TableImport creating(
      RemoteDatabase database,
      String name,
      DataSet data,
      TableOptions options,
      Consumer<String> notes) {
    CollectionSpec spec = CollectionInference.of(name, data, options, notes);
    return new TableImport(
        data, spec, options, () -> new NewCollection(database, spec), Optional::empty);
  }

  /**
   * An import that upserts into a collection.
   *
   * @throws VicinalException if the options describe another collection
   */
  public static TableImport appending(
      RemoteDatabase database, RemoteCollection target, DataSet data, TableOptions options) {
    requireAgreement(target.spec(), options.creation());
    return into(database, target, data, options);
  }

  private static TableImport into(
      RemoteDatabase database, RemoteCollection target, DataSet data, TableOptions options) {
    CollectionSpec spec = target.spec();
    return new TableImport(
        data,
        spec,
        options,
        () -> new AppendTransaction(target),
        () ->
            Optional.of(database.collection(spec.name()))
                .filter(now -> !now.spec().equals(spec) && now.schema().continues(spec.schema()))
                .map(now -> into(database, now, data, options)));
  }

  /** The flags that created a collection may be given again, but change nothing of it. */
  private static void requireAgreement(CollectionSpec spec, TableOptions.Creation options) {
    List<String> flags = new ArrayList<>();
    List<VectorField> vectors = spec.schema().vectorFields();
    if (options.metric().isPresent()
        && vectors.stream().anyMatch(field -> field.metric() != options.metric().get())) {
      flags.add("--metric");
    }
    if (options.nullableVectors() && !vectors.stream().allMatch(VectorField::nullable)) {
      flags.add("--nullable-vectors");
    }
    if (options.shards().orElse(spec.shards()) != spec.shards()) {
      flags.add("--shards");
    }
    if (options.partitionKey().isPresent()
        && spec.schema()
            .partitionKey()
            .filter(options.partitionKey().get()::equalsIgnoreCase)
            .isEmpty()) {
      flags.add("--partition-key");
    }
    options
        .types()
        .forEach(
            (name, type) -> {
              if (spec.schema().columns().stream()
                  .noneMatch(
                      column ->
                          column instanceof Attribute attribute
                              && attribute.name().equalsIgnoreCase(name)
                              && attribute.type().equals(type))) {
                flags.add("--type " + name);
              }
            });
    if (!flags.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("'%s' exists, and is not as %s would create it; leave that out, or choose another name."
                  + " 'vicinal collections describe' shows how it is")
              .formatted(spec.name(), String.join(" and ", flags)));
    }
  }

  /** The collection that the rows go to. */
  public CollectionSpec collection() {
    return collection;
  }

  /**
   * Converts and writes the rows, and commits them. Segments are built for the shards and columns
   * that a collection has, so the import begins anew if it is split meanwhile, or altered by nodes
   * of 0.2.0.
   *
   * @param progress is called for each row
   * @param notes is told what is no error, and worth knowing
   * @return the number of records: rows with different keys
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if all rows may have been imported;
   *     after any other error, none was
   */
  public long run(Runnable progress, Consumer<String> notes) {
    Reports reports = new Reports(progress, notes);
    TableImport current = this;
    while (true) {
      try {
        return current.attempt(reports.ofAttempt(), reports::note);
      } catch (VicinalException e) {
        current = current.after(e);
        notes.accept(
            "'%s' was split or altered; the import begins anew".formatted(collection.name()));
      }
    }
  }

  /** The next attempt; throws the failure if that would fare no better. */
  private TableImport after(VicinalException failure) {
    Optional<TableImport> next = Optional.empty();
    try {
      if (failure.code() != ErrorCode.UNKNOWN_OUTCOME) {
        next = successor.get();
      }
    } catch (VicinalException e) {
      failure.addSuppressed(e);
    }
    return next.orElseThrow(() -> failure);
  }

  private long attempt(Runnable progress, Consumer<String> notes) {
    Faults faults = new Faults();
    Map<String, String> sources = ColumnMatching.of(data, collection, options, notes);
    RecordConversion conversion =
        new RecordConversion(collection.schema(), data, sources, options.epochUnit(), faults);
    RepeatedKeys keys = new RepeatedKeys();
    Destination target = destination.get();
    Thread onInterrupt = new Thread(() -> abort(target, notes), "import-abort");
    Runtime.getRuntime().addShutdownHook(onInterrupt);
    long rows;
    try (target;
        RowReader reader = data.read(sources.values())) {
      rows =
          copy(
              reader,
              conversion,
              faults,
              new Batches(target),
              record -> {
                keys.add(record.id());
                progress.run();
              });
      target.commit();
    } finally {
      abort(target, notes);
      forget(onInterrupt);
    }
    conversion.report(notes);
    long repeated = keys.count();
    if (repeated > 0) {
      notes.accept(
          "%s of %s rows have the key %s of an earlier row, and only one row of each key is kept;"
                  .formatted(repeated, rows, collection.schema().key().names())
              + " --key names the columns that tell rows apart");
    }
    return rows - repeated;
  }

  private long copy(
      RowReader reader,
      RecordConversion conversion,
      Faults faults,
      Batches batches,
      Consumer<VectorRecord> written) {
    long rows = 0;
    long searched = 0;
    for (var row = reader.next(); row != null && searched < ROWS_AFTER_FAULT; row = reader.next()) {
      VectorRecord record = conversion.convert(row, reader::place);
      rows++;
      if (record != null && faults.isEmpty()) {
        batches.add(record);
        written.accept(record);
      } else {
        searched++;
      }
    }
    faults.check(
        "nothing was imported to '%s'; what does not fit%s:"
            .formatted(
                collection.name(), rows < data.rows() ? " in the first " + rows + " rows" : ""));
    batches.flush();
    return rows;
  }

  /** The error that ends the import says more than one of the clean-up. */
  private static void abort(Destination target, Consumer<String> notes) {
    try {
      target.abort();
    } catch (VicinalException e) {
      notes.accept("what was staged may stay, unseen, until it expires: " + e.getMessage());
    }
  }

  private static void forget(Thread hook) {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException shuttingDown) {
      // The hook runs already, and finds nothing left to do.
    }
  }

  /** Tells of each row and each note once, however many attempts come by them. */
  private static final class Reports {
    private final Runnable progress;
    private final Consumer<String> notes;
    private final Set<String> told = new HashSet<>();
    private long rows;
    private long mostRows;

    Reports(Runnable progress, Consumer<String> notes) {
      this.progress = progress;
      this.notes = notes;
    }

    Runnable ofAttempt() {
      rows = 0;
      return () -> {
        if (++rows > mostRows) {
          mostRows = rows;
          progress.run();
        }
      };
    }

    void note(String note) {
      if (told.add(note)) {
        notes.accept(note);
      }
    }
  }

  /** Gathers records to batches of a message's size. */
  private static final class Batches {
    private final Destination target;
    private List<VectorRecord> batch = new ArrayList<>();
    private long bytes;

    Batches(Destination target) {
      this.target = target;
    }

    void add(VectorRecord record) {
      long size = RecordSize.of(record);
      // Before it is added: the largest record fits into a message only by itself.
      if (bytes + size > BATCH_BYTES || batch.size() == BATCH_ROWS) {
        flush();
      }
      batch.add(record);
      bytes += size;
    }

    void flush() {
      if (!batch.isEmpty()) {
        target.write(batch);
        batch = new ArrayList<>();
        bytes = 0;
      }
    }
  }
}
