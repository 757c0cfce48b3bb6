package io.vicinal.server.cli;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Printable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** The records of a REST answer as a table for people. */
final class TextTable {
  private static final int WIDEST_CELL = 60;

  /** Its place in a record, whose attribute may be named as a key of the record is. */
  private record Column(String group, String name) {
    String cell(JsonNode row) {
      JsonNode value = (group.isEmpty() ? row : row.path(group)).path(name);
      String text = Printable.of(value.isContainerNode() ? value.toString() : value.asText());
      // Ids stay whole, to be copied.
      return group.isEmpty() || width(text) <= WIDEST_CELL
          ? text
          : text.substring(0, text.offsetByCodePoints(0, WIDEST_CELL - 3)) + "...";
    }
  }

  private TextTable() {}

  /** A header and a line for each object of an array, with control characters escaped. */
  static List<String> of(JsonNode rows) {
    return of(rows, columns(rows));
  }

  /** As above, with the columns in the schema's order, and the key only as the id. */
  static List<String> ofRecords(JsonNode rows, CollectionSchema schema) {
    List<String> order = schema.layout().order();
    return of(
        rows,
        columns(rows).stream()
            .filter(column -> column.group().isEmpty() || !column.name().equals(schema.idColumn()))
            .sorted(
                Comparator.comparingInt(
                    column -> column.group().isEmpty() ? -1 : order.indexOf(column.name())))
            .toList());
  }

  private static List<String> of(JsonNode rows, Collection<Column> columns) {
    if (rows.isEmpty()) {
      return List.of("no records");
    }
    List<StringBuilder> lines =
        Stream.generate(StringBuilder::new).limit(rows.size() + 1L).toList();
    for (Column column : columns) {
      List<String> cells = new ArrayList<>(List.of(Printable.of(column.name())));
      rows.forEach(row -> cells.add(column.cell(row)));
      int widest = cells.stream().mapToInt(TextTable::width).max().orElseThrow();
      for (int i = 0; i < cells.size(); i++) {
        lines.get(i).append(cells.get(i)).append(" ".repeat(widest - width(cells.get(i)) + 2));
      }
    }
    return lines.stream().map(line -> line.toString().stripTrailing()).toList();
  }

  private static Set<Column> columns(JsonNode rows) {
    Set<Column> columns = new LinkedHashSet<>();
    for (JsonNode row : rows) {
      for (Map.Entry<String, JsonNode> key : row.properties()) {
        if (key.getValue().isObject()) {
          key.getValue()
              .fieldNames()
              .forEachRemaining(name -> columns.add(new Column(key.getKey(), name)));
        } else {
          columns.add(new Column("", key.getKey()));
        }
      }
    }
    return columns;
  }

  private static int width(String text) {
    return text.codePointCount(0, text.length());
  }
}
