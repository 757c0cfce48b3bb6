package io.vicinal.arrow;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.convert.Numbers;
import io.vicinal.api.internal.request.RequestMeter;
import java.time.DateTimeException;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.BaseFixedWidthVector;
import org.apache.arrow.vector.BaseIntVector;
import org.apache.arrow.vector.BaseLargeVariableWidthVector;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.DensityAwareVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.LargeVarCharVector;
import org.apache.arrow.vector.UInt8Vector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.FixedSizeListVector;
import org.apache.arrow.vector.dictionary.DictionaryProvider;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.jspecify.annotations.Nullable;

/**
 * Turns the columns of a batch that somebody else wrote into the layout of {@link ArrowSchemas}.
 * For one batch and one thread.
 *
 * <p>Memory is moved where the type is right. Vectors, integers and large strings are copied
 * without an object for each value. All else goes through {@link ValueConversion}.
 */
public final class ColumnConversion {
  /** Copies one row of a column to another. */
  interface RowCopier {
    void copy(int row);
  }

  private final ForeignValues values;
  private final int rows;
  private final BufferAllocator allocator;

  /** The conversion of a batch, whose encoded columns refer to these dictionaries. */
  public ColumnConversion(
      VectorSchemaRoot batch, DictionaryProvider dictionaries, BufferAllocator allocator) {
    long bytes = batch.getFieldVectors().stream().mapToLong(ColumnConversion::bytes).sum();
    this.values = new ForeignValues(dictionaries, bytes);
    this.rows = batch.getRowCount();
    this.allocator = allocator;
  }

  /**
   * A column of the expected type with the values of the source, which is empty afterwards if its
   * memory could be moved. The caller closes it.
   *
   * @param owner names a row in messages, as in "record 42"
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} or {@link ErrorCode#INVALID_RECORD},
   *     naming the first value that does not fit; {@link ErrorCode#TOO_LARGE}
   */
  public FieldVector convert(FieldVector source, Field expected, IntFunction<String> owner) {
    FieldVector target = expected.createVector(allocator);
    try {
      if (isMovable(source, expected)) {
        source.makeTransferPair(target).transfer();
        return target;
      }
      RequestMeter.current().take(rows * ColumnWidth.of(expected));
      if (target instanceof DensityAwareVector variable) {
        // Arrow would otherwise expect five elements for each one, at every level.
        variable.setInitialCapacity(rows, 1);
      } else {
        target.setInitialCapacity(rows);
      }
      target.allocateNew();
      copy(
          copier(source, expected, target),
          row -> owner.apply(row) + ", column '" + expected.getName() + "': ");
      target.setValueCount(rows);
      return target;
    } catch (RuntimeException | Error e) {
      target.close();
      throw e;
    }
  }

  /**
   * Refuses a column that holds other values than the one expected: names, metadata and nullability
   * aside.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public static void checkType(Field found, Field expected) {
    if (isEncoded(found)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "column '"
              + expected.getName()
              + "' is dictionary-encoded; expected "
              + describe(expected)
              + ": decode it before sending");
    }
    if (!sameType(found, expected)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "column '"
              + expected.getName()
              + "' has the Arrow type "
              + describe(found)
              + "; expected "
              + describe(expected));
    }
  }

  private void copy(RowCopier copier, IntFunction<String> place) {
    for (int row = 0; row < rows; row++) {
      try {
        copier.copy(row);
      } catch (VicinalException e) {
        throw new VicinalException(e.code(), place.apply(row) + e.getMessage(), e);
      } catch (IndexOutOfBoundsException | DateTimeException e) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            place.apply(row)
                + e.getMessage()
                + "; expected a value in the range of its type and its buffers",
            e);
      }
    }
  }

  private RowCopier copier(FieldVector source, Field expected, FieldVector target) {
    if (target instanceof FixedSizeListVector vectors) {
      return new VectorConversion(source, values, vectors);
    }
    AttributeType type = TableInference.type(expected);
    if (source instanceof LargeVarCharVector
        && target instanceof VarCharVector texts
        && type != LogicalType.UUID) {
      return row -> copyBytes(source, texts, row);
    }
    if (source instanceof BaseIntVector integers
        && !isEncoded(source.getField())
        && target instanceof BaseIntVector copies) {
      return row -> copyInteger(integers, type, copies, row);
    }
    if (type == LogicalType.VARIANT && ArrowTypes.hasVariantParts(source.getField())) {
      return row -> write(type, target, row, values.variant(source, row));
    }
    if (TableInference.isSparse(expected)) {
      // Its components are rounded, as those of dense vectors are.
      return row -> write(type, target, row, JsonText.convert(type, values.read(source, row)));
    }
    return row -> write(type, target, row, ValueConversion.convert(type, values.read(source, row)));
  }

  private static void write(
      AttributeType type, FieldVector target, int row, @Nullable Object value) {
    if (value != null) {
      ColumnValues.write(type, target, row, value);
    }
  }

  private static void copyBytes(FieldVector source, BaseVariableWidthVector target, int row) {
    // Also of a null, so that ranges cannot overlap.
    Range range = Range.ofBytes(source, row);
    if (!source.isNull(row)) {
      int start = Math.toIntExact(range.start());
      target.setSafe(row, 1, start, start + range.length(), source.getDataBuffer());
    }
  }

  private void copyInteger(
      BaseIntVector source, AttributeType type, BaseIntVector target, int row) {
    if (source.isNull(row)) {
      return;
    }
    long number = source.getValueAsLong(row);
    if (!Numbers.fits(number, Numbers.bits(type))
        || (number < 0 && source instanceof UInt8Vector)) {
      throw ValueConversion.refusal(values.read(source, row), ValueConversion.expected(type));
    }
    target.setWithPossibleTruncate(row, number);
  }

  private static boolean isMovable(FieldVector source, Field expected) {
    return !isEncoded(source.getField())
        && sameType(source.getField(), expected)
        && !hasUuid(expected)
        && !TensorLayout.isPermuted(source.getField())
        && !(source instanceof FixedSizeListVector vectors && hasNullComponent(vectors));
  }

  /** A UUID is stored in lower case. */
  private static boolean hasUuid(Field column) {
    return "uuid".equals(column.getMetadata().get(ArrowSchemas.TYPE))
        || column.getChildren().stream().anyMatch(ColumnConversion::hasUuid);
  }

  private static boolean hasNullComponent(FixedSizeListVector vectors) {
    FieldVector components = vectors.getDataVector();
    if (components.getNullCount() == 0) {
      return false;
    }
    for (int row = 0; row < vectors.getValueCount(); row++) {
      for (int i = 0; i < vectors.getListSize() && !vectors.isNull(row); i++) {
        if (components.isNull(row * vectors.getListSize() + i)) {
          return true;
        }
      }
    }
    return false;
  }

  /** By the buffers, since the offsets in them are not checked yet. */
  private static long bytes(FieldVector column) {
    boolean flat =
        column instanceof BaseFixedWidthVector
            || column instanceof BaseVariableWidthVector
            || column instanceof BaseLargeVariableWidthVector;
    return flat
        ? column.getDataBuffer().capacity()
        : column.getChildrenFromFields().stream().mapToLong(ColumnConversion::bytes).sum();
  }

  /** Whether a column, or the elements of its lists, are indexes into a dictionary. */
  private static boolean isEncoded(Field column) {
    return column.getDictionary() != null
        || column.getChildren().stream().anyMatch(ColumnConversion::isEncoded);
  }

  private static boolean sameType(Field found, Field expected) {
    if (!found.getType().equals(expected.getType())
        || found.getChildren().size() != expected.getChildren().size()) {
      return false;
    }
    // The children of a struct are found by name, the only one of a list by whatever name it has.
    boolean named = expected.getType() instanceof ArrowType.Struct;
    for (int i = 0; i < found.getChildren().size(); i++) {
      String name = expected.getChildren().get(i).getName();
      if (named && !found.getChildren().get(i).getName().equals(name)) {
        return false;
      }
      if (!sameType(found.getChildren().get(i), expected.getChildren().get(i))) {
        return false;
      }
    }
    return true;
  }

  private static String describe(Field field) {
    if (field.getChildren().isEmpty()) {
      return field.getType().toString();
    }
    boolean named = field.getType() instanceof ArrowType.Struct;
    return field.getChildren().stream()
        .map(child -> (named ? child.getName() + ": " : "") + describe(child))
        .collect(Collectors.joining(", ", field.getType() + "<", ">"));
  }
}
