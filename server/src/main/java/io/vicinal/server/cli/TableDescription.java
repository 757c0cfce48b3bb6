package io.vicinal.server.cli;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Precision;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Printable;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.protocol.json.TypeNames;
import java.util.ArrayList;
import java.util.List;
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
              + (comment == null ? "" : "  -- " + comment);
      lines.add(
          "  " + name + " ".repeat(2 + Math.max(0, width - name.length())) + Printable.of(rest));
    }
    return lines;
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
