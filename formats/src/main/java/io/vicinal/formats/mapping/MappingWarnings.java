package io.vicinal.formats.mapping;

import io.vicinal.api.Printable;
import io.vicinal.formats.convert.FieldNames;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.value.Refusal;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns of options and columns that no message matches. That is no error, since a field may be
 * rare, but it is how a misspelled name shows.
 */
public final class MappingWarnings {
  private static final Logger logger = LoggerFactory.getLogger(MappingWarnings.class);

  /** After so many rows a name that has not matched is unlikely to be that of a rare field. */
  private static final int SAMPLED_ROWS = 100;

  private static final int NAMES_SHOWN = 20;

  /** The fields that no row has had yet: of options, and of columns. */
  private final Set<String> renamed;

  private final Set<String> expected;
  private Optional<String> deleteField;

  private final Set<String> ignored = new HashSet<>();
  private long rows;

  /** For the names of all fields that fill a column. */
  MappingWarnings(FormatOptions options, Collection<String> sources) {
    this.renamed = new TreeSet<>(options.renames.keySet());
    renamed.removeIf(source -> source.equals(options.renames.get(source)));
    this.expected = new TreeSet<>(sources);
    this.deleteField = options.deleteField;
  }

  /** Notes that a message had the field that {@code delete-field} names. */
  public void noteDeleteField() {
    deleteField = Optional.empty();
  }

  /** Takes note of a row, and of those of its fields that are dropped as unknown. */
  void note(Map<?, ?> fields, List<String> unknown) {
    if (++rows > SAMPLED_ROWS) {
      return;
    }
    renamed.removeIf(source -> FieldNames.find(source, fields) != null);
    expected.removeIf(source -> FieldNames.find(source, fields) != null);
    if (rows == 1 || rows == SAMPLED_ROWS) {
      renamed.forEach(source -> warnOfOption(FormatOptions.RENAME + source, source, fields));
    }
    boolean dropsMore = ignored.size() < NAMES_SHOWN && ignored.addAll(unknown);
    if (dropsMore || rows == SAMPLED_ROWS) {
      deleteField.ifPresent(flag -> warnOfOption(FormatOptions.DELETE_FIELD, flag, fields));
    }
    if (dropsMore && !expected.isEmpty()) {
      logger.warn(
          "the unknown fields {} are dropped, and no message so far had {}; the option '{}FIELD'"
              + " maps one to the other",
          show(unknown),
          show(expected),
          FormatOptions.RENAME);
    }
  }

  private void warnOfOption(String option, String field, Map<?, ?> fields) {
    logger.warn(
        "the option '{}' matches no field: none of {} messages had '{}'; the last had {}",
        Printable.of(option),
        rows,
        Printable.of(field),
        show(fields.keySet()));
  }

  private static String show(Collection<?> names) {
    return Printable.of(names.stream().limit(NAMES_SHOWN).map(Refusal::show).toList().toString());
  }
}
