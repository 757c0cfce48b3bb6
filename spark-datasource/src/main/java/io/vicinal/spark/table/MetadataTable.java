package io.vicinal.spark.table;

import io.vicinal.client.RemoteCollection;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.CollectionTable;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.interop.ColumnTable;
import java.util.Set;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** A table about a collection, as {@code TABLE.snapshots}. The driver reads it. */
public record MetadataTable(VicinalTable table, Metadata kind)
    implements ColumnTable, CollectionTable, SupportsRead {
  @Override
  public CollectionHandle collection() {
    return table.collection();
  }

  @Override
  public String name() {
    return table.name() + "." + kind.sqlName();
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(kind.columns());
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    PositionOptions.in(options).checkNone("table " + name());
    return this::scan;
  }

  private Scan scan() {
    RemoteCollection collection = table.collection().open();
    collection.awaitLatest();
    return kind.read(collection);
  }
}
