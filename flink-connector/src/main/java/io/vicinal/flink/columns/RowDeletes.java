package io.vicinal.flink.columns;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.flink.MutationConverter;
import java.util.Objects;
import org.apache.flink.table.data.RowData;
import org.jspecify.annotations.Nullable;

/** Deletes the record of each row, for {@code DELETE FROM}. */
public final class RowDeletes implements MutationConverter<RowData> {
  private static final long serialVersionUID = 1L;

  private final TableColumns table;
  private transient @Nullable RowKey key;

  /** For rows of these columns, among which is the key. */
  public RowDeletes(TableColumns table) {
    this.table = table;
  }

  @Override
  public boolean writesDocuments(CollectionSchema collection) {
    return false;
  }

  @Override
  public void open(CollectionSchema schema) {
    key = new RowKey(TableBinding.of(table, schema), table.columns());
  }

  @Override
  public Mutation convert(RowData row) {
    return new Mutation.Delete(Objects.requireNonNull(key, "a row before open").id(row));
  }
}
