package io.vicinal.formats.encoding;

/** Names the fields that Debezium's {@code ExtractNewRecordState} adds to a flattened row. */
public final class FlatteningFields {
  /** The flag that marks a delete. */
  public static final String DELETED = "__deleted";

  /** The operation, which the transformation adds on request. */
  public static final String OPERATION = "__op";

  private FlatteningFields() {}
}
