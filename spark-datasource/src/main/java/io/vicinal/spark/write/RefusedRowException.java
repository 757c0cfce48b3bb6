package io.vicinal.spark.write;

import io.vicinal.api.VicinalException;
import org.jspecify.annotations.Nullable;

/** A row that its collection cannot hold. Nothing of it was written, and its task can go on. */
final class RefusedRowException extends VicinalException {
  private static final long serialVersionUID = 1L;

  private final @Nullable String key;
  private final String column;

  RefusedRowException(@Nullable String key, String column, VicinalException reason) {
    super(reason.code(), String.valueOf(reason.getMessage()));
    this.key = key;
    this.column = column;
  }

  /** The id of the row as text, unless it is null. */
  @Nullable String key() {
    return key;
  }

  /** The first column that is at fault. */
  String column() {
    return column;
  }
}
