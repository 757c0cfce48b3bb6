package io.vicinal.formats.mapping;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.convert.VectorValues;
import io.vicinal.formats.mapping.ColumnRoles.Role;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.AbsentColumn;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Prevents a column that is missing from a message from being stored as an empty value.
 *
 * <p>The row of a table has all its columns, also the null ones, so it lacks only a column that was
 * renamed or dropped, or that the table never had. The last is ordinary where another writer fills
 * the column, and so by default only the loss of a text or a vector is refused. Other producers
 * leave their nulls out.
 */
public final class AbsentColumns {
  /** What the fields of a message are of its source. */
  public enum Shape {
    /** All columns of a table. */
    ROW,
    /** An object that may leave its nulls out. */
    OBJECT,
    /** The fields that an update has changed. */
    CHANGES
  }

  /** The fields of a message, and the names of those that fill no column. */
  record Fields(RecordId id, Map<?, ?> values, List<String> unknown, Shape shape) {}

  private static final int CANDIDATES_SHOWN = 3;

  private final FormatOptions options;
  private final CollectionSchema schema;
  private final Ambiguities ambiguities;
  private final List<String> texts;
  private final List<String> stored;
  private final List<String> alternatives;

  /** For the columns beside the key that messages may fill. */
  AbsentColumns(
      FormatOptions options,
      CollectionSchema schema,
      Collection<String> columns,
      Ambiguities ambiguities) {
    this.options = options;
    this.schema = schema;
    this.ambiguities = ambiguities;
    this.texts = withRole(Role.TEXT, columns);
    this.stored = withRole(Role.STORED, columns);
    this.alternatives = withRole(Role.ALTERNATIVE, columns);
  }

  private List<String> withRole(Role role, Collection<String> columns) {
    return columns.stream().filter(column -> ColumnRoles.of(schema, column) == role).toList();
  }

  /**
   * Refuses a message for the columns that it lacks, or warns of them.
   *
   * @param has whether the message has a field for a column, be it null or unavailable
   */
  void check(Fields fields, Predicate<String> has) {
    boolean strict = options.absentColumns.isPresent();
    if (fields.shape() == Shape.CHANGES
        || (strict && options.absentColumns.get() == AbsentColumn.CLEAR)
        || (!strict && options.writeMode != WriteMode.UPSERT)) {
      return;
    }
    boolean isRow = fields.shape() == Shape.ROW;
    for (String column : texts) {
      if (!has.test(column) && (strict || isRow)) {
        throw refusal(column, fields);
      }
      if (!has.test(column) && !candidates(column, fields).isEmpty()) {
        warn(column, fields, has);
      }
    }
    for (String column : strict || isRow ? stored : List.<String>of()) {
      if (has.test(column)) {
        continue;
      }
      if (strict || (isVector(column) && !candidates(column, fields).isEmpty())) {
        throw refusal(column, fields);
      }
      warn(column, fields, has);
    }
  }

  /** The columns other than vectors that a table's row lacks, perhaps because of a rename. */
  List<String> lackedBy(Shape shape, Predicate<String> has) {
    return Stream.concat(texts.stream(), stored.stream())
        .filter(column -> shape == Shape.ROW && !has.test(column) && !isVector(column))
        .limit(CANDIDATES_SHOWN)
        .toList();
  }

  /** A whole record without a version is the oldest, and a delete without one is not remembered. */
  public void checkVersion(Mutation change) {
    String column = schema.versionField().orElse(null);
    if (column == null) {
      return;
    }
    if (change instanceof Mutation.Upsert upsert
        && !schema.withKeyColumns(upsert.record()).attributes().containsKey(column)) {
      Remedy problem =
          Remedy.of(
              "record %s has no value in the version column '%s', so it replaces no record that has"
                  + " a version; expected a version in every message, or '%sFIELD' for the field"
                  + " that has it",
              change.id(), column, FormatOptions.RENAME);
      if (options.absentColumns.equals(Optional.of(AbsentColumn.FAIL))) {
        throw Refusal.of(problem.text());
      }
      ambiguities.warn(
          "version of a row",
          () -> Remedy.of("%s. Then send the updates that had no effect again", problem));
    } else if (change instanceof Mutation.Delete delete
        && delete.version().isEmpty()
        && schema.tombstoneRetention().isPresent()) {
      ambiguities.warn(
          "version of a delete",
          () ->
              Remedy.of(
                  "the delete of record %s has no value in the version column '%s', so it always"
                      + " applies and is not remembered. PostgreSQL sends the version of a deleted"
                      + " row with REPLICA IDENTITY FULL",
                  change.id(), column));
    }
  }

  /** A message with another name of a column is about to be read for the schema that has it. */
  private void warn(String column, Fields fields, Predicate<String> has) {
    if (alternatives.stream().noneMatch(has)) {
      ambiguities.warn(
          FormatOptions.ABSENT_COLUMNS + "." + column,
          () ->
              Remedy.of(
                  "%s, and is written without that column; expected %s. The option %s=fail refuses"
                      + " such messages. To restore lost values, send the whole rows again"
                      + " (PostgreSQL: REPLICA IDENTITY FULL)",
                  finding(column, fields), remedy(column, fields), FormatOptions.ABSENT_COLUMNS));
    }
  }

  private VicinalException refusal(String column, Fields fields) {
    return Refusal.advising(
        "%s, which is not the same as a null; expected %s%s",
        finding(column, fields),
        remedy(column, fields),
        stored.contains(column) && candidates(column, fields).isEmpty()
            ? ". If the row is older than the column, leave %s unset until all such rows are read"
                .formatted(FormatOptions.ABSENT_COLUMNS)
            : "");
  }

  private String finding(String column, Fields fields) {
    return "record %s has no field '%s'".formatted(fields.id(), options.sourceOf(column));
  }

  private Remedy remedy(String column, Fields fields) {
    String source = options.sourceOf(column);
    String former =
        source.equals(column)
            ? "%s%s=%s keeps the former name too".formatted(FormatOptions.RENAME, column, column)
            : "in place of '" + FormatOptions.RENAME + source + "'";
    Remedy renamed =
        candidates(column, fields).stream()
            .map(field -> Remedy.set(FormatOptions.RENAME + field, column))
            .reduce(Remedy::or)
            .orElseGet(() -> Remedy.of("'%sFIELD'", FormatOptions.RENAME));
    return Remedy.of(
        "%s if the source has renamed it (%s), or else %s if records are to lose its values",
        renamed, former, Remedy.waive(FormatOptions.ABSENT_COLUMNS, AbsentColumn.CLEAR));
  }

  /** The unknown fields that may be the column under another name. */
  private List<String> candidates(String column, Fields fields) {
    Optional<VectorField> vector = schema.findVectorField(column);
    return fields.unknown().stream()
        .filter(field ->
            vector.isEmpty()
                || VectorValues.mayHold(fields.values().get(field), vector.get().dimension()))
        .limit(CANDIDATES_SHOWN)
        .toList();
  }

  private boolean isVector(String column) {
    return schema.findVectorField(column).isPresent();
  }
}
