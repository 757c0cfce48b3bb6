package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.VersionId;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.columns.SparkTypes;
import io.vicinal.spark.columns.StoredTypes;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.table.definition.Dimensions;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.table.definition.TableProperties;
import io.vicinal.spark.write.SegmentSizes;
import io.vicinal.spark.write.WriteSettings;
import io.vicinal.spark.write.job.SegmentJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.execution.datasources.DataSourceUtils;
import org.apache.spark.sql.types.StructField;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * A job that writes a directory. Tasks put segments into a folder of the job, each under a name of
 * its own; the driver publishes a manifest of those of the successful attempts. Until then nobody
 * sees any of it.
 */
public final class DirectoryWrite {
  /** The option by which Spark 4 passes clusterBy. */
  private static final String CLUSTERING_COLUMNS = "__clustering_columns";

  private static final String WRITTEN_WHOLE =
      "an overwrite replaces the whole directory, with rows that may be read from it";

  /** Data files, partitions, and the logs of Delta, Spark's streams, Iceberg and Hudi. */
  private static final Pattern OF_OTHER_TABLE =
      Pattern.compile(
          "part-.+|[^.].*\\.(parquet|orc|avro|csv)|[^.=]+=.*"
              + "|_delta_log|_spark_metadata|metadata|\\.hoodie");

  private final HadoopDirectory files;
  private final CollectionSpec spec;
  private final DirectoryCommit commit;
  private final SegmentKeeper keeper;
  private final DirectoryLayout layout;

  private DirectoryWrite(
      HadoopDirectory files,
      CollectionSpec spec,
      DirectoryCommit commit,
      SegmentSizes sizes,
      Optional<DirectoryManifest> before) {
    this.files = files;
    this.spec = spec;
    this.commit = commit;
    this.keeper = commit.keeper(before);
    this.layout =
        DirectoryLayout.of(
            sizes,
            spec.schema(),
            () -> before.flatMap(manifest -> DirectoryLayout.in(files, manifest)));
  }

  /**
   * Writes rows. On the driver.
   *
   * @param options the path, the properties of a table, and how to write
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if the directory may have the rows;
   *     after any other it has what it had, unless the error says that only dead letters are amiss
   */
  public static void run(Dataset<Row> rows, SaveMode mode, CaseInsensitiveStringMap options) {
    refuseLayouts(options);
    WriteSettings settings = WriteSettings.of(options);
    SegmentSizes sizes = SegmentSizes.of(options);
    String path = TableOption.PATH.require(options, "hdfs:///glosses");
    HadoopDirectory files = HadoopDirectory.at(path, options.asCaseSensitiveMap());
    DirectoryCommit commit =
        new DirectoryCommit(
            files, mode, options, DirectoryTable.readBy(rows.queryExecution().analyzed(), files));
    if (mode == SaveMode.Append) {
      refuseOtherTable(files, "append");
    }
    Optional<VersionId> base = commit.begin();
    if (!commit.mayFollow(base)) {
      return;
    }
    checkOptions(options, path);
    Map<String, String> properties = TableProperties.inOptions(options);
    if (base.isPresent() && mode == SaveMode.Append) {
      DirectoryHandle present = DirectoryHandle.of(files, base.get());
      if (!present.manifest().sync().isEmpty() && !Dimensions.unobserved(rows).isEmpty()) {
        throw commit.refusalOfAppend();
      }
      new DirectoryWrite(
              files, present.manifest().spec(), commit, sizes, Optional.of(present.manifest()))
          .write(AppendedRows.fit(rows, present, properties), settings);
      return;
    }
    if (base.isPresent() && TableOption.MERGE_SCHEMA.isTrue(options)) {
      requireColumns(SparkTypes.table(DirectoryHandle.find(files).schema()), rows.schema());
    }
    CollectionSpec spec =
        new DirectoryDefinition(path, rows, properties)
            .replacing(commit.atStart().map(DirectoryManifest::spec));
    spec.checkNew();
    new DirectoryWrite(files, spec, commit, sizes, commit.atStart()).write(rows, settings);
  }

  private void write(Dataset<Row> rows, WriteSettings settings) {
    SegmentJob.run(
        rows,
        spec,
        settings,
        new DirectoryDestination(
            files, commit, keeper, layout, built -> commit.run(spec, built.segments())));
  }

  private static void checkOptions(CaseInsensitiveStringMap options, String path) {
    ForeignOptions foreign = new ForeignOptions("directory " + path);
    foreign.warn(options);
    ForeignOptions.refuseInWrite(options);
    foreign.warnInWrite(options);
    ForeignOptions.refuseExpiry(options);
    if (TableOption.REPLACE_DOCUMENTS.isTrue(options)) {
      throw ForeignOptions.refusal(
          TableOption.REPLACE_DOCUMENTS.key(),
          "true",
          "an append to a directory replaces single chunks: sync it, or overwrite it");
    }

    Optional<String> condition = TableOption.REPLACE_WHERE.find(options);
    if (condition.isPresent()) {
      throw ForeignOptions.refusal("replaceWhere", condition.get(), WRITTEN_WHOLE);
    }
  }

  /** The columns of the rows are the merged ones only if they include those of the directory. */
  private static void requireColumns(StructType present, StructType given) {
    for (StructField column : present.fields()) {
      if (ColumnNames.find(given, column.name())
          .filter(found -> StoredTypes.takes(column.dataType(), found.dataType()))
          .isEmpty()) {
        throw ForeignOptions.refusal(
            "mergeSchema",
            "true",
            "the rows lack the column %s, and %s".formatted(column.toDDL(), WRITTEN_WHOLE));
      }
    }
  }

  /** Whoever appends expects the rows that are there, which our readers would not see. */
  static void refuseOtherTable(HadoopDirectory files, String write) {
    List<String> names = files.list(".");
    Optional<String> other = names.stream().filter(OF_OTHER_TABLE.asMatchPredicate()).findFirst();
    if (other.isPresent() && files.latest().isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("directory %s holds data of another format, such as '%s', and takes no %s;"
                  + " write to a new path, or delete that data first")
              .formatted(files, Printable.of(other.get()), write));
    }
  }

  private static void refuseLayouts(CaseInsensitiveStringMap options) {
    if (options.containsKey(DataSourceUtils.PARTITIONING_COLUMNS_KEY())
        || options.containsKey(CLUSTERING_COLUMNS)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "a directory with partitionBy or clusterBy; expected neither: the option 'shards' spreads"
              + " records by a hash of the id, or of the option 'partition-key'");
    }
  }
}
