package io.vicinal.flink.table;

import io.vicinal.api.SparseField;
import io.vicinal.api.TableColumn;
import io.vicinal.flink.columns.Misfits;
import java.util.List;
import org.apache.flink.configuration.ConfigOption;
import org.apache.flink.configuration.ConfigOptions;

/**
 * Says whether the tables of a catalog have their sparse vector fields. Earlier releases left them
 * out, and one more column would break an {@code INSERT} by position and change {@code SELECT *}.
 */
enum SparseColumns {
  HIDDEN,
  SHOWN;

  static final ConfigOption<SparseColumns> OPTION =
      ConfigOptions.key("sparse-vectors").enumType(SparseColumns.class).defaultValue(HIDDEN);

  boolean shows(TableColumn column) {
    return this == SHOWN || !(column instanceof SparseField);
  }

  /** Refuses to create a column that its table would then lack. */
  void requireShown(List<? extends TableColumn> created) {
    for (TableColumn column : created) {
      if (!shows(column)) {
        throw Misfits.of(
            ("the sparse vector field '%s' in a catalog that hides them; create the catalog"
                    + " with '%s' = 'shown'")
                .formatted(column.name(), OPTION.key()));
      }
    }
  }
}
