package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSchema;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.spark.columns.DistanceColumn;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.interop.ColumnTable;
import io.vicinal.spark.interop.Seqs;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.spark.sql.catalyst.plans.logical.LogicalPlan;
import org.apache.spark.sql.connector.catalog.Column;
import org.apache.spark.sql.connector.catalog.MetadataColumn;
import org.apache.spark.sql.connector.catalog.SupportsMetadataColumns;
import org.apache.spark.sql.connector.catalog.SupportsRead;
import org.apache.spark.sql.connector.catalog.TableCapability;
import org.apache.spark.sql.connector.read.ScanBuilder;
import org.apache.spark.sql.execution.datasources.v2.DataSourceV2Relation;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.jspecify.annotations.Nullable;

/**
 * A directory as a table, with the content that it has when its columns are first asked for. Before
 * that it need not exist: Spark makes a table to learn how a write is done. Thread safe.
 */
public final class DirectoryTable implements ColumnTable, SupportsRead, SupportsMetadataColumns {

  private final CaseInsensitiveStringMap defaults;
  private @Nullable DirectoryHandle found;

  /** The table at the option {@code path}; a read may override the others. */
  public DirectoryTable(CaseInsensitiveStringMap defaults) {
    this.defaults = PositionOptions.withoutLabels(defaults);
  }

  /** The versions of a directory that a plan reads because they were the latest when loaded. */
  static List<DirectoryManifest> readBy(LogicalPlan plan, HadoopDirectory files) {
    List<DirectoryManifest> read = new ArrayList<>();
    if (plan instanceof DataSourceV2Relation relation
        && relation.table() instanceof DirectoryTable table
        && PositionOptions.in(table.defaults).directoryVersion().isEmpty()
        && table.directory().files().root().equals(files.root())) {
      read.add(table.directory().manifest());
    }
    Seqs.toList(plan.children()).forEach(child -> read.addAll(readBy(child, files)));
    Seqs.toList(plan.subqueries()).forEach(subquery -> read.addAll(readBy(subquery, files)));
    return read;
  }

  @Override
  public String name() {
    return TableOption.PATH.require(defaults, "hdfs:///glosses");
  }

  @Override
  public Set<TableCapability> capabilities() {
    return Set.of(TableCapability.BATCH_READ);
  }

  @Override
  public Column[] columns() {
    return SparkTypes.columns(SparkTypes.table(directory().schema()));
  }

  @Override
  public MetadataColumn[] metadataColumns() {
    return new MetadataColumn[] {DistanceColumn.of(directory().schema())};
  }

  @Override
  public Map<String, String> properties() {
    return TableProperties.of(directory().manifest().spec());
  }

  @Override
  public ScanBuilder newScanBuilder(CaseInsensitiveStringMap options) {
    new ForeignOptions("directory " + name()).warn(options);
    CaseInsensitiveStringMap all = TableOption.merge(defaults, options);
    PositionOptions position = PositionOptions.in(all);
    // A table of the session's catalog gets the options of a read after it was loaded.
    if (!position.directoryVersion().equals(PositionOptions.in(defaults).directoryVersion())) {
      throw position.refusalOfAsOf(
          "a table of the directory " + name(),
          "read its path with the format 'vicinal' and this option");
    }
    return new DirectoryScanBuilder(directory(), all);
  }

  /** The key and the fields of its records. */
  public CollectionSchema storedSchema() {
    return directory().schema();
  }

  private synchronized DirectoryHandle directory() {
    if (found == null) {
      Optional<String> version = PositionOptions.in(defaults).directoryVersion();
      HadoopDirectory files = HadoopDirectory.at(name(), defaults.asCaseSensitiveMap());
      found =
          version
              .map(each -> DirectoryHandle.find(files, each))
              .orElseGet(() -> DirectoryHandle.find(files));
    }
    return found;
  }

  /** Without the options, among which may be the keys of a file system. */
  @Override
  public String toString() {
    return name();
  }
}
