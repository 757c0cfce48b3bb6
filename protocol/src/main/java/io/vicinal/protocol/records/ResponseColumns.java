package io.vicinal.protocol.records;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.ArrowSchemas;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;
import org.apache.arrow.vector.types.pojo.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a response has the columns that its reader is about to decode. Reads go by name in
 * the collection's present schema, which may be later than the reader's.
 */
public final class ResponseColumns {
  private ResponseColumns() {}

  /**
   * Refuses a response that lacks an expected column, or has it with another type. It may have more
   * columns, and more fields at the end of a struct.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the column
   */
  public static void require(Schema expected, Schema found) {
    Map<String, Field> byName = new HashMap<>();
    found.getFields().forEach(column -> byName.put(column.getName(), column));
    for (Field column : expected.getFields()) {
      Field other = byName.get(column.getName());
      if (other == null) {
        throw changed(column.getName(), "it was dropped or renamed");
      }
      if (!fits(column, other)) {
        throw changedType(column.getName());
      }
    }
  }

  /** The error of a reader who knows a column with a type that it no longer has. */
  public static VicinalException changedType(String column) {
    return changed(column, "its type has changed");
  }

  private static boolean fits(Field expected, Field found) {
    List<Field> children = expected.getChildren();
    List<Field> others = found.getChildren();
    if (!expected.getType().equals(found.getType())
        || !Objects.equals(declaredType(expected), declaredType(found))
        || isVector(expected) != isVector(found)
        || others.size() < children.size()) {
      return false;
    }
    boolean isStruct = expected.getType() instanceof ArrowType.Struct;
    for (int i = 0; i < children.size(); i++) {
      if ((isStruct && !children.get(i).getName().equals(others.get(i).getName()))
          || !fits(children.get(i), others.get(i))) {
        return false;
      }
    }
    return true;
  }

  private static @Nullable String declaredType(Field column) {
    return column.getMetadata().get(ArrowSchemas.TYPE);
  }

  private static boolean isVector(Field column) {
    return column.getMetadata().containsKey(ArrowSchemas.METRIC);
  }

  private static VicinalException changed(String column, String reason) {
    return new VicinalException(
        ErrorCode.UNKNOWN_FIELD,
        "Cannot read column '%s': %s; ask the database for the collection again"
            .formatted(column, reason));
  }
}
