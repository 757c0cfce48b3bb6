package io.vicinal.core.rows;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Precision;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.shared.BackedDirectory;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.apache.arrow.vector.BigIntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.FieldType;
import org.apache.arrow.vector.types.pojo.Schema;

/**
 * The columns of a segment: those of a record, after the sequence number of its write.
 *
 * <p>A nullable vector field is stored as lists of variable size. A null in these takes four bytes,
 * and in the fixed-size lists of batches as much as a vector. Components have the field's
 * precision, in the growing segment as in files; in batches they are always float32.
 */
public final class SegmentSchema {
  /** The first column, with the sequence number of the write that a row came with. */
  public static final String SEQUENCE = "_seq";

  private SegmentSchema() {}

  /** The columns of a segment of a collection. */
  public static Schema of(CollectionSchema schema) {
    List<Field> columns = new ArrayList<>();
    columns.add(
        new Field(
            schema.systemColumn(SEQUENCE),
            FieldType.notNullable(new ArrowType.Int(Long.SIZE, true)),
            null));
    for (Field column : ArrowSchemas.records(schema).getFields()) {
      columns.add(schema.findVectorField(column.getName()).map(SegmentSchema::of).orElse(column));
    }
    return new Schema(columns);
  }

  private static Field of(VectorField field) {
    Field column = ArrowSchemas.storedVector(field);
    return field.nullable() ? ArrowSchemas.variableSize(column) : column;
  }

  /** The first field of precision float16 whose column in a segment's directory is of float32. */
  public static Optional<VectorField> unrounded(StorageDirectory segment, CollectionSchema schema) {
    List<Field> stored = RowsFile.fields(segment);
    return schema.vectorFields().stream()
        .filter(field ->
            field.precision() == Precision.FLOAT16
                && stored.contains(of(field.with(Precision.FLOAT32))))
        .findFirst();
  }

  /**
   * The columns of a segment that has these names, if it was written before the collection got its
   * last vector fields or attributes; otherwise all columns.
   */
  static Schema earlier(CollectionSchema schema, Set<String> names) {
    Set<String> added = new HashSet<>();
    added.addAll(addedLater(schema.vectorFields(), names));
    added.addAll(addedLater(schema.attributes(), names));
    return new Schema(
        of(schema).getFields().stream().filter(each -> !added.contains(each.getName())).toList());
  }

  /** Columns are added after the others of their kind, and are nullable. */
  private static List<String> addedLater(List<? extends TableColumn> columns, Set<String> stored) {
    int first = columns.size();
    while (first > 0
        && columns.get(first - 1).nullable()
        && !stored.contains(columns.get(first - 1).name())) {
      first--;
    }
    return columns.stream().skip(first).map(TableColumn::name).toList();
  }

  /** The column {@value #SEQUENCE} of a segment's rows. */
  public static BigIntVector sequenceNumbers(VectorSchemaRoot rows) {
    return (BigIntVector) rows.getVector(0);
  }

  /** Whether the segment in a directory was written before its version got all its columns. */
  public static boolean lacksColumns(StorageDirectory segment, CollectionSchema schema) {
    return RowsFile.columns(BackedDirectory.of(segment)).size() < of(schema).getFields().size();
  }
}
