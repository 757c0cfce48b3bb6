package io.vicinal.spark;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.connection.ConnectionSettings;
import io.vicinal.spark.connection.PositionOptions;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.directory.DirectoryTable;
import io.vicinal.spark.directory.DirectoryWrite;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.interop.Spark41;
import io.vicinal.spark.table.ChangesTable;
import io.vicinal.spark.table.VicinalTable;
import io.vicinal.spark.write.WriteSettings;
import java.util.Map;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SQLContext;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.catalyst.util.CaseInsensitiveMap;
import org.apache.spark.sql.connector.catalog.CatalogV2Util;
import org.apache.spark.sql.connector.catalog.Table;
import org.apache.spark.sql.connector.expressions.Transform;
import org.apache.spark.sql.sources.BaseRelation;
import org.apache.spark.sql.sources.CreatableRelationProvider;
import org.apache.spark.sql.sources.DataSourceRegister;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * The format {@value #NAME}, for collections that no catalog names:
 *
 * <pre>{@code
 * spark.read().format("vicinal")
 *     .option("uri", "grpc://127.0.0.1:8741").option("collection", "glosses").load()
 * }</pre>
 *
 * <p>It reads and writes collections that exist; a catalog creates them. With a path it needs no
 * node, and reads and writes a directory of segments:
 *
 * <pre>{@code
 * rows.write().format("vicinal").option("vector.embedding.dimension", 384).save("hdfs:///glosses");
 * spark.read().format("vicinal").load("hdfs:///glosses");
 * }</pre>
 */
public final class VicinalSource
    implements Spark41.Format, CreatableRelationProvider, DataSourceRegister {
  /** The name of the format. */
  public static final String NAME = "vicinal";

  /** Spark creates it by reflection. */
  public VicinalSource() {}

  @Override
  public String shortName() {
    return NAME;
  }

  @Override
  public StructType inferSchema(CaseInsensitiveStringMap options) {
    SparkSetup.check();
    // Spark asks before a write, too, when a directory has none; and then takes that of the table.
    return hasPath(options)
        ? new StructType()
        : CatalogV2Util.v2ColumnsToStructType(load(options).columns());
  }

  @Override
  public Table getTable(
      StructType schema, Transform[] partitioning, Map<String, String> properties) {
    CaseInsensitiveStringMap options = new CaseInsensitiveStringMap(properties);
    return hasPath(options) ? new DirectoryTable(options) : load(options);
  }

  /**
   * Writes a directory. Spark comes here because its table takes no writes: a table would be told
   * neither the columns of the rows nor of the save modes {@code errorifexists} and {@code ignore}.
   */
  @Override
  public BaseRelation createRelation(
      SQLContext context,
      SaveMode mode,
      scala.collection.immutable.Map<String, String> parameters,
      Dataset<Row> rows) {
    // The names of properties have those of columns in them.
    scala.collection.immutable.Map<String, String> spelled =
        parameters instanceof CaseInsensitiveMap<String> lowered
            ? lowered.originalMap()
            : parameters;
    DirectoryWrite.run(rows, mode, new CaseInsensitiveStringMap(Conversions.toJava(spelled)));
    return new BaseRelation() {
      @Override
      public SQLContext sqlContext() {
        return context;
      }

      @Override
      public StructType schema() {
        return rows.schema();
      }
    };
  }

  /** The session's catalog gives a path to each table that it has, also to one of a collection. */
  private static boolean hasPath(CaseInsensitiveStringMap options) {
    return options.containsKey(TableOption.PATH.key())
        && !options.containsKey(TableOption.COLLECTION.key());
  }

  /** No collection has a dot in its name, so {@code glosses.changes} is none. */
  private static Table load(CaseInsensitiveStringMap options) {
    refuseShuffle(options);
    String name = TableOption.COLLECTION.require(options, "glosses");
    String collection = name.replaceFirst("^([^@]+)\\." + ChangesTable.NAME + "$", "$1");
    VicinalTable table =
        VicinalTable.load(
            collection,
            collection,
            ConnectionSettings.of(options),
            PositionOptions.withoutLabels(options));
    return collection.equals(name) ? table.forWrite() : new ChangesTable(table);
  }

  private static void refuseShuffle(CaseInsensitiveStringMap options) {
    if (WriteSettings.of(options).bulk().isShuffled()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "option 'distribution-mode' is 'hash' for the format; expected a table of a catalog,"
              + " which Spark asks what to shuffle by");
    }
  }
}
