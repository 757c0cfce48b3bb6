package io.vicinal.tools.cli;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.TypeNames;
import io.vicinal.server.cli.ColumnFlags;
import io.vicinal.tools.files.FileKind;
import io.vicinal.tools.files.FileOptions;
import io.vicinal.tools.files.NumberStyle;
import io.vicinal.tools.load.TableOptions;
import io.vicinal.tools.load.TextOptions;
import java.nio.charset.Charset;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The flags of {@code import} and {@code snapshot import} that describe the files and the table.
 */
final class ImportFlags {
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

  @Option(
      names = "--metric",
      paramLabel = "METRIC",
      description =
          "The metric of a new collection: cosine, euclidean, dot or manhattan. Default: cosine.")
  private @Nullable String metric;

  @Option(
      names = "--nullable-vectors",
      description = "Make the vector fields of a new collection nullable.")
  private boolean nullableVectors;

  @Option(
      names = "--type",
      paramLabel = "COLUMN:TYPE",
      description = "The type of a column of a new collection, as in zip:string.")
  private List<String> types = List.of();

  @Option(names = "--ignore", paramLabel = "COLUMN", description = "A column to leave out.")
  private List<String> ignored = List.of();

  @Option(
      names = "--shards",
      paramLabel = "N",
      description = "Number of shards of a new collection. Default: 1.")
  private @Nullable Integer shards;

  @Option(
      names = "--partition-key",
      paramLabel = "COLUMN",
      description = "The column that decides a record's shard in a new collection.")
  private @Nullable String partitionKey;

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

  @Mixin private final EmbedFlags embedding = new EmbedFlags();

  TextOptions textOptions() {
    return embedding.options();
  }

  FileOptions fileOptions() {
    if (delimiter != null && !delimiter.matches("[^\"\\r\\n#]|\\\\t")) {
      throw invalid("--delimiter " + delimiter + "; expected one character, or \\t for a tab");
    }
    if (escape != null && !escape.matches("[\"\\\\]")) {
      throw invalid("--escape " + escape + "; expected \" or \\");
    }
    if (Set.copyOf(header).size() < header.size()) {
      throw invalid("--header " + header + "; expected each name once");
    }
    return new FileOptions(
        Optional.ofNullable(format).map(name -> constant("--format", FileKind.class, name)),
        charset(),
        Optional.ofNullable(delimiter).map(text -> text.length() > 1 ? '\t' : text.charAt(0)),
        Optional.ofNullable(escape).map(text -> text.charAt(0)),
        header,
        new FileOptions.Values(numberStyle(), Set.copyOf(nulls), escapedFormulas, keepNan),
        vectors.isEmpty() ? "vector" : vectors.get(0));
  }

  TableOptions tableOptions() {
    if (epochUnit != null && !EPOCH_UNITS.containsKey(epochUnit)) {
      throw invalid("--epoch-unit " + epochUnit + "; expected s, ms, us or ns");
    }
    Map<String, AttributeType> declared = new LinkedHashMap<>();
    for (String text : types) {
      Attribute column = ColumnFlags.attribute("--type", text);
      declared.put(column.name(), column.type());
    }
    return new TableOptions(
        key,
        vectors,
        ignored,
        new TableOptions.Creation(
            Optional.ofNullable(metric).map(name -> constant("--metric", Metric.class, name)),
            nullableVectors,
            declared,
            Optional.ofNullable(shards),
            Optional.ofNullable(partitionKey)),
        Optional.ofNullable(epochUnit).map(EPOCH_UNITS::get));
  }

  private NumberStyle numberStyle() {
    if (thousands == null) {
      return decimalComma ? new NumberStyle(true, Optional.empty()) : NumberStyle.PLAIN;
    }
    if (!thousands.matches(decimalComma ? "[. ']" : "[., ']")) {
      throw invalid(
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
      throw invalid("--encoding " + encoding + "; expected one such as UTF-8 or windows-1252");
    }
  }

  static <T extends Enum<T>> T constant(String flag, Class<T> type, String name) {
    return ColumnFlags.of(flag, name, () -> TypeNames.parse(type, name));
  }

  static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "flag " + message);
  }
}
