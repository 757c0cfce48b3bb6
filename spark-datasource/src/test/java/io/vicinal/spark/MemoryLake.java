package io.vicinal.spark;

import io.vicinal.spark.sync.LakeTable;
import io.vicinal.spark.sync.SyncPosition;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.functions;
import org.apache.spark.sql.types.StructType;

/** A lake table in memory whose commits rewrite all rows. test_lakes.py has the real ones. */
final class MemoryLake {
  private final SparkSession session;
  private final List<Dataset<Row>> versions = new ArrayList<>();

  /** The field ids of the columns that were renamed; the others have their names as ids. */
  private final Map<String, String> ids = new HashMap<>();

  private String id = "first";
  private long oldest;

  MemoryLake(SparkSession session) {
    this.session = session;
  }

  /** Adds a version, as in {@code commit("id, n", "(1, 2), (3, 4)")}. */
  void commit(String columns, String values) {
    commit(session.sql("SELECT * FROM VALUES " + values + " AS t(" + columns + ")"));
  }

  void commit(Dataset<Row> rows) {
    versions.add(rows);
  }

  /** Renames a column in all versions, as they are read in the present schema. */
  void rename(String column, String name) {
    ids.put(name, ids.getOrDefault(column, column));
    ids.put(column, column + " after " + ids.size());
    versions.replaceAll(rows -> rows.drop(name).withColumnRenamed(column, name));
  }

  Dataset<Row> latest() {
    return versions.get(versions.size() - 1);
  }

  void expireHistory() {
    oldest = versions.size() - 1L;
  }

  void dropAndCreate() {
    id += " again";
    versions.clear();
    oldest = 0;
  }

  LakeTable open() {
    return new Version(this, id, versions.size() - 1, latest());
  }

  private record Version(MemoryLake lake, String id, long version, Dataset<Row> rows)
      implements LakeTable {
    @Override
    public String name() {
      return "lake";
    }

    @Override
    public StructType columns() {
      return rows.schema();
    }

    @Override
    public Map<List<String>, String> fieldIds() {
      return Arrays.stream(rows.columns())
          .collect(Collectors.toMap(List::of, name -> lake.ids.getOrDefault(name, name)));
    }

    @Override
    public String columnIdentity(String column) {
      return fieldIds().get(List.of(column))
          + " "
          + columns().apply(column).dataType().catalogString();
    }

    @Override
    public Optional<String> declaredKey() {
      return Optional.empty();
    }

    @Override
    public OptionalLong find(SyncPosition position) {
      return LongStream.of(position.commitId()).filter(at -> at >= lake.oldest).findAny();
    }

    @Override
    public boolean startsAsNull(List<String> path, long since) {
      return true;
    }

    @Override
    public Changes changes(long since) {
      Dataset<Row> removed =
          present(lake.versions.get((int) since)).withColumn(SIGN, functions.lit(-1));
      Dataset<Row> all = removed.unionByName(rows.withColumn(SIGN, functions.lit(1)), true);
      // By turns, equal rows cancel before the shuffle and after it.
      return version % 2 == 1
          ? new Changes(all.limit(0), List.of(all), Optional.empty())
          : new Changes(all, List.of(), Optional.empty());
    }

    /** Earlier rows without the columns that were dropped since. */
    private Dataset<Row> present(Dataset<Row> earlier) {
      List<String> kept = List.of(rows.columns());
      return earlier.drop(
          Arrays.stream(earlier.columns())
              .filter(name -> !kept.contains(name))
              .toArray(String[]::new));
    }

    @Override
    public boolean isLostHistory(Throwable failure) {
      return false;
    }

    @Override
    public void close() {}
  }
}
