package io.vicinal.tools.files;

import java.nio.file.Path;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;

/** CSV. The files of a table may differ in their dialects and in the order of their columns. */
final class CsvFormat implements FileFormat {
  private final FileOptions options;
  private final Consumer<String> notes;

  CsvFormat(FileOptions options, Consumer<String> notes) {
    this.options = options;
    this.notes = notes;
  }

  @Override
  public Contents survey(List<Path> files) {
    Map<String, ValueProfile> profiles = new LinkedHashMap<>();
    NumberStyle numbers = options.values().numbers();
    Optional<String> escape = Optional.empty();
    long count = 0;
    for (Path file : files) {
      try (CsvRows rows = CsvRows.open(file, options)) {
        rows.columns().forEach(name -> profiles.putIfAbsent(name, new ValueProfile()));
        for (var row = rows.next(); row != null; row = rows.next(), count++) {
          row.forEach((name, value) -> {
            if (value instanceof String text) {
              Objects.requireNonNull(profiles.get(name)).addText(text, numbers, rows);
            }
          });
        }
        escape = escape.or(rows::firstEscapedFormula);
      }
    }
    escape.ifPresent(found ->
        notes.accept(
            found + "; if an export added the ' for spreadsheets, pass --unescape-formulas"));
    // Spreadsheets write their locale's numbers with any delimiter.
    if (numbers.equals(NumberStyle.PLAIN)) {
      profiles.forEach(this::noteAmbiguity);
    }
    return ValueProfile.contentsOf(profiles, count);
  }

  private void noteAmbiguity(String column, ValueProfile profile) {
    String remedy = "If it separates thousands, pass --decimal-comma --thousands=.";
    profile
        .doubts()
        .ambiguousNumber()
        .ifPresent(found ->
            notes.accept(
                "column '%s': %s, whose point is read as a decimal mark. %s"
                    .formatted(column, found, remedy)));
  }

  @Override
  public RowReader open(Path file, Collection<String> columns) {
    return CsvRows.open(file, options);
  }

  @Override
  public TextEncoding encoding() {
    return new TextEncoding(options.values());
  }
}
