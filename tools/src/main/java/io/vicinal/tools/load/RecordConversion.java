package io.vicinal.tools.load;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.arrow.Faults;
import io.vicinal.arrow.ValueConversion;
import io.vicinal.tools.files.DataSet;
import io.vicinal.tools.files.ValueEncoding;
import java.math.BigDecimal;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes the records of a collection of rows, and notes each value that does not fit. */
final class RecordConversion {
  private static final Pattern WHOLE_NUMBER = Pattern.compile("-?\\d{1,19}(\\.0)?");

  private final CollectionSchema schema;
  private final Optional<ChronoUnit> epochUnit;
  private final boolean nanIsNull;
  private final Faults faults;
  private final List<Source> key;
  private final List<Source> others;

  /** A column of the collection, and that of the files which feeds it. */
  private record Source(
      TableColumn column,
      String name,
      ValueEncoding encoding,
      ScalarConverter scalars,
      LossCounts losses,
      MissingNumbers missing) {}

  /**
   * A conversion.
   *
   * @param sources see {@link ColumnMatching#of}
   */
  RecordConversion(
      CollectionSchema schema,
      DataSet data,
      Map<String, String> sources,
      Optional<ChronoUnit> epochUnit,
      Faults faults) {
    this.schema = schema;
    this.epochUnit = epochUnit;
    this.nanIsNull = data.nanIsNull();
    this.faults = faults;
    Map<String, Source> fed = new LinkedHashMap<>();
    for (TableColumn column : schema.columns()) {
      String name = sources.get(column.name());
      if (name != null) {
        LossCounts losses = new LossCounts();
        fed.put(
            column.name(),
            new Source(
                column,
                name,
                data.encoding(name),
                ScalarConverter.IMPORT.reportingTo(losses),
                losses,
                new MissingNumbers(data.kind())));
      }
    }
    this.key = schema.key().names().stream().map(fed::remove).toList();
    this.others = List.copyOf(fed.values());
  }

  /** The record of a row. It is complete only if there are no faults; null without an id. */
  @Nullable VectorRecord convert(Map<String, @Nullable Object> row, Supplier<String> place) {
    Map<String, DenseVector> dense = new HashMap<>();
    Map<String, SparseVector> sparse = new HashMap<>();
    Map<String, Object> attributes = new HashMap<>();
    RecordId id = id(row, place);
    for (Source source : others) {
      try {
        Object value = value(source, row);
        if (id != null) {
          check(source.column(), value, id);
        }
        if (value instanceof DenseVector vector) {
          dense.put(source.column().name(), vector);
        } else if (value instanceof SparseVector vector) {
          sparse.put(source.column().name(), vector);
        } else if (value != null) {
          attributes.put(source.column().name(), value);
        }
      } catch (VicinalException e) {
        note(source, place, e);
      }
    }
    return id == null
        ? null
        : schema.withKeyColumns(new VectorRecord(id, dense, sparse, attributes));
  }

  /** Says what was rounded, or read as null. */
  void report(Consumer<String> notes) {
    Stream.concat(key.stream(), others.stream())
        .forEach(source -> source.losses().report(source.name(), notes));
    others.forEach(source -> source.missing().report(source.name(), notes));
  }

  private @Nullable RecordId id(Map<String, @Nullable Object> row, Supplier<String> place) {
    List<@Nullable Object> values = new ArrayList<>();
    for (Source source : key) {
      try {
        values.add(value(source, row));
      } catch (VicinalException e) {
        note(source, place, e);
      }
    }
    try {
      return values.size() == key.size() ? schema.key().id(values) : null;
    } catch (VicinalException e) {
      note(key.get(Math.max(0, values.indexOf(null))), place, e);
      return null;
    }
  }

  private @Nullable Object value(Source source, Map<String, @Nullable Object> row) {
    Object value = row.get(source.name());
    if (value == null) {
      return null;
    }
    if (source.column() instanceof Attribute attribute) {
      AttributeType type = attribute.type();
      Object unpacked = source.encoding().unpack(type, sinceEpoch(type, value));
      Object present =
          nanIsNull ? source.missing().apply(type, attribute.nullable(), unpacked) : unpacked;
      return present == null ? null : source.encoding().convert(type, present, source.scalars());
    }
    return source.column() instanceof VectorField
        ? VectorValues.dense(value, source.encoding())
        : VectorValues.sparse(value, source.encoding());
  }

  /** The instant of a number in a column of times, as pandas writes into JSON. */
  private Object sinceEpoch(AttributeType type, Object value) {
    boolean time =
        type == ScalarType.TIMESTAMP
            || type == LogicalType.TIMESTAMP_NTZ
            || type == ScalarType.DATE;
    if (!time
        || !(value instanceof Number || value instanceof String)
        || !WHOLE_NUMBER.matcher(value.toString()).matches()) {
      return value;
    }
    ChronoUnit unit =
        epochUnit.orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_RECORD,
                "%s; expected %s, or --epoch-unit with s, ms, us or ns for numbers since 1970"
                    .formatted(value, ValueConversion.expected(type))));
    try {
      return Instant.EPOCH.plus(new BigDecimal(value.toString()).longValueExact(), unit);
    } catch (ArithmeticException | DateTimeException e) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD, value + "; expected a time since 1970 in " + unit, e);
    }
  }

  private static void check(TableColumn column, @Nullable Object value, RecordId id) {
    if (column instanceof Attribute attribute) {
      attribute.check(value, id);
    } else if (column instanceof VectorField field && value instanceof DenseVector vector) {
      field.check(vector, id);
    } else if (column instanceof VectorField field) {
      try {
        field.checkAbsent(id);
      } catch (VicinalException e) {
        throw new VicinalException(
            e.code(), e.getMessage() + ", as --nullable-vectors does for a new collection", e);
      }
    }
  }

  private void note(Source source, Supplier<String> place, VicinalException fault) {
    faults.add(
        source.name(),
        fault.code(),
        place.get()
            + ": column '"
            + source.name()
            + "': "
            + fault.getMessage()
            + remedy(source.column()));
  }

  /** The first file fixes the fields of a struct, which a user of JSON does not expect. */
  private static String remedy(TableColumn column) {
    return column instanceof Attribute attribute && hasStruct(attribute.type())
        ? ". A struct's fields are fixed. For objects that vary, import all files, or an export and"
            + " then this file, into a new collection with --type "
            + column.name()
            + ":json"
        : "";
  }

  private static boolean hasStruct(AttributeType type) {
    return type instanceof AttributeType.Array array
        ? hasStruct(array.element())
        : type instanceof AttributeType.Struct;
  }
}
