package io.vicinal.spark;

import io.vicinal.api.CommitMode;
import org.apache.spark.sql.connector.write.LogicalWriteInfo;
import org.apache.spark.sql.connector.write.SupportsTruncate;
import org.apache.spark.sql.connector.write.Write;
import org.apache.spark.sql.connector.write.WriteBuilder;
import org.apache.spark.sql.internal.connector.SupportsStreamingUpdateAsAppend;

/**
 * Builds an append or an overwrite. The updates of a stream are appends, for a record replaces that
 * of its id.
 */
final class VicinalWriteBuilder implements SupportsTruncate, SupportsStreamingUpdateAsAppend {
  private final VicinalTable table;
  private final LogicalWriteInfo info;
  private final WriteSettings settings;
  private CommitMode mode = CommitMode.APPEND;

  VicinalWriteBuilder(VicinalTable table, LogicalWriteInfo info, WriteSettings settings) {
    this.table = table;
    this.info = info;
    this.settings = settings;
  }

  @Override
  public WriteBuilder truncate() {
    mode = CommitMode.REPLACE;
    return this;
  }

  @Override
  public Write build() {
    AtomicWrite atomic = new AtomicWrite(table, settings, info.schema(), mode, info.queryId());
    return settings.isDirect() && mode == CommitMode.APPEND
        ? new DirectWrite(table, settings, info.schema(), atomic)
        : atomic;
  }
}
