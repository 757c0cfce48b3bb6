package io.vicinal.spark.table;

import io.vicinal.api.CollectionSchema;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.interop.Conversions;
import io.vicinal.spark.table.definition.TableProperties;
import java.util.List;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Decides whether the sparse fields of a collection are columns of its table. Releases before 0.3.0
 * left them out, and one more column would change the {@code SELECT *} of their programs.
 */
final class SparseColumns {
  private SparseColumns() {}

  /**
   * The option decides, or else the property. But never without {@link WriteRules}, since Spark
   * would then cast the two arrays of a vector by their position.
   */
  static boolean areShown(CollectionSchema schema, CaseInsensitiveStringMap options) {
    TableOption option = TableOption.SPARSE_VECTORS;
    String wanted =
        option.find(options).isPresent()
            ? option.choose(options, List.of("hidden", TableProperties.SHOWN))
            : schema.layout().properties().get(TableProperties.SPARSE_VECTORS);
    return TableProperties.SHOWN.equalsIgnoreCase(wanted)
        && Conversions.toJava(SparkSession.getActiveSession()).map(WriteRules::areIn).orElse(true);
  }
}
