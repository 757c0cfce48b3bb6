package io.vicinal.tools.cli;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.TypeNames;
import io.vicinal.server.cli.collection.ColumnFlags;
import io.vicinal.tools.files.FileOptions;
import io.vicinal.tools.load.TableOptions;
import io.vicinal.tools.load.TextOptions;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The flags of {@code import} and {@code snapshot import} that describe the files and the table.
 */
final class ImportFlags {
  @Mixin private final FileFlags files = new FileFlags();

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

  @Mixin private final EmbedFlags embedding = new EmbedFlags();

  TextOptions textOptions() {
    return embedding.options();
  }

  FileOptions fileOptions() {
    return files.fileOptions();
  }

  TableOptions tableOptions() {
    Map<String, AttributeType> declared = new LinkedHashMap<>();
    for (String text : types) {
      Attribute column = ColumnFlags.attribute("--type", text);
      declared.put(column.name(), column.type());
    }
    return files.tableOptions(
        new TableOptions.Creation(
            Optional.ofNullable(metric).map(name -> constant("--metric", Metric.class, name)),
            nullableVectors,
            declared,
            Optional.ofNullable(shards),
            Optional.ofNullable(partitionKey)));
  }

  static <T extends Enum<T>> T constant(String flag, Class<T> type, String name) {
    return ColumnFlags.of(flag, name, () -> TypeNames.parse(type, name));
  }

  static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_ARGUMENT, "flag " + message);
  }
}
