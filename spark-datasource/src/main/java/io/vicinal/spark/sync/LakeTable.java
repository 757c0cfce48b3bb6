package io.vicinal.spark.sync;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.types.StructType;

/** The source of a sync, pinned at one version. Its rows can be read until it is closed. */
public interface LakeTable extends AutoCloseable {
  /** The column of {@link Changes} that is 1 for an added row and −1 for a removed one. */
  String SIGN = "__vicinal_sign";

  /**
   * The difference of two versions as a multiset: a row may be both removed and added, and then
   * cancels out.
   *
   * @param rows the table's columns and {@link #SIGN}
   * @param rewrites more of them, in groups that suit one task each: first the rows of some files,
   *     and then their mostly equal copies
   * @param survivors the same for rows that can only have been deleted, so that their keys suffice
   */
  record Changes(
      Dataset<Row> rows, List<Dataset<Row>> rewrites, Optional<Dataset<Row>> survivors) {}

  /** The qualified name, as SQL takes it. */
  String name();

  /** Differs from that of an earlier table with the same name. A copy of its files has the same. */
  String id();

  /** A Delta version or an Iceberg snapshot id. */
  long version();

  /** Identifies the commit of {@link #version}, also by its last 12 digits alone. */
  default long commitId() {
    return version();
  }

  /** Why {@link #find} may lack a version, for the log. */
  default String whyNotFound() {
    return "the version of the last sync has expired, or is of another history";
  }

  /** Whether this is a copy of another table, and has another commit at a position of that. */
  default boolean divergesFrom(String original, SyncPosition position) {
    return false;
  }

  StructType columns();

  /**
   * The ids of the columns and fields, by the paths of {@link SchemaChange}. A field keeps its id
   * when it is renamed or widened, and gets another when it is dropped and added again.
   */
  Map<List<String>, String> fieldIds();

  /** Changes when the rows of earlier versions can no longer be read as they were. */
  default String partitioning() {
    return "";
  }

  /** What release 0.2.0 has hashed of a column; see {@link SyncedColumns}. */
  String columnIdentity(String column);

  /** The key that the table declares, in the form of the property {@code primary-key}. */
  Optional<String> declaredKey();

  Dataset<Row> rows();

  /** The version of the commit that a position names, if the table still has it. */
  OptionalLong find(SyncPosition position);

  /** Whether a column or field that was added after a version is null in that version. */
  boolean startsAsNull(List<String> path, long since);

  /** What has changed after an earlier version. */
  Changes changes(long since);

  /** Whether an exception, without its causes, means that the changes can no longer be read. */
  boolean isLostHistory(Throwable failure);

  @Override
  void close();
}
