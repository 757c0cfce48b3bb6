package io.vicinal.tools.load;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.arrow.Faults;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.FileKind;
import io.vicinal.tools.files.RowReader;
import java.nio.file.Path;
import java.util.List;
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

  /** Whether the ids are the numbers of the rows, which start at 0 in each path. */
  public boolean hasRowNumbersAsIds() {
    return data.kind() == FileKind.NPY;
  }

  /** The collection's columns that the files have. */
  public Set<String> columns() {
    return new TreeSet<>(sources.keySet());
  }

  /**
   * Reads all rows as records of a schema that has the {@link #columns}.
   *
   * @return the paths of the struct fields that the files lack, which were read as null
   * @throws VicinalException at the first row that does not fit
   */
  public List<String> read(CollectionSchema schema, Consumer<VectorRecord> each) {
    Faults faults = new Faults();
    RecordConversion conversion =
        new RecordConversion(schema, data, sources, options.epochUnit(), faults);
    List<Attribute> nested =
        schema.attributes().stream().filter(column -> StructFields.areIn(column.type())).toList();
    StructFields fields = new StructFields();
    try (RowReader reader = data.read(Set.copyOf(sources.values()))) {
      for (var row = reader.next(); row != null; row = reader.next()) {
        VectorRecord record = conversion.convert(row, reader::place);
        faults.check("Cannot compare a row that does not fit the collection:");
        PlaceholderProperty.check(schema, Objects.requireNonNull(record));
        for (Attribute column : nested) {
          String name = Objects.requireNonNull(sources.get(column.name()));
          Object value = row.get(name);
          if (value != null && record.attributes().containsKey(column.name())) {
            fields.add(
                column.name(), column.type(), data.encoding(name).unpack(column.type(), value));
          }
        }
        each.accept(record);
      }
    }
    return fields.lacking();
  }
}
