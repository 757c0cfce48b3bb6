package io.vicinal.flink.columns;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.flink.columns.TableColumns.Column;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.flink.table.api.ValidationException;
import org.apache.flink.table.types.logical.LogicalTypeFamily;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The columns of a table, each with the column of a collection that it stands for: those of the key
 * as {@link KeyNames#match} says, all others by their names. Immutable.
 */
public final class TableBinding {
  private static final Logger LOG = LoggerFactory.getLogger(TableBinding.class);

  private final TableColumns table;
  private final CollectionSchema schema;
  private final List<String> key;
  private final Map<String, TableColumn> targets = new HashMap<>();

  private TableBinding(TableColumns table, CollectionSchema schema, List<String> key) {
    this.table = table;
    this.schema = schema;
    this.key = key;
  }

  /**
   * Of a table that is read.
   *
   * @throws ValidationException naming all columns that do not fit, and what would be right
   */
  public static TableBinding of(TableColumns table, CollectionSchema schema) {
    Misfits misfits = new Misfits();
    TableBinding binding = bind(table, schema, misfits);
    misfits.refuseAny();
    return binding;
  }

  /**
   * As {@link #of}, of a table that is written. Upserts need all columns that take no nulls, and
   * patches and merges all fields of the structs that they replace.
   */
  public static TableBinding ofWritten(
      TableColumns table, CollectionSchema schema, WriteMode mode) {
    Misfits misfits = new Misfits();
    TableBinding binding = bind(table, schema, misfits);
    if (mode == WriteMode.UPSERT) {
      List<String> values = table.names().stream().filter(n -> !table.key().contains(n)).toList();
      required(schema).stream()
          .filter(column -> !values.contains(column.name()))
          .forEach(column -> misfits.add(lacking(column, table.names())));
    } else {
      table.columns().forEach(column -> misfits.attempt(() -> binding.requireWhole(column)));
    }
    misfits.refuseAny();
    return binding;
  }

  private void requireWhole(Column column) {
    if (targets.get(column.name()) instanceof Attribute attribute) {
      List<String> omitted = ColumnTypes.omitted(column.name(), column.type(), attribute.type());
      if (!omitted.isEmpty()) {
        throw new ValidationException(
            "column %s lacks the fields %s, which a patch would clear; expected %s"
                .formatted(column, omitted, ColumnTypes.sql(attribute.type())));
      }
    }
  }

  /**
   * Warns if upserts of these columns lack the collection's version, and so count as the oldest.
   */
  public static void warnIfUnversioned(CollectionSchema schema, List<String> written) {
    schema
        .versionField()
        .filter(version -> !written.contains(version))
        .ifPresent(version ->
            LOG.warn(
                "Rows of the columns {} lack the collection's version column '{}', so they"
                    + " change no record that has a version. Write that column too",
                Printable.of(written.toString()),
                Printable.of(version)));
  }

  /** The columns beside the key in which each record has a value. */
  public static List<TableColumn> required(CollectionSchema schema) {
    return schema.columns().stream()
        .filter(column -> !column.nullable() && !schema.key().names().contains(column.name()))
        .toList();
  }

  /** What is wrong with a table that lacks a {@link #required} column. */
  public static String lacking(TableColumn column, List<String> names) {
    return "no column for the %s '%s'; expected one of that name beside %s"
        .formatted(
            column instanceof VectorField ? "vector field" : "NOT NULL attribute",
            column.name(),
            names);
  }

  private static TableBinding bind(TableColumns table, CollectionSchema schema, Misfits misfits) {
    Optional<List<String>> key =
        table.key().isEmpty()
            ? Optional.of(impliedKey(table, schema))
            : KeyNames.match(table.key(), schema);
    if (key.isEmpty()) {
      misfits.add(
          "primary key %s; expected that of the collection, %s"
              .formatted(table.key(), schema.key().names()));
    }
    TableBinding binding = new TableBinding(table, schema, key.orElse(schema.key().names()));
    for (Column column : table.columns()) {
      misfits.attempt(() -> binding.targets.put(column.name(), binding.find(column)));
    }
    return binding;
  }

  /** Where no key is declared, the first column may be the key under another name. */
  private static List<String> impliedKey(TableColumns table, CollectionSchema schema) {
    List<String> own = schema.key().names();
    return table.names().containsAll(own)
        ? own
        : KeyNames.match(table.names().subList(0, 1), schema).orElse(own);
  }

  private TableColumn find(Column column) {
    if (key.contains(column.name())) {
      return keyColumn(column, schema.key().columns().get(key.indexOf(column.name())));
    }
    if (schema.key().names().contains(column.name())) {
      throw new ValidationException(
          "column %s is the key of the collection, but the table's is %s; expected one of them"
              .formatted(column, key));
    }
    VectorOptions options = table.vectors().get(column.name());
    Optional<VectorField> vector = schema.findVectorField(column.name());
    if (vector.isPresent()) {
      if (ColumnTypes.components(column.type()).isEmpty()) {
        throw column.noVector();
      }
      if (options != null) {
        options.check(vector.get());
      }
      return vector.get();
    }
    Optional<SparseField> sparse = schema.findSparseField(column.name());
    if (sparse.isPresent()) {
      SparseRows unused = SparseRows.of(column);
      if (options != null) {
        options.check(sparse.get());
      }
      return sparse.get();
    }
    Attribute attribute = schema.findAttribute(column.name()).orElseThrow(() -> unknown(column));
    if (options != null) {
      throw new ValidationException(
          "column %s has options of a vector field, but is an attribute of the collection"
              .formatted(column));
    }
    if (!ColumnTypes.fits(column.type(), attribute.type())) {
      throw new ValidationException(
          "column %s is an attribute of type %s in the collection; expected %s"
              .formatted(column, attribute.type(), ColumnTypes.sql(attribute.type())));
    }
    return attribute;
  }

  private static Attribute keyColumn(Column column, Attribute own) {
    boolean integers =
        column.type().is(LogicalTypeFamily.INTEGER_NUMERIC) && ColumnTypes.isInteger(own.type());
    if (!integers && !ColumnTypes.fits(column.type(), own.type())) {
      throw new ValidationException(
          "primary key %s; expected %s for the collection's '%s'"
              .formatted(column, ColumnTypes.sql(own.type()), own.name()));
    }
    return own;
  }

  private ValidationException unknown(Column column) {
    return new ValidationException(
        "column %s has no field in the collection; its vector fields are %s, its attributes %s"
            .formatted(
                column,
                Stream.concat(schema.vectorFields().stream(), schema.sparseFields().stream())
                    .map(TableColumn::name)
                    .toList(),
                schema.attributes().stream().map(Attribute::name).toList()));
  }

  /** That of the collection. */
  public CollectionSchema schema() {
    return schema;
  }

  /** What the table calls the columns of the collection's key, in their order. */
  List<String> key() {
    return key;
  }

  /** The vector field or attribute that a column stands for; the key's are attributes here. */
  TableColumn target(String column) {
    return Objects.requireNonNull(targets.get(column), column);
  }

  /** Warns of merges whose deletes must remove the record, with columns that others write. */
  static void warnIfDeletingOthers(CollectionSchema schema, List<String> written) {
    List<String> others =
        schema.fieldNames().stream().filter(name -> !written.contains(name)).toList();
    if (!others.isEmpty() && !schema.vectorFields().stream().allMatch(VectorField::nullable)) {
      LOG.warn(
          "A -D row of these merges deletes the whole record, with the columns {}, since its vector"
              + " is not nullable. An outer join emits one before each new match. Create the vector"
              + " field as nullable to keep these columns",
          Printable.of(others.toString()));
    }
  }
}
