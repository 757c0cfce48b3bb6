package io.vicinal.spark.checkpoint;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.EmbeddingCache;
import io.vicinal.spark.hadoop.HadoopDirectory;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.apache.spark.TaskContext;
import org.apache.spark.api.java.JavaSparkContext;
import org.apache.spark.broadcast.Broadcast;
import org.apache.spark.sql.SparkSession;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Tuple2;

/**
 * Holds the embedding checkpoint of a directory, as files that no manifest lists.
 *
 * <p>Each partition of a job writes to its own folder, which a later attempt of its task reads.
 * Another job may partition the rows differently, so it gets an index of all earlier folders.
 */
public final class CheckpointFiles {
  private static final Logger logger = LoggerFactory.getLogger(CheckpointFiles.class);
  private static final String ROOT = "_vicinal-embeddings";

  private final HadoopDirectory files;

  /** The checkpoint of the directory that has these files. */
  public CheckpointFiles(HadoopDirectory files) {
    this.files = files;
  }

  /** Indexes what earlier jobs have left, on the executors. */
  public Job begin(int dimension) {
    Entries entries = new Entries(files, new CheckpointFormat(dimension));
    String parent = ROOT + "/v1-" + dimension + "/";
    List<String> folders = files.list(parent).stream().map(name -> parent + name).toList();
    JavaSparkContext spark =
        JavaSparkContext.fromSparkContext(SparkSession.active().sparkContext());
    List<Tuple2<String, int[]>> prefixes =
        folders.isEmpty()
            ? List.of()
            : spark
                .parallelize(folders, folders.size())
                .flatMap(folder -> entries.prefixesIn(folder).iterator())
                .collect();
    return new Job(
        entries, parent + UUID.randomUUID(), spark.broadcast(new CheckpointIndex(prefixes)));
  }

  /** Deletes the files of all jobs. */
  public void drop() {
    files.delete(ROOT);
  }

  private record Entries(HadoopDirectory files, CheckpointFormat format) implements Serializable {
    private static final long serialVersionUID = 1L;

    List<Tuple2<String, int[]>> prefixesIn(String folder) {
      List<Tuple2<String, int[]>> all = new ArrayList<>();
      orWarn(() ->
          files.list(folder).stream()
              .map(name -> folder + "/" + name)
              .forEach(file ->
                  orWarn(() -> all.add(new Tuple2<>(file, format.prefixes(files.read(file)))))));
      all.removeIf(file -> file._2().length == 0);
      return all;
    }

    /** A concurrent sync may have deleted a file, or a killed task may have left it open. */
    private static void orWarn(Runnable read) {
      try {
        read.run();
      } catch (VicinalException e) {
        logger.warn("Skipping a part of the embedding checkpoint: {}", e.getMessage());
      }
    }

    Map<String, float[]> find(CheckpointIndex index, Set<String> keys) {
      Map<String, BitSet> places = new HashMap<>();
      for (String key : keys) {
        index.find(
            CheckpointFormat.prefix(key),
            (file, place) -> places.computeIfAbsent(file, any -> new BitSet()).set(place));
      }
      Map<String, float[]> found = new HashMap<>();
      places.forEach((file, wanted) ->
          files
              .readBlocks(file, format.entryBytes(), wanted)
              .forEach(entry -> format.decode(entry, found::put)));
      found.keySet().retainAll(keys);
      return found;
    }
  }

  /** Takes the checkpoint to the tasks of one job. */
  public static final class Job implements Serializable {
    private static final long serialVersionUID = 1L;

    private final Entries entries;
    private final String name;
    private final Broadcast<CheckpointIndex> ofEarlierJobs;

    private Job(Entries entries, String name, Broadcast<CheckpointIndex> ofEarlierJobs) {
      this.entries = entries;
      this.name = name;
      this.ofEarlierJobs = ofEarlierJobs;
    }

    /** Opens the checkpoint in a task. */
    public EmbeddingCache open() {
      String folder = name + "-" + TaskContext.getPartitionId();
      CheckpointIndex ofEarlierAttempts = new CheckpointIndex(entries.prefixesIn(folder));
      return new EmbeddingCache() {
        @Override
        public Map<String, float[]> find(Set<String> keys) {
          Map<String, float[]> found = entries.find(ofEarlierJobs.value(), keys);
          found.putAll(entries.find(ofEarlierAttempts, keys));
          return found;
        }

        @Override
        public void save(Map<String, float[]> vectors) {
          entries.files().write(folder + "/" + UUID.randomUUID(), entries.format().encode(vectors));
        }
      };
    }
  }
}
