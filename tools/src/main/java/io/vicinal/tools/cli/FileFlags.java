package io.vicinal.tools.cli;

import io.vicinal.tools.files.FileKind;
import io.vicinal.tools.files.FileOptions;
import io.vicinal.tools.files.NumberStyle;
import io.vicinal.tools.load.TableOptions;
import java.nio.charset.Charset;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that say how files are read, and which of their columns are used. */
final class FileFlags {
  private static final Map<String, ChronoUnit> EPOCH_UNITS =
      Map.of(
          "s", ChronoUnit.SECONDS,
          "ms", ChronoUnit.MILLIS,
          "us", ChronoUnit.MICROS,
          "ns", ChronoUnit.NANOS);

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description = "A column of the primary key; repeat it for a composite key. Default: id.")
  private List<String> key = List.of();

  @Option(
      names = "--vector",
      paramLabel = "COLUMN",
      description =
          "A vector column. Repeat the option for several columns. Default: the only vector"
              + " column.")
  private List<String> vectors = List.of();

  @Option(names = "--ignore", paramLabel = "COLUMN", description = "A column to leave out.")
  private List<String> ignored = List.of();

  @Option(
      names = "--epoch-unit",
      paramLabel = "UNIT",
      description = "The unit of timestamps that are given as numbers since 1970: s, ms, us or ns.")
  private @Nullable String epochUnit;

  @Option(
      names = "--format",
      paramLabel = "FORMAT",
      description =
          "parquet, csv, jsonl or npy. Default: detected from the file's content and name.")
  private @Nullable String format;

  @Option(
      names = "--encoding",
      paramLabel = "CHARSET",
      description =
          "The encoding of CSV and JSON files that have no byte order mark. Default: UTF-8.")
  private String encoding = "UTF-8";

  @Option(
      names = "--delimiter",
      paramLabel = "CHARACTER",
      description =
          "The field delimiter in CSV. Default: a comma, semicolon, tab or |, detected from the"
              + " first line.")
  private @Nullable String delimiter;

  @Option(
      names = "--escape",
      paramLabel = "CHARACTER",
      description =
          "The character that escapes a quote inside a quoted CSV field: \" or \\. Default: \\ in"
              + " Spark's files, otherwise \".")
  private @Nullable String escape;

  @Option(
      names = "--header",
      paramLabel = "COLUMN",
      split = ",",
      description = "The names of the columns of CSV that has no header line.")
  private List<String> header = List.of();

  @Option(
      names = "--decimal-comma",
      description = "Read a comma in CSV numbers as the decimal separator, as in 1,5.")
  private boolean decimalComma;

  @Option(
      names = "--thousands",
      paramLabel = "CHARACTER",
      description = "The thousands separator in CSV numbers: a point, comma, space or apostrophe.")
  private @Nullable String thousands;

  @Option(
      names = "--null",
      paramLabel = "TEXT",
      description =
          "A text to read as null in every column of CSV or JSON. Repeat the option for several"
              + " texts.")
  private List<String> nulls = List.of();

  @Option(names = "--keep-nan", description = "Read NaN in CSV or JSON as a float instead of null.")
  private boolean keepNan;

  @Option(
      names = "--unescape-formulas",
      description = "Remove the ' that vicinal export puts before a text such as =1+1 in CSV.")
  private boolean escapedFormulas;

  FileOptions fileOptions() {
    if (delimiter != null && !delimiter.matches("[^\"\\r\\n#]|\\\\t")) {
      throw ImportFlags.invalid(
          "--delimiter " + delimiter + "; expected one character, or \\t for a tab");
    }
    if (escape != null && !escape.matches("[\"\\\\]")) {
      throw ImportFlags.invalid("--escape " + escape + "; expected \" or \\");
    }
    if (Set.copyOf(header).size() < header.size()) {
      throw ImportFlags.invalid("--header " + header + "; expected each name once");
    }
    return new FileOptions(
        Optional.ofNullable(format)
            .map(name -> ImportFlags.constant("--format", FileKind.class, name)),
        charset(),
        Optional.ofNullable(delimiter).map(text -> text.length() > 1 ? '\t' : text.charAt(0)),
        Optional.ofNullable(escape).map(text -> text.charAt(0)),
        header,
        new FileOptions.Values(numberStyle(), Set.copyOf(nulls), escapedFormulas, keepNan),
        vectors.isEmpty() ? "vector" : vectors.get(0));
  }

  TableOptions tableOptions(TableOptions.Creation creation) {
    if (epochUnit != null && !EPOCH_UNITS.containsKey(epochUnit)) {
      throw ImportFlags.invalid("--epoch-unit " + epochUnit + "; expected s, ms, us or ns");
    }
    return new TableOptions(
        key, vectors, ignored, creation, Optional.ofNullable(epochUnit).map(EPOCH_UNITS::get));
  }

  private NumberStyle numberStyle() {
    if (thousands == null) {
      return decimalComma ? new NumberStyle(true, Optional.empty()) : NumberStyle.PLAIN;
    }
    if (!thousands.matches(decimalComma ? "[. ']" : "[., ']")) {
      throw ImportFlags.invalid(
          "--thousands "
              + thousands
              + "; expected a point, a space, an apostrophe, or a comma without --decimal-comma");
    }
    return new NumberStyle(decimalComma || thousands.equals("."), Optional.of(thousands.charAt(0)));
  }

  private Charset charset() {
    try {
      return Charset.forName(encoding);
    } catch (IllegalArgumentException unknown) {
      throw ImportFlags.invalid(
          "--encoding " + encoding + "; expected one such as UTF-8 or windows-1252");
    }
  }
}
