package io.vicinal.spark.table;

import io.vicinal.api.ChangeRange;
import io.vicinal.arrow.ChangeColumns;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.ColumnTable;
import io.vicinal.spark.read.ChangeScan;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The changes of a collection.
 *
 * @param range of a batch; the stream {@code TABLE.changes} has none
 */
public record ChangesTable(VicinalTable table, Optional<ChangeRange> range)
    implements ColumnTable, SupportsRead {
  /** The last part of its name. */
  public static final String NAME = "changes";

  /** The stream. */
  public ChangesTable(VicinalTable table) {
    this(table, Optional.empty());
  }

  @Override
  public String name() {
    return table.name() + "." + NAME;
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(fields());
  }

  @Override
  public Set<TableCapability> capabilities() {
    // The scan refuses the other kind of read, and says what to write instead.
    return Set.of(TableCapability.BATCH_READ, TableCapability.MICRO_BATCH_READ);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    CaseInsensitiveStringMap all = TableOption.merge(table.defaults(), options);
    return new ChangeScan(table.collection(), fields(), range, all).builder();
  }

  private StructType fields() {
    return SparkTypes.changes(
        table.collection().schema(), table.shown(), ChangeColumns.SEQUENCE_NUMBER);
  }
}
