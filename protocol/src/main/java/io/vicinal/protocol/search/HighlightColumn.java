package io.vicinal.protocol.search;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Highlight;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;

/**
 * Maps the highlights of neighbors to a column of Arrow batches and back, and to the same shape in
 * JSON. Immutable.
 *
 * <pre>{@code
 * _highlights: struct<COLUMN: list<struct<start: int32, end: int32>>, …>
 * }</pre>
 */
public final class HighlightColumn {
  private static final String NAME = "_highlights";
  private static final String KEY = "highlights";
  private static final String START = "start";
  private static final String END = "end";

  private final String name;
  private final List<String> columns;

  /** That of a search which highlights these text columns. Without any, it does not exist. */
  public HighlightColumn(CollectionSchema schema, List<String> columns) {
    this.name = schema.systemColumn(NAME);
    this.columns = List.copyOf(columns);
  }

  /** The column, if it exists. */
  public List<Field> fields() {
    if (columns.isEmpty()) {
      return List.of();
    }
    ArrowType offset = new ArrowType.Int(Integer.SIZE, true);
    List<Field> ends = List.of(field(START, offset, List.of()), field(END, offset, List.of()));
    List<Field> range = List.of(field("item", ArrowType.Struct.INSTANCE, ends));
    List<Field> lists =
        columns.stream().map(column -> field(column, ArrowType.List.INSTANCE, range)).toList();
    return List.of(field(name, ArrowType.Struct.INSTANCE, lists));
  }

  private static Field field(String name, ArrowType type, List<Field> children) {
    return new Field(name, FieldType.notNullable(type), children);
  }

  /** About the bytes that a neighbor's highlights take in a batch. */
  public static long bytes(Map<String, List<Highlight>> highlights) {
    long bytes = 0;
    for (List<Highlight> ranges : highlights.values()) {
      bytes += 2L * Integer.BYTES * ranges.size();
    }
    return bytes;
  }

  /** Writes those of a neighbor. The rows of a batch are written in ascending order. */
  public void write(VectorSchemaRoot batch, int row, Map<String, List<Highlight>> highlights) {
    for (String column : columns) {
      ((StructVector) batch.getVector(name)).setIndexDefined(row);
      ListVector list = list(batch, column);
      StructVector ranges = (StructVector) list.getDataVector();
      int first = list.startNewValue(row);
      int next = first;
      for (Highlight range : highlights.getOrDefault(column, List.of())) {
        ranges.setIndexDefined(next);
        ranges.getChild(START, IntVector.class).setSafe(next, range.start());
        ranges.getChild(END, IntVector.class).setSafe(next++, range.end());
      }
      list.endValue(row, next - first);
    }
  }

  /** Those of the neighbor in a row. */
  public Map<String, List<Highlight>> read(VectorSchemaRoot batch, int row) {
    if (columns.isEmpty()) {
      return Map.of();
    }
    Map<String, List<Highlight>> highlights = new HashMap<>();
    for (String column : columns) {
      ListVector list = list(batch, column);
      IntVector starts = ((StructVector) list.getDataVector()).getChild(START, IntVector.class);
      IntVector ends = ((StructVector) list.getDataVector()).getChild(END, IntVector.class);
      List<Highlight> ranges = new ArrayList<>();
      for (int i = list.getElementStartIndex(row); i < list.getElementEndIndex(row); i++) {
        ranges.add(new Highlight(starts.get(i), ends.get(i)));
      }
      highlights.put(column, List.copyOf(ranges));
    }
    return Collections.unmodifiableMap(highlights);
  }

  private ListVector list(VectorSchemaRoot batch, String column) {
    return ((StructVector) batch.getVector(name)).getChild(column, ListVector.class);
  }

  /** Adds the key {@value #KEY} to the JSON of a neighbor, if they were asked for. */
  static void put(ObjectNode neighbor, Map<String, List<Highlight>> highlights) {
    if (highlights.isEmpty()) {
      return;
    }
    ObjectNode json = neighbor.putObject(KEY);
    new TreeMap<>(highlights)
        .forEach((column, ranges) -> {
          ArrayNode list = json.putArray(column);
          ranges.forEach(each -> list.addObject().put(START, each.start()).put(END, each.end()));
        });
  }
}
