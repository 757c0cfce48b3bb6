package io.vicinal.tools.files;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ValueConversion;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a CSV file, as texts. An empty field is null unless it is quoted, and a row of empty
 * fields is no row.
 */
final class CsvRows implements RowReader {
  /** What pandas calls the index that it wrote without a name, once it has read it again. */
  private static final Pattern REREAD_INDEX = Pattern.compile("Unnamed: 0(\\.\\d+)?");

  private static final int LONGEST_FIELD = 1 << 26;

  private final Path file;
  private final CsvReader<List<@Nullable String>> csv;
  private final Iterator<List<@Nullable String>> records;
  private final Fields fields = new Fields();
  private final FileOptions.Values values;
  private List<String> names = List.of();
  private Optional<String> firstEscapedFormula = Optional.empty();

  private CsvRows(Path file, Reader text, CsvDialect dialect, FileOptions.Values values) {
    this.file = file;
    this.values = values;
    this.csv =
        CsvReader.builder()
            .fieldSeparator(dialect.delimiter())
            .extraFieldStrategy(FieldMismatchStrategy.IGNORE)
            .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
            .trimWhitespacesAroundQuotes(dialect.delimiter() > ' ')
            .maxBufferSize(LONGEST_FIELD)
            .build(fields, new QuoteFilter(file, text, dialect));
    this.records = csv.iterator();
  }

  /** Opens a file and reads its header. */
  static CsvRows open(Path file, FileOptions options) {
    try {
      CsvDialect dialect = CsvDialect.of(file, options);
      CsvRows rows =
          new CsvRows(file, TextFiles.open(file, options.encoding()), dialect, options.values());
      try {
        if (dialect.announced()) {
          rows.record();
        }
        rows.names = options.header().isEmpty() ? rows.header() : options.header();
        return rows;
      } catch (VicinalException e) {
        rows.close();
        throw e;
      }
    } catch (IOException e) {
      throw FileFaults.unreadable(file, e);
    }
  }

  /** The names of the columns that have one. */
  List<String> columns() {
    return names.stream().filter(name -> !name.isEmpty()).toList();
  }

  /** The place and text of the first field so far that kept the escape of a formula. */
  Optional<String> firstEscapedFormula() {
    return firstEscapedFormula;
  }

  private String unescaped(String field) {
    if (values.escapedFormulas()) {
      return Formulas.unescape(field);
    }
    if (firstEscapedFormula.isEmpty() && Formulas.isEscaped(field)) {
      firstEscapedFormula = Optional.of(place() + " has " + ValueConversion.show(field));
    }
    return field;
  }

  private List<String> header() {
    List<String> header = new ArrayList<>();
    boolean index = true;
    List<@Nullable String> line = Objects.requireNonNullElse(record(), List.of());
    fields.padded =
        line.size() > 1
            && line.stream().skip(1).allMatch(name -> name != null && name.startsWith(" "));
    for (String field : line) {
      String name = field == null ? "" : unescaped(field.strip());
      List<Number> numbers = NumberLists.parse(name);
      if (numbers != null && numbers.size() > 1) {
        throw fault(
            "a vector where the names of the columns would be; expected a header line, or the"
                + " names in --header");
      }
      if (!name.isEmpty() && header.contains(name)) {
        throw fault("column '" + name + "' occurs twice; expected each name once");
      }
      index &= name.isEmpty() || REREAD_INDEX.matcher(name).matches();
      header.add(index ? "__index_level_" + header.size() + "__" : name);
    }
    return header;
  }

  @Override
  public @Nullable Map<String, @Nullable Object> next() {
    List<@Nullable String> record = record();
    if (record == null) {
      return null;
    }
    Map<String, @Nullable Object> row = new HashMap<>();
    for (int i = 0; i < Math.max(record.size(), names.size()); i++) {
      String name = i < names.size() ? names.get(i) : "";
      if (name.isEmpty() ? i < record.size() && !isEmpty(record.get(i)) : i >= record.size()) {
        throw fault(
            "%s fields under the names %s; expected one for each name, in quotes if it has the"
                    .formatted(record.size(), columns())
                + " delimiter in it (--delimiter sets another), and the names in the"
                + " first line");
      }
      if (!name.isEmpty()) {
        String field = record.get(i);
        row.put(name, field == null || values.nulls().contains(field) ? null : unescaped(field));
      }
    }
    return row;
  }

  private @Nullable List<@Nullable String> record() {
    try {
      while (records.hasNext()) {
        List<@Nullable String> record = records.next();
        if (!record.stream().allMatch(CsvRows::isEmpty)) {
          return record;
        }
      }
      return null;
    } catch (UncheckedIOException e) {
      throw FileFaults.unreadable(file, Objects.requireNonNull(e.getCause()));
    } catch (CsvParseException e) {
      if (e.getCause() instanceof VicinalException known) {
        throw known;
      }
      throw fault(
          Objects.requireNonNullElse(e.getCause(), e).getMessage()
              + "; expected quotes inside quotes doubled, or --escape with what precedes them");
    }
  }

  private static boolean isEmpty(@Nullable String field) {
    return field == null || field.isBlank();
  }

  private VicinalException fault(String fault) {
    return FileFaults.at(file, fields.line, fault);
  }

  @Override
  public String place() {
    return file + ", line " + fields.line;
  }

  @Override
  public void close() {
    try {
      csv.close();
    } catch (IOException e) {
      throw FileFaults.unreadable(file, e);
    }
  }

  /** Collects the fields of a record. */
  private static final class Fields extends AbstractBaseCsvCallbackHandler<List<@Nullable String>> {
    private List<@Nullable String> record = new ArrayList<>();
    private long line;

    /** Whether a space follows each delimiter, as the header shows, and is no part of a field. */
    private boolean padded;

    @Override
    protected void handleBegin(long startingLine) {
      line = startingLine;
      record = new ArrayList<>();
    }

    @Override
    protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
      int space = padded && index > 0 && !quoted && length > 0 && buffer[offset] == ' ' ? 1 : 0;
      record.add(
          length == space && !quoted ? null : new String(buffer, offset + space, length - space));
    }

    @Override
    protected List<@Nullable String> buildRecord() {
      return record;
    }
  }
}
