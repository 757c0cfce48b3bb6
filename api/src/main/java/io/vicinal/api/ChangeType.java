package io.vicinal.api;

import java.util.Locale;

/** What a row of the changes in a {@link ChangeRange} says about the record of its id. */
public enum ChangeType {
  /** There was none; the row is the record as it is at the end. */
  INSERT,
  /** It differs; the row is the record as it was at the start. */
  UPDATE_PREIMAGE,
  /** It differs; the row is the record as it is at the end. */
  UPDATE_POSTIMAGE,
  /** There is none any more; the row is the record as it was at the start. */
  DELETE;

  /** How columns and documents spell it, as Spark and Delta Lake do: {@code update_preimage}. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
