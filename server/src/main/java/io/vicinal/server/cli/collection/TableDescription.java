package io.vicinal.server.cli.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Expiry;
import io.vicinal.api.Precision;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.protocol.json.TypeNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A collection's table for people: a line for each column, in their order. */
public final class TableDescription {
  private static final int WIDEST_ALIGNED_NAME = 32;

  private TableDescription() {}

  /** The lines, indented, with control characters escaped. */
  public static List<String> lines(CollectionSchema schema) {
    int width =
        schema.layout().order().stream()
            .mapToInt(name -> Math.min(Printable.of(name).length(), WIDEST_ALIGNED_NAME))
            .max()
            .orElseThrow();
    List<String> lines = new ArrayList<>();
    for (TableColumn column : schema.columns()) {
      String name = Printable.of(column.name());
      String comment = schema.layout().comments().get(column.name());
      String rest =
          declaration(column, schema.key())
              + (schema.partitionKey().equals(Optional.of(column.name())) ? ", partition key" : "")
              + roles(column.name(), schema.layout().properties())
              + (comment == null ? "" : "  -- " + comment);
      lines.add(
          "  " + name + " ".repeat(2 + Math.max(0, width - name.length())) + Printable.of(rest));
    }
    return lines;
  }

  /** By the properties as they are stored, which need not be valid. */
  private static String roles(String column, Map<String, String> properties) {
    StringBuilder roles = new StringBuilder();
    if (properties.containsKey(ChunkingProperties.TEXT)) {
      String tokens =
          properties.getOrDefault(
              ChunkingProperties.TOKENS, Integer.toString(Chunking.DEFAULT_TOKENS));
      Map.of(
              ChunkingProperties.TEXT, ", split into chunks of at most " + tokens + " tokens",
              ChunkingProperties.VECTOR, ", embeds the chunk",
              ChunkingProperties.START, ", start of the chunk",
              ChunkingProperties.END, ", end of the chunk")
          .forEach((key, role) -> roles.append(column.equals(properties.get(key)) ? role : ""));
      roles.append(column.equals(Chunking.DIGEST) ? ", ties the vector to the text" : "");
    }
    String model = properties.get(EmbeddingModel.property(column));
    if (model != null) {
      roles.append(", model ").append(model);
    }
    Optional.ofNullable(properties.get(ColumnProperties.source(column)))
        .filter(any -> !column.equals(properties.get(ChunkingProperties.VECTOR)))
        .ifPresent(source -> roles.append(", embeds ").append(source));
    if (Boolean.parseBoolean(properties.get(ColumnProperties.incomplete(column)))) {
      roles.append(", incomplete until its backfill ends");
    }
    if (column.equals(properties.get(Expiry.COLUMN)) && properties.containsKey(Expiry.AFTER)) {
      roles.append(", expires the record after ").append(properties.get(Expiry.AFTER));
    }
    return roles.toString();
  }

  private static String declaration(TableColumn column, PrimaryKey key) {
    if (column instanceof VectorField field) {
      return "vector of %s %s, %s%s%s"
          .formatted(
              field.dimension(),
              TypeNames.ofConstant(field.elementType()),
              TypeNames.ofConstant(field.metric()),
              field.precision() == Precision.FLOAT16 ? ", stored as float16" : "",
              field.nullable() ? ", nullable" : "");
    }
    if (!(column instanceof Attribute attribute)) {
      return "sparse vector";
    }
    String type = TypeText.format(attribute.type());
    int position = key.names().indexOf(column.name());
    if (position < 0) {
      return type + (column.nullable() ? "" : ", not null");
    }
    return type + ", primary key" + (key.names().size() > 1 ? " " + (position + 1) : "");
  }
}
