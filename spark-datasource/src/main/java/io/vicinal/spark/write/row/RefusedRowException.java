package io.vicinal.spark.write.row;

import io.vicinal.api.VicinalException;
import org.jspecify.annotations.Nullable;

/** A row that its collection cannot hold. Nothing of it was written, and its task can go on. */
public final class RefusedRowException extends VicinalException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String key;
  private final String column;
  private final boolean lacksVector;

  /** For the row of a key, whose column is at fault for a reason. */
  public RefusedRowException(@Nullable String key, String column, VicinalException reason) {
    this(key, column, reason, false);
  }

  RefusedRowException(
      @Nullable String key, String column, VicinalException reason, boolean lacksVector) {
    super(reason.code(), String.valueOf(reason.getMessage()));
    this.key = key;
    this.column = column;
    this.lacksVector = lacksVector;
  }

  /** The id of the row as text, unless it is null. */
  public @Nullable String key() {
    return key;
  }

  /** The first column that is at fault. */
  public String column() {
    return column;
  }

  /** Whether the fault is a null in a vector field that is not nullable. */
  public boolean lacksVector() {
    return lacksVector;
  }
}
