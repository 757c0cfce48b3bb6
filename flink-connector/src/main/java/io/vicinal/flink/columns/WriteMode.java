package io.vicinal.flink.columns;

/** What a row that is inserted or updated does to the record of its key. */
public enum WriteMode {
  /** Replaces all of it, or inserts it. */
  UPSERT,
  /** Changes the fields that are columns, if there is a record; a null removes an attribute. */
  PATCH
}
