package io.vicinal.spark.table;

import io.vicinal.api.Snapshot;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.read.LocalRows;
import java.util.List;
import java.util.Set;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.GenericInternalRow;
import org.apache.spark.sql.catalyst.util.DateTimeUtils;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.apache.spark.unsafe.types.UTF8String;

/** The metadata table {@code TABLE.snapshots}: those of a collection, the oldest first. */
public record SnapshotsTable(VicinalTable table) implements SupportsRead {
  public static final String NAME = "snapshots";

  private static final StructType COLUMNS =
      new StructType()
          .add("name", DataTypes.StringType, false)
          .add("created_at", DataTypes.TimestampType, false)
          .add("expires_at", DataTypes.TimestampType, true)
          .add("records", DataTypes.LongType, false)
          .add("sequence_number", DataTypes.LongType, false);

  /** Some snapshots, in the columns of this table. */
  static LocalRows rows(List<Snapshot> snapshots) {
    return new LocalRows(COLUMNS, snapshots.stream().map(SnapshotsTable::row).toList());
  }

  private static InternalRow row(Snapshot snapshot) {
    return new GenericInternalRow(
        new Object[] {
          UTF8String.fromString(snapshot.name()),
          DateTimeUtils.instantToMicros(snapshot.createdAt()),
          snapshot.expiresAt().map(DateTimeUtils::instantToMicros).orElse(null),
          snapshot.records(),
          snapshot.sequenceNumber()
        });
  }

  @Override
  public String name() {
    return table.name() + "." + NAME;
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(COLUMNS);
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    return () -> rows(table.collection().open().snapshots());
  }
}
