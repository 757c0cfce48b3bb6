package io.vicinal.spark.table;

import io.vicinal.api.ChangeRange;
import io.vicinal.spark.changes.SnapshotBounds;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.SystemColumns;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.read.ChangeScan;
import java.util.Optional;
import org.apache.spark.sql.connector.catalog.Changelog;
import org.apache.spark.sql.connector.catalog.ChangelogContext;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * What {@code TABLE CHANGES FROM … TO …} and {@code readStream().changes(TABLE)} read. The changes
 * are net and have both images of an update, so Spark has nothing to work out.
 *
 * @param table whose changes
 * @param range of a batch; a stream has none
 */
public record VicinalChangelog(VicinalTable table, Optional<ChangeRange> range)
    implements Changelog {
  /** The changes that a query asks for; see {@link SnapshotBounds#resolve}. */
  public static Changelog of(VicinalTable table, ChangelogContext asked) {
    return new VicinalChangelog(table, SnapshotBounds.resolve(table.collection(), asked.range()));
  }

  @Override
  public String name() {
    return new ChangesTable(table).name();
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(fields());
  }

  @Override
  public boolean containsCarryoverRows() {
    return false;
  }

  @Override
  public boolean containsIntermediateChanges() {
    return false;
  }

  @Override
  public boolean representsUpdateAsDeleteAndInsert() {
    return false;
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    CaseInsensitiveStringMap all = TableOption.merge(table.defaults(), options);
    return new ChangeScan(table.collection(), fields(), range, all).builder();
  }

  private StructType fields() {
    return SparkTypes.changes(
        table.collection().schema(), table.shown(), SystemColumns.COMMIT_VERSION);
  }
}
