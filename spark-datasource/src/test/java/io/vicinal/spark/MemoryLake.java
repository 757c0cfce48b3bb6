package io.vicinal.spark;

import io.vicinal.spark.sync.LakeTable;
import io.vicinal.spark.sync.SyncPosition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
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
  private String id = "first";
  private long oldest;

  MemoryLake(SparkSession session) {
    this.session = session;
  }

  /** Adds a version, as in {@code commit("id, n", "(1, 2), (3, 4)")}. */
  void commit(String columns, String values) {
    versions.add(session.sql("SELECT * FROM VALUES " + values + " AS t(" + columns + ")"));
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
    public String columnIdentity(String column) {
      return columns().apply(column).dataType().catalogString();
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
    public boolean startsAsNull(String column, long since) {
      return true;
    }

    @Override
    public Changes changes(long since) {
      Dataset<Row> removed = lake.versions.get((int) since).withColumn(SIGN, functions.lit(-1));
      Dataset<Row> all = removed.unionByName(rows.withColumn(SIGN, functions.lit(1)), true);
      // By turns, equal rows cancel before the shuffle and after it.
      return version % 2 == 1
          ? new Changes(all.limit(0), List.of(all), Optional.empty())
          : new Changes(all, List.of(), Optional.empty());
    }

    @Override
    public boolean isLostHistory(Throwable failure) {
      return false;
    }

    @Override
    public void close() {}
  }
}
