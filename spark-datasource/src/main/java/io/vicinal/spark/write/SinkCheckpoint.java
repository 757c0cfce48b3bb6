package io.vicinal.spark.write;

import io.vicinal.api.CommitMode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.internal.WriterSession;
import io.vicinal.spark.connection.TableOption;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.spark.sql.SparkSession;
import org.apache.spark.sql.internal.SQLConf;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Option;

/**
 * Notices that the collection of a stream was rolled back or replaced, by comparing its last epoch
 * with the last one that the stream committed.
 *
 * <p>Spark's own log does not tell that epoch, because empty epochs are not committed. So after
 * each commit it becomes the name of an empty file, {@code vicinal/QUERY-COLLECTION/EPOCH}, in the
 * checkpoint. After a crash in between, Spark repeats the epoch.
 *
 * @param location of the checkpoint; empty if the query cannot be restarted
 * @param policy the value of {@link TableOption#ON_REPLACED_COLLECTION}
 */
record SinkCheckpoint(String queryId, Optional<String> location, String policy) {
  private static final Logger logger = LoggerFactory.getLogger(SinkCheckpoint.class);
  private static final long NONE = -1;

  /** The last epochs of the queries without a location. */
  private static final Map<String, Long> IN_MEMORY = new ConcurrentHashMap<>();

  static SinkCheckpoint of(String queryId, CaseInsensitiveStringMap options) {
    Option<String> root = SQLConf.get().checkpointLocation();
    Optional<String> byName =
        Optional.ofNullable(options.get("queryName"))
            .filter(name -> root.isDefined())
            .map(name -> root.get() + "/" + name);
    return new SinkCheckpoint(
        queryId,
        Optional.ofNullable(options.get("checkpointLocation")).or(() -> byName),
        TableOption.ON_REPLACED_COLLECTION.choose(options, List.of("auto", "fail", "warn")));
  }

  /** Commits an epoch, unless earlier ones are lost. On the driver. */
  void commit(Commit commit, long epoch) {
    if (location.isEmpty()) {
      commitAfter(IN_MEMORY.getOrDefault(queryId, NONE), commit, epoch);
      if (!commit.changesNothing()) {
        IN_MEMORY.put(queryId, epoch);
      }
      return;
    }
    Path folder = new Path(location.get(), "vicinal/" + queryId + "-" + commit.collection().name());
    try {
      FileSystem files = folder.getFileSystem(SparkSession.active().sessionState().newHadoopConf());
      List<Long> noted = epochsIn(files, folder);
      commitAfter(noted.stream().reduce(NONE, Long::max), commit, epoch);
      if (!commit.changesNothing()) {
        files.create(new Path(folder, Long.toString(epoch))).close();
        for (long other : noted) {
          if (other != epoch) {
            files.delete(new Path(folder, Long.toString(other)), false);
          }
        }
      }
    } catch (IOException e) {
      throw new VicinalException(
          ErrorCode.STORAGE_FAILURE,
          "Cannot update the checkpoint " + folder + "; restart the query once it is writable",
          e);
    }
  }

  private static List<Long> epochsIn(FileSystem files, Path folder) throws IOException {
    if (!files.exists(folder)) {
      return List.of();
    }
    return Arrays.stream(files.listStatus(folder))
        .map(file -> file.getPath().getName())
        .filter(name -> name.matches("\\d{1,18}"))
        .map(Long::valueOf)
        .toList();
  }

  private void commitAfter(long noted, Commit commit, long epoch) {
    // Spark may repeat an epoch, and a commit that replaces all records needs no earlier one.
    long expected = Math.min(noted, epoch - 1);
    if (commit.mode() == CommitMode.APPEND) {
      String writer = Commit.writerOf(queryId);
      new WriterSession(Optional.empty(), Map.of(writer, expected + 1))
          .rolledBackTo(commit.collection(), writer)
          .ifPresent(number -> reportLoss(commit.collection(), number - 1, expected));
    }
    commit.ofEpoch(queryId, epoch);
  }

  private void reportLoss(RemoteCollection collection, long found, long expected) {
    String loss =
        ("collection '%s' was rolled back or replaced, and lacks the commits of epochs %d to %d."
                + " To write their rows again, start the query with a new checkpointLocation")
            .formatted(collection.name(), found + 1, expected);
    // Records without any commit of this query may be a complete copy, as after REPLACE TABLE.
    boolean isCertain = found != NONE || collection.statistics().records() == 0;
    if (policy.equals("fail") || (policy.equals("auto") && isCertain)) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          "Cannot continue query %s: %s; to go on without them, set the option '%s' to warn"
              .formatted(queryId, loss, TableOption.ON_REPLACED_COLLECTION.key()));
    }
    logger.warn("Query {} continues, but {}", queryId, loss);
  }
}
