package io.vicinal.spark.checkpoint;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.EmbeddingCache;
import java.io.Serializable;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the embeddings of a sync outside its commit, for retried tasks and for the next sync after
 * a failure. On the driver.
 *
 * <p>A checkpoint only saves work. If it cannot be used, the sync warns and goes on without it.
 */
public final class SyncCheckpoint {
  private static final Logger logger = LoggerFactory.getLogger(SyncCheckpoint.class);

  /** Holds the checkpoint of one target. */
  public interface Storage {
    /** Finds or creates the checkpoint for a job that writes with this definition. */
    Tasks open(CollectionSpec spec, int dimension);

    void drop();

    /** Whether a checkpoint goes by itself. If not, every successful sync drops it. */
    boolean expires();
  }

  /** Opens the checkpoint in a task. */
  public interface Tasks extends Serializable {
    EmbeddingCache open();
  }

  private SyncCheckpoint() {}

  /** The storage of an index directory. */
  public static Storage in(CheckpointFiles files) {
    return new Storage() {
      @Override
      public Tasks open(CollectionSpec spec, int dimension) {
        return files.begin(dimension)::open;
      }

      @Override
      public void drop() {
        files.drop();
      }

      @Override
      public boolean expires() {
        return false;
      }
    };
  }

  /** Opens a checkpoint whose failures reach no task. */
  public static Optional<Tasks> open(Storage storage, CollectionSpec spec, int dimension) {
    try {
      Tasks tasks = storage.open(spec, dimension);
      return Optional.of(() -> new Tolerant(tasks.open()));
    } catch (VicinalException e) {
      warn(e);
      return Optional.empty();
    }
  }

  /** Deletes a checkpoint once the sync has committed. */
  public static void drop(Storage storage) {
    try {
      storage.drop();
    } catch (VicinalException e) {
      logger.warn("The sync has succeeded, but its embedding checkpoint stays: {}", e.getMessage());
    }
  }

  private static void warn(VicinalException failure) {
    logger.warn(
        "Cannot use the embedding checkpoint, so a retry may embed texts again: {}",
        failure.getMessage());
  }

  /** Gives up after a few failures in a row, since each may take as long as a timeout. */
  private static final class Tolerant implements EmbeddingCache {
    private static final int MAX_FAILURES = 3;

    private final EmbeddingCache cache;
    private int failedFinds;
    private int failedSaves;

    Tolerant(EmbeddingCache cache) {
      this.cache = cache;
    }

    @Override
    public Map<String, float[]> find(Set<String> keys) {
      Map<String, float[]> found = new HashMap<>();
      failedFinds = attempt(failedFinds, () -> found.putAll(cache.find(keys)));
      return found;
    }

    @Override
    public void save(Map<String, float[]> vectors) {
      // Spark may interrupt the tasks of a failed job, and their last vectors are saved after that.
      boolean wasInterrupted = Thread.interrupted();
      try {
        failedSaves = attempt(failedSaves, () -> cache.save(vectors));
      } finally {
        if (wasInterrupted) {
          Thread.currentThread().interrupt();
        }
      }
    }

    /** Returns the new number of failures in a row. */
    private static int attempt(int failures, Runnable step) {
      if (failures == MAX_FAILURES) {
        return failures;
      }
      try {
        step.run();
        return 0;
      } catch (VicinalException e) {
        warn(e);
        return failures + 1;
      }
    }
  }
}
