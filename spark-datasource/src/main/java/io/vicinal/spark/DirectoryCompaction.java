package io.vicinal.spark;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.directory.Compaction;
import io.vicinal.spark.table.SystemProcedure;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Rewrites the small segments of an index directory, and those with many deleted rows, into few
 * large ones. It needs no node, and may run beside appends and syncs. Immutable.
 *
 * <pre>{@code
 * DirectoryCompaction.of(spark, "s3a://lake/docs").run();
 * }</pre>
 */
public final class DirectoryCompaction {
  private final SparkSession session;
  private final String path;
  private final Map<String, String> options;

  private DirectoryCompaction(SparkSession session, String path, Map<String, String> options) {
    this.session = session;
    this.path = path;
    this.options = options;
  }

  /** The compaction of the directory at a path of a Hadoop file system. */
  public static DirectoryCompaction of(SparkSession session, String path) {
    return new DirectoryCompaction(session, path, Map.of());
  }

  /**
   * With an option: {@code segment-megabytes}, {@code large-directory-megabytes}, {@code
   * write-buffer-megabytes}, {@code write-threads}, {@code ivf-version}, {@code
   * keep-versions-hours}, or one of Hadoop.
   */
  public DirectoryCompaction option(String name, String value) {
    Map<String, String> more = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    more.putAll(options);
    more.put(name, value);
    return new DirectoryCompaction(session, path, more);
  }

  /**
   * Compacts once, and makes no version if there is nothing to do.
   *
   * @return the directory's {@code version} afterwards, the counts {@code rewritten_segments},
   *     {@code added_segments}, {@code added_bytes} and {@code purged_rows}, and the {@code
   *     segments} that it has now
   * @throws VicinalException {@link ErrorCode#UNKNOWN_COLLECTION} if the path has no directory.
   *     After any failure it has the same records
   */
  public Row run() {
    return session.withActive(
        () -> Compaction.run(path, options, CaseInsensitiveStringMap.empty()));
  }

  /** {@code CALL CATALOG.system.compact_directory(…)}. */
  static SystemProcedure procedure(VicinalCatalog catalog) {
    SystemProcedure.Parameter path = SystemProcedure.text("path");
    SystemProcedure.Parameter options = SystemProcedure.optionalMap("options");
    return new SystemProcedure(
        "compact_directory",
        "merges the small segments of a directory, and those with many deleted rows",
        List.of(path, options),
        Compaction.RESULT,
        arguments ->
            List.of(
                Compaction.run(arguments.text(path), arguments.map(options), catalog.options())));
  }
}
