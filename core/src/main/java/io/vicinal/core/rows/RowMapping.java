package io.vicinal.core.rows;

import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.arrow.ColumnMapping;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * Says how the rows of a segment are read in another version of their schema. Immutable.
 *
 * @param target that version
 * @param columns those of {@link SegmentSchema}, in their order
 */
public record RowMapping(SchemaRef target, List<ColumnMapping> columns) {
  public static RowMapping of(SchemaMapping mapping) {
    ColumnMapping sequence =
        ColumnMapping.renamed(
            mapping.source().schema().systemColumn(SegmentSchema.SEQUENCE),
            SegmentSchema.of(mapping.target().schema()).getFields().get(0));
    return new RowMapping(
        mapping.target().ref(),
        Stream.concat(Stream.of(sequence), ColumnMapping.ofStoredRecords(mapping).stream())
            .toList());
  }

  /** Whether a column has the name, type and values that the segment stores. */
  public boolean isUnchanged(String column) {
    return columns.stream()
        .anyMatch(each -> each.isUnchanged() && each.field().getName().equals(column));
  }

  /** The name under which the segment stores a column, unless it lacks it or it was widened. */
  public Optional<String> unconverted(String column) {
    for (ColumnMapping each : columns) {
      if (each.field().getName().equals(column)) {
        return each.readsValues() ? Optional.empty() : each.source();
      }
    }
    return Optional.empty();
  }

  /** Those of some columns that the segment stores as they are, under its names. */
  List<Field> stored(List<Field> wanted) {
    return wanted.stream()
        .flatMap(column ->
            unconverted(column.getName())
                .map(name -> new Field(name, column.getFieldType(), column.getChildren()))
                .stream())
        .toList();
  }
}
