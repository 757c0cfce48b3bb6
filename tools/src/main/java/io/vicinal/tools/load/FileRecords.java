package io.vicinal.tools.load;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.Faults;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.RowReader;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Reads files as the records that an import would make of them, in the columns that the files have.
 * It embeds nothing.
 */
public final class FileRecords {
  private final DataSet data;
  private final TableOptions options;
  private final Map<String, String> sources;

  private FileRecords(DataSet data, TableOptions options, Map<String, String> sources) {
    this.data = data;
    this.options = options;
    this.sources = sources;
  }

  /** Matches the columns of the files with those of a collection, apart from embedded fields. */
  public static FileRecords of(
      DataSet data, CollectionSpec collection, TableOptions options, Set<String> embedded) {
    return new FileRecords(
        data, options, ColumnMatching.partial(data, collection, options, embedded));
  }

  public Path path() {
    return data.path();
  }

  /** The collection's columns that the files have. */
  public Set<String> columns() {
    return new TreeSet<>(sources.keySet());
  }

  /**
   * Reads all rows as records of a schema that has the {@link #columns}.
   *
   * @throws VicinalException at the first row that does not fit
   */
  public void read(CollectionSchema schema, Consumer<VectorRecord> each) {
    Faults faults = new Faults();
    RecordConversion conversion =
        new RecordConversion(schema, data, sources, options.epochUnit(), faults);
    try (RowReader reader = data.read(Set.copyOf(sources.values()))) {
      for (var row = reader.next(); row != null; row = reader.next()) {
        VectorRecord record = conversion.convert(row, reader::place);
        faults.check("Cannot compare a row that does not fit the collection:");
        each.accept(Objects.requireNonNull(record));
      }
    }
  }
}
