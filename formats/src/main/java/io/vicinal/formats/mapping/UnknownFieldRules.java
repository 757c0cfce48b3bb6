package io.vicinal.formats.mapping;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.ScalarConverter;
import io.vicinal.formats.convert.FieldNames;
import io.vicinal.formats.convert.VectorValues;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.UnknownFields;
import io.vicinal.formats.options.FormatOptions.WriteMode;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Refuses the fields of a message that the collection lacks, and advises a remedy for each.
 * Ignoring a field is advised last. A field that clearly marks a delete is refused even if unknown
 * fields are ignored.
 */
final class UnknownFieldRules {
  private static final Logger logger = LoggerFactory.getLogger(UnknownFieldRules.class);
  private static final int MOST_WARNINGS = 20;

  /** How deep in an unknown field a column's value is looked for. */
  private static final int SEARCHED_DEPTH = 4;

  private record Rename(String path, String column) {}

  private final FormatOptions options;
  private final Ambiguities ambiguities;
  private final CollectionSchema schema;
  private final FieldNames sources;
  private final Collection<String> columns;
  private final MappingListener listener;
  private final FlagGuesses guesses = new FlagGuesses();
  private final Set<String> warnedOf = new HashSet<>();

  UnknownFieldRules(
      FormatOptions options,
      CollectionSchema schema,
      FieldNames sources,
      Collection<String> columns,
      MappingListener listener,
      Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.listener = listener;
    this.options = options;
    this.schema = schema;
    this.sources = sources;
    this.columns = columns;
  }

  /**
   * Returns if the unknown fields of a row may be dropped.
   *
   * @param isFilled whether the row has a field for a column
   * @param lacked gives the columns that an unknown field may be under a new name
   */
  void check(
      List<String> unknown,
      Map<?, ?> fields,
      RecordId id,
      WriteMode mode,
      Predicate<String> isFilled,
      Supplier<List<String>> lacked) {
    boolean fails = options.unknownFields == UnknownFields.FAIL;
    for (String name : options.format.isDebezium() ? List.<String>of() : unknown) {
      Object value = fields.get(name);
      if (fails && (guesses.marksDelete(name, value) || guesses.isFlag(name))) {
        throw sources.unknown(name, value, FlagGuesses.remedy(name, value));
      }
      FlagGuesses.Sign sign = guesses.find(name, value).orElse(null);
      if (sign != null && sign.strong()) {
        ambiguities.refuseOrWarn(
            FormatOptions.DELETE_FIELD,
            sources.unknown(
                sign.path(), sign.value(), FlagGuesses.remedy(sign.path(), sign.value(), name)));
      } else if (sign != null && !fails) {
        warn(name, sign);
      }
    }
    boolean lacksVector = mode == WriteMode.UPSERT && lacksVector(isFilled);
    if (fails || lacksVector) {
      List<String> empty = columns.stream().filter(isFilled.negate()).sorted().toList();
      for (String name : unknown) {
        Optional<Rename> rename = search(name, name, fields.get(name), empty, 0);
        if (rename.isPresent() && lacksVector && isVector(rename.get().column())) {
          throw sources.unknown(name, fields.get(name), remedy(rename.get()));
        }
        if (rename.isPresent() && fails) {
          Remedy ignore = Remedy.waive(FormatOptions.UNKNOWN_FIELDS, UnknownFields.IGNORE);
          throw sources.unknown(
              name, fields.get(name), Remedy.of("%s, or else %s", remedy(rename.get()), ignore));
        }
      }
    }
    if (fails) {
      throw unknown(unknown.get(0), fields.get(unknown.get(0)), id, lacked.get());
    }
  }

  private void warn(String field, FlagGuesses.Sign sign) {
    Remedy warning =
        Remedy.of(
            "rows whose unknown field %s is %s are written, not deleted; leave it so, %s",
            Refusal.show(sign.path()),
            Refusal.show(sign.value()),
            FlagGuesses.remedy(sign.path(), sign.value(), field));
    listener.mayBeDelete(warning);
    if (warnedOf.size() < MOST_WARNINGS && warnedOf.add(sign.path())) {
      logger.warn("{}", Printable.of(warning.text()));
    }
  }

  /** Such a row is refused in any case. */
  private boolean lacksVector(Predicate<String> isFilled) {
    for (VectorField field : schema.vectorFields()) {
      if (!field.nullable() && !isFilled.test(field.name())) {
        return true;
      }
    }
    return false;
  }

  private boolean isVector(String column) {
    return schema.findVectorField(column).isPresent();
  }

  private VicinalException unknown(
      String name, @Nullable Object value, RecordId id, List<String> lacked) {
    boolean isFlat = !options.format.isDebezium();
    VicinalException unknown =
        lacked.isEmpty()
            ? sources.unknown(name, value)
            : sources.unknown(name, value, renamed(name, lacked));
    if (options.idField.isEmpty()
        && schema.key().columns().size() == 1
        && (id.toString().equals(String.valueOf(value))
            || (isFlat && name.equalsIgnoreCase(schema.idColumn())))) {
      return Refusal.or(
          unknown, Remedy.of("%s if it is the id", Remedy.set(FormatOptions.ID_FIELD, name)));
    }
    if (isFlat && options.deleteField.isEmpty() && guesses.isOperation(name)) {
      return Refusal.or(
          unknown,
          Remedy.of(
              "%s to name it and %s to name its word for a delete",
              Remedy.option(FormatOptions.DELETE_FIELD),
              Remedy.option(FormatOptions.DELETE_VALUE)));
    }
    if (isFlat
        && options.deleteField.isEmpty()
        && value != null
        && ScalarConverter.MESSAGE.truth(value) != null) {
      return Refusal.or(
          unknown,
          Remedy.of("%s if it marks deletes", Remedy.set(FormatOptions.DELETE_FIELD, name)));
    }
    return unknown;
  }

  /** After a rename, a new column or an ignored field would erase the former column's values. */
  private static Remedy renamed(String field, List<String> lacked) {
    return Remedy.of(
        "or %s if the source has renamed that column. Only if records are to have no value for %s,"
            + " add a column for the field, or set %s",
        lacked.stream()
            .map(column -> Remedy.set(FormatOptions.RENAME + field, column))
            .reduce(Remedy::or)
            .orElseThrow(),
        lacked,
        Remedy.waive(FormatOptions.UNKNOWN_FIELDS, UnknownFields.IGNORE));
  }

  private Remedy remedy(Rename rename) {
    String source = options.sourceOf(rename.column());
    return Remedy.of(
        "or %s%s if that is its value",
        Remedy.set(FormatOptions.RENAME + rename.path(), rename.column()),
        options.renames.containsKey(source)
            ? " in place of '" + FormatOptions.RENAME + source + "'"
            : "");
  }

  /** A value for a column that is empty: one of its name, or one as long as its vectors. */
  private Optional<Rename> search(
      String path, String name, @Nullable Object value, List<String> empty, int depth) {
    int size = PlainValues.size(value);
    for (String column : empty) {
      Optional<VectorField> vector = schema.findVectorField(column);
      if (column.equalsIgnoreCase(name)
          || (vector.isPresent() && VectorValues.mayHold(value, vector.get().dimension()))) {
        return Optional.of(new Rename(path, column));
      }
    }
    if (depth < SEARCHED_DEPTH && value instanceof Map<?, ?> fields) {
      return fields.entrySet().stream()
          .flatMap(field -> {
            String inner = String.valueOf(field.getKey());
            return search(path + "." + inner, inner, field.getValue(), empty, depth + 1).stream();
          })
          .findFirst();
    }
    return depth < SEARCHED_DEPTH && size == 1
        ? search(path + "[0]", "", first(value), empty, depth + 1)
        : Optional.empty();
  }

  private static @Nullable Object first(@Nullable Object array) {
    List<?> elements = PlainValues.elements(array);
    return elements == null || elements.isEmpty() ? null : elements.get(0);
  }
}
