package io.vicinal.server.cli.read;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.TableColumn;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/** The records of a REST answer as a table for people. */
final class TextTable {
  private static final int WIDEST_CELL = 60;
  private static final int MOST_DECIMALS = 38;
  private static final String NULL = "NULL";
  private static final String HIGHLIGHTS = "highlights";

  /** Its place in a record, whose attribute may be named as a key of the record is. */
  private record Column(String head, String group, String name) {
    String cell(JsonNode row) {
      JsonNode value = (group.isEmpty() ? row : row.path(group)).path(name);
      String text =
          Printable.of(
              group.equals(HIGHLIGHTS)
                  ? Excerpt.of(row.path("attributes").path(name), value)
                  : text(value));
      // Ids stay whole, to be copied.
      return group.isEmpty() || width(text) <= WIDEST_CELL
          ? text
          : text.substring(0, text.offsetByCodePoints(0, WIDEST_CELL - 3)) + "...";
    }
  }

  private TextTable() {}

  /** The string "NULL" keeps its quotes, and a small decimal gets no exponent. */
  private static String text(JsonNode value) {
    if (value.isBigDecimal() && value.decimalValue().scale() <= MOST_DECIMALS) {
      return value.decimalValue().scale() < 0
          ? value.asText()
          : value.decimalValue().toPlainString();
    }
    boolean quoted = value.isContainerNode() || NULL.equals(value.textValue());
    return quoted ? value.toString() : value.asText(NULL);
  }

  /** The values of a facet with their counts, and last the records that have none. */
  static List<String> ofFacet(JsonNode facet) {
    ArrayNode rows = facet.path("values").deepCopy();
    if (facet.path("missing").asLong() > 0) {
      rows.addObject().set("count", facet.path("missing"));
    }
    return of(rows, List.of(new Column("value", "", "value"), new Column("count", "", "count")));
  }

  /**
   * Records or neighbors: the id, any distance or score, and the fields as named, or else as
   * declared.
   */
  static List<String> ofRecords(JsonNode rows, CollectionSchema schema, Projection fields) {
    List<Column> columns = new ArrayList<>(List.of(new Column(schema.idColumn(), "", "id")));
    for (String key : List.of("distance", "score")) {
      if (rows.path(0).has(key)) {
        columns.add(new Column(schema.systemColumn(key), "", key));
      }
    }
    Set<String> shown = fields.allFields(schema);
    List<TableColumn> ordered = new ArrayList<>(schema.columns());
    // Stable; the columns of a composite key are shown unasked, and come first then.
    ordered.sort(Comparator.comparingInt(column -> fields.names().indexOf(column.name())));
    for (TableColumn column : ordered) {
      if (rows.path(0).path(HIGHLIGHTS).has(column.name())) {
        columns.add(new Column(column.name(), HIGHLIGHTS, column.name()));
      } else if (shown.contains(column.name())) {
        String group = column instanceof Attribute ? "attributes" : "vectors";
        columns.add(new Column(column.name(), group, column.name()));
      }
    }
    return of(rows, columns);
  }

  /** A header and a line for each object of an array, with control characters escaped. */
  private static List<String> of(JsonNode rows, List<Column> columns) {
    if (rows.isEmpty()) {
      return List.of("no records");
    }
    List<StringBuilder> lines =
        Stream.generate(StringBuilder::new).limit(rows.size() + 1L).toList();
    for (Column column : columns) {
      List<String> cells = new ArrayList<>(List.of(Printable.of(column.head())));
      rows.forEach(row -> cells.add(column.cell(row)));
      int widest = cells.stream().mapToInt(TextTable::width).max().orElseThrow();
      for (int i = 0; i < cells.size(); i++) {
        lines.get(i).append(cells.get(i)).append(" ".repeat(widest - width(cells.get(i)) + 2));
      }
    }
    return lines.stream().map(line -> line.toString().stripTrailing()).toList();
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }
}
