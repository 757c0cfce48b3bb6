package io.vicinal.formats;

/** Names the fields that Debezium's {@code ExtractNewRecordState} adds to a flattened row. */
final class FlatteningFields {
  /** The flag that marks a delete. */
  static final String DELETED = "__deleted";

  /** The operation, which the transformation adds on request. */
  static final String OPERATION = "__op";

  private FlatteningFields() {}
}
