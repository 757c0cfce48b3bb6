package io.vicinal.tools.cli;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Existing;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.arrow.ColumnNames;
import io.vicinal.protocol.json.NearestName;
import io.vicinal.tools.anonymize.Rule;
import io.vicinal.tools.export.ExportFormat;
import io.vicinal.tools.files.FileKind;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** Holds the arguments of {@code export} and {@code snapshot export}. */
final class ExportFlags {
  @Mixin private final AnonymizeFlags hidden = new AnonymizeFlags();

  @Parameters(
      index = "0",
      paramLabel = "COLLECTION[@SNAPSHOT]",
      description = "The collection or snapshot to export.")
  private String name;

  @Parameters(index = "1", paramLabel = "FILE", description = "The file to write.")
  private Path file;

  @Option(names = "--overwrite", description = "Overwrite the file if it exists.")
  private boolean overwrite;

  @Option(names = "--format", paramLabel = "FORMAT", description = "parquet, jsonl or csv.")
  private @Nullable String format;

  @Option(
      names = "--filter",
      paramLabel = "SQL",
      description = "Export only the records that match this condition.")
  private @Nullable String filter;

  @Option(
      names = {"--columns", "--fields"},
      paramLabel = "COLUMN",
      split = ",",
      description = "Export only these columns, in this order. The primary key is always exported.")
  private List<String> columns = List.of();

  @Option(
      names = "--no-escape-formulas",
      description =
          "In CSV, do not put a ' before text that a spreadsheet would run as a formula, such as"
              + " =1+1.")
  private boolean verbatim;

  String name() {
    return name;
  }

  Path file() {
    return file;
  }

  Existing existing() {
    return overwrite ? Existing.REPLACED : Existing.KEPT;
  }

  ExportFormat format(Supplier<FileKind> byDefault) {
    return new ExportFormat(
        format == null ? byDefault.get() : ImportFlags.constant("--format", FileKind.class, format),
        !verbatim);
  }

  Optional<Filter> filter() {
    return Optional.ofNullable(filter).map(FilterParser::parse);
  }

  List<Rule> rules() {
    return hidden.rules();
  }

  /** The columns to export, as the schema spells them. */
  List<String> columns(CollectionSchema schema) {
    List<String> all = schema.layout().order();
    if (columns.isEmpty()) {
      return all;
    }
    List<String> chosen = columns.stream().map(each -> column(each, all)).distinct().toList();
    Stream<String> key = schema.key().names().stream().filter(each -> !chosen.contains(each));
    return Stream.concat(key, chosen.stream()).toList();
  }

  private String column(String given, List<String> all) {
    return ColumnNames.match(given, all)
        .or(() -> ColumnNames.match(given.strip(), all))
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "Cannot export column '%s', which %s lacks; %s"
                    .formatted(given, name, NearestName.hint(given, all))));
  }
}
