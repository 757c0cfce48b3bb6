package io.vicinal.spark.sync;

import io.vicinal.api.RecordId;
import io.vicinal.spark.columns.ColumnNames;
import io.vicinal.spark.write.job.NumberedJob;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.apache.spark.sql.Column;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.DataTypes;
import org.apache.spark.sql.types.StructType;
import org.jspecify.annotations.Nullable;

/**
 * Reduces the added and removed rows of each key to one upsert, one delete or nothing. Equal rows
 * cancel out, so neither the order of commits nor rewritten files matter. For one task.
 *
 * <p>Its input is that of {@link #sorted}: the copied columns first, and last a digest and a sign.
 */
final class NetChanges implements NumberedJob.Task {
  private static final String DIGEST = "__vicinal_digest";

  /** The digest of a row of which only the key was read. */
  private static final long KEY_ONLY = 0;

  private final SyncTask records;

  // The present run of equal rows.
  private Optional<RecordId> id = Optional.empty();
  private long digest;
  private long count;
  private @Nullable InternalRow content;
  private @Nullable InternalRow removal;

  // What the earlier runs of the same key have left.
  private @Nullable InternalRow removed;
  private @Nullable InternalRow added;

  NetChanges(SyncTask records) {
    this.records = records;
  }

  /** Changes with a digest and a sign. A removed row has only its key. */
  static Dataset<Row> digested(LakeTable.Changes changes, List<String> columns, List<String> key) {
    Column sign = functions.col(LakeTable.SIGN);
    Dataset<Row> rows = withDigests(changes.rows(), columns, key);
    if (!changes.rewrites().isEmpty()) {
      List<Dataset<Row>> groups =
          changes.rewrites().stream().map(group -> withDigests(group, columns, key)).toList();
      rows = rows.union(ChangeCombiner.combine(groups, key));
    }
    if (changes.survivors().isPresent()) {
      Dataset<Row> deleted =
          changes
              .survivors()
              .get()
              .groupBy(ColumnNames.columns(key))
              .agg(functions.sum(sign).as(LakeTable.SIGN))
              .where(sign.notEqual(0))
              .withColumn(DIGEST, functions.lit(KEY_ONLY));
      rows = rows.unionByName(deleted, true);
    }
    return rows;
  }

  /**
   * Digested changes by key and digest. The digest and the sign become the last columns.
   *
   * @param partitions empty to have Spark choose them by their bytes
   */
  static Dataset<Row> sorted(Dataset<Row> rows, List<String> key, OptionalInt partitions) {
    List<String> last = List.of(DIGEST, LakeTable.SIGN);
    List<String> columns =
        Stream.concat(Stream.of(rows.columns()).filter(name -> !last.contains(name)), last.stream())
            .toList();
    StructType types = rows.schema();
    List<Column> order = new ArrayList<>();
    key.forEach(name -> order.add(ColumnNames.uncollated(types.apply(name))));
    order.add(functions.col(DIGEST));
    Dataset<Row> selected = rows.select(ColumnNames.columns(columns));
    Column[] byKey = ColumnNames.columns(key);
    Dataset<Row> shuffled =
        partitions.isPresent()
            ? selected.repartition(partitions.getAsInt(), byKey)
            : selected.repartition(byKey);
    return shuffled.sortWithinPartitions(order.toArray(Column[]::new));
  }

  private static Dataset<Row> withDigests(
      Dataset<Row> rows, List<String> columns, List<String> key) {
    Column sign = functions.col(LakeTable.SIGN);
    List<Column> selected = new ArrayList<>();
    for (String name : columns) {
      Column value = functions.col(ColumnNames.quoted(name));
      selected.add(key.contains(name) ? value : functions.when(sign.gt(0), value).as(name));
    }
    selected.add(RowDigest.of(rows, columns).as(DIGEST));
    selected.add(sign.cast(DataTypes.LongType).as(LakeTable.SIGN));
    return rows.select(selected.toArray(Column[]::new));
  }

  static long digestOf(InternalRow row) {
    return row.getLong(row.numFields() - 2);
  }

  static long signOf(InternalRow row) {
    return row.getLong(row.numFields() - 1);
  }

  @Override
  public void accept(InternalRow row) throws IOException {
    Optional<RecordId> nextId = records.idOf(row);
    long nextDigest = digestOf(row);
    long sign = signOf(row);
    if (!nextId.equals(id)) {
      endKey();
    } else if (nextDigest != digest) {
      endRun();
    }
    id = nextId;
    digest = nextDigest;
    count += sign;
    if (sign > 0 && digest != KEY_ONLY) {
      content = row.copy();
    } else if (sign < 0) {
      removal = row.copy();
    }
  }

  private void endRun() throws IOException {
    if (id.isEmpty()) {
      // The writer refuses each, as the option on-error says.
      for (long i = 0; i < count && content != null; i++) {
        records.accept(content);
      }
    } else if (count == -1 && removed == null) {
      removed = removal;
    } else if (count == 1 && added == null && content != null) {
      added = content;
    } else if (count != 0) {
      throw new ReloadException(id.get());
    }
    count = 0;
    content = null;
  }

  private void endKey() throws IOException {
    endRun();
    if (added != null && removed != null) {
      records.update(added);
    } else if (added != null) {
      records.insert(added);
    } else if (removed != null) {
      records.delete(id.orElseThrow(), removed);
    }
    added = null;
    removed = null;
  }

  @Override
  public void finish() throws IOException {
    endKey();
    records.finish();
  }
}
