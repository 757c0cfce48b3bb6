package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterText;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.spark.columns.ArrowColumns;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.read.ScanStatistics;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.spark.sql.connector.read.Batch;
import org.apache.spark.sql.connector.read.InputPartition;
import org.apache.spark.sql.connector.read.PartitionReaderFactory;
import org.apache.spark.sql.connector.read.Scan;
import org.apache.spark.sql.connector.read.Statistics;
import org.apache.spark.sql.connector.read.SupportsReportStatistics;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/** A read of a directory, one partition for each segment. Immutable; it stays on the driver. */
public final class DirectoryScan implements Scan, Batch, SupportsReportStatistics {
  private final DirectoryHandle directory;
  private final StructType columns;
  private final Optional<Filter> filter;
  private final CaseInsensitiveStringMap options;

  DirectoryScan(
      DirectoryHandle directory,
      StructType columns,
      Optional<Filter> filter,
      CaseInsensitiveStringMap options) {
    this.directory = directory;
    this.columns = columns;
    this.filter = filter;
    this.options = options;
  }

  /** The key and all fields of the records, whichever are read. */
  public CollectionSchema schema() {
    return directory.schema();
  }

  /** Which records are read; all if empty. */
  public Optional<Filter> filter() {
    return filter;
  }

  /** Those of the table and of the read. */
  public CaseInsensitiveStringMap options() {
    return options;
  }

  /** Where the directory is, with the scheme of its file system. */
  public String path() {
    return directory.files().toString();
  }

  /** All that the directory has; no id is live in two of them. */
  public List<ShippedSegment> segments() {
    return directory.manifest().segments();
  }

  /**
   * What tasks need to search some of the {@link #segments}. It knows nothing of {@link #filter}.
   *
   * @throws io.vicinal.api.VicinalException if the option for the size of the cache is illegal
   */
  public SegmentShipment shipment(List<ShippedSegment> chosen) {
    return ship(chosen, false);
  }

  /** The same for tasks that fill their cache of ranges before they search. */
  public SegmentShipment prefetchedShipment(List<ShippedSegment> chosen) {
    return ship(chosen, true);
  }

  private SegmentShipment ship(List<ShippedSegment> chosen, boolean isSearchedMuch) {
    return new SegmentShipment(
        directory.source(),
        chosen,
        TableOption.SEGMENT_CACHE.findPositive(options, Integer.MAX_VALUE).orElse(null),
        isSearchedMuch);
  }

  @Override
  public StructType readSchema() {
    return columns;
  }

  @Override
  public String description() {
    return (directory + ", segments: " + segments().size())
        + (", filter: " + filter.map(FilterText::toSql).orElse("none"));
  }

  @Override
  public Batch toBatch() {
    return this;
  }

  @Override
  public InputPartition[] planInputPartitions() {
    DistanceColumn.of(directory.schema()).refuseIn(columns, "directory " + path());
    return segments().stream().map(SegmentScans.Partition::new).toArray(InputPartition[]::new);
  }

  @Override
  public PartitionReaderFactory createReaderFactory() {
    return new SegmentScans(
        directory.source(),
        ArrowColumns.of(directory.schema(), columns),
        filter.map(FilterText::toSql).orElse(null));
  }

  @Override
  public ColumnarSupportMode columnarSupportMode() {
    return ColumnarSupportMode.SUPPORTED;
  }

  @Override
  public Statistics estimateStatistics() {
    return ScanStatistics.of(directory.manifest().rows(), schema(), columns, filter);
  }

  /** Spark shuffles or broadcasts once for scans that are equal. */
  @Override
  public boolean equals(Object other) {
    return other instanceof DirectoryScan scan
        && directory.equals(scan.directory)
        && columns.equals(scan.columns)
        && filter.equals(scan.filter)
        && options.equals(scan.options);
  }

  @Override
  public int hashCode() {
    return Objects.hash(path(), columns, filter);
  }

  @Override
  public String toString() {
    return description();
  }
}
