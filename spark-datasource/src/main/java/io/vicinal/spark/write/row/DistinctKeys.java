package io.vicinal.spark.write.row;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.RecordId;
import io.vicinal.api.VicinalException;
import java.util.HashSet;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.util.TypeUtils;
import org.apache.spark.sql.types.DataType;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;
import scala.math.Ordering;

/**
 * Fails a task that has two chunks with one key. Its rows are those of a {@code ShuffledWrite}, so
 * such chunks are in one run of keys that Spark sorts as equal, and only that run is kept. It has
 * several ids only under a collation, which the rows of a stream may have.
 */
public final class DistinctKeys {
  private final String collection;
  private final KeyPart[] parts;
  private final Set<RecordId> run = new HashSet<>();

  public DistinctKeys(String collection, CollectionSchema schema, StructType columns) {
    RowColumns found = RowColumns.of(schema, columns);
    this.collection = collection;
    this.parts =
        schema.key().columns().stream()
            .map(found::ordinal)
            .map(ordinal -> new KeyPart(ordinal, found.at(ordinal).dataType()))
            .toArray(KeyPart[]::new);
  }

  /** Takes the next valid row, and the id that it makes. */
  public void add(InternalRow row, RecordId id) {
    for (KeyPart part : parts) {
      if (part.advance(row)) {
        run.clear();
      }
    }
    if (!run.add(id)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("Cannot replace documents in '%s': several rows have the key %s, so versions would"
                  + " mix; expected only the latest version of a document in a job or micro-batch")
              .formatted(collection, Printable.of(id.toString())));
    }
  }

  /** One column of the key, with its value in the present run. */
  private static final class KeyPart {
    private final int ordinal;
    private final DataType type;
    private final Ordering<Object> order;
    private @Nullable Object value;

    KeyPart(int ordinal, DataType type) {
      this.ordinal = ordinal;
      this.type = type;
      this.order = TypeUtils.getInterpretedOrdering(type);
    }

    /** Moves on to a row, and says whether that has another value. */
    boolean advance(InternalRow row) {
      Object next = row.get(ordinal, type);
      if (value != null && order.equiv(value, next)) {
        return false;
      }
      value = InternalRow.copyValue(next);
      return true;
    }
  }
}
