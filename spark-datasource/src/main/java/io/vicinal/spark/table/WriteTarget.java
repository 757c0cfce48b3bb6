package io.vicinal.spark.table;

import io.vicinal.spark.columns.SparkTypes;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A table as Spark writes to it. Every column is nullable here: Spark would otherwise refuse a null
 * on its own, in words that do not name the record, and whatever the option {@code on-error} says.
 */
sealed class WriteTarget extends VicinalTable permits LoadedTarget {
  private final VicinalTable table;
  private final PlannedWrite planned;

  WriteTarget(VicinalTable table, PlannedWrite planned) {
    super(table);
    this.table = table;
    this.planned = planned;
  }

  PlannedWrite planned() {
    return planned;
  }

  @Override
  boolean awaitsRules() {
    return this instanceof LoadedTarget;
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(shown().asNullable());
  }

  @Override
  public WriteBuilder newWriteBuilder(LogicalWriteInfo info) {
    return table.newWriteBuilder(info, planned);
  }

  @Override
  CaseInsensitiveStringMap merged(CaseInsensitiveStringMap overriding) {
    return table.merged(overriding);
  }
}
