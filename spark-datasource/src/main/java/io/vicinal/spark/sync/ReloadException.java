package io.vicinal.spark.sync;

import io.vicinal.api.RecordId;

/** The changes of a source do not lead from its target to a table with unique keys. */
final class ReloadException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ReloadException(RecordId id) {
    super("the changes of key " + id + " do not match the records");
  }

  ReloadException(long expected, long found) {
    super("they lead to " + found + " records; expected " + expected);
  }
}
