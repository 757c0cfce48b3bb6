package io.vicinal.spark.write;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.PartOwner;
import io.vicinal.api.StagedPart;
import io.vicinal.api.Staging;
import io.vicinal.api.VicinalException;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteStaging;
import io.vicinal.spark.connection.CollectionHandle;
import io.vicinal.spark.connection.PinnedCollection;
import java.io.Serializable;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * All that the tasks of one job stage, under an owner of its own: by that the driver finds also the
 * parts of tasks that never report. Parts that stay staged hold up splits.
 *
 * <p>Spark fails a job without waiting for its tasks. So a task discards its parts itself once it
 * sees that it was killed, and the driver looks a second time for those of tasks that ended before
 * they heard of it.
 *
 * @param owner the name of a {@link PartOwner}
 */
public record JobParts(PinnedCollection collection, String owner) implements Serializable {
  private static final long serialVersionUID = 1L;
  private static final Logger logger = LoggerFactory.getLogger(JobParts.class);

  /** Well within the time that a split waits for parts to go. */
  private static final int SECOND_LOOK_SECONDS = 3;

  /** Those of a new job. */
  public static JobParts of(CollectionHandle collection) {
    return new JobParts(collection.pinned(), "spark-job-" + UUID.randomUUID());
  }

  /** The collection as it is now. */
  public RemoteCollection open() {
    return collection.open();
  }

  /** Where tasks stage. */
  public RemoteStaging staging(RemoteCollection opened) {
    return opened.staging().ownedBy(new PartOwner(owner));
  }

  /**
   * Fails if the API key may not write to the collection. Listing the parts of a job needs the same
   * role as staging one, and changes nothing.
   */
  void requirePermission() {
    try {
      List<StagedPart> unused = open().staging().partsOf(new PartOwner(owner));
    } catch (VicinalException e) {
      // An older node cannot list parts. Any other failure is for the write to meet, or to outlast.
      if (e.code() == ErrorCode.FORBIDDEN) {
        throw e;
      }
      logger.debug("cannot list the staged parts of {}", collection.name(), e);
    }
  }

  /**
   * Gives up the parts of a job that has failed. Also after a commit of unknown outcome: parts that
   * a commit has taken cannot be discarded.
   */
  public void abort() {
    CompletableFuture.delayedExecutor(SECOND_LOOK_SECONDS, TimeUnit.SECONDS).execute(this::discard);
    discard();
  }

  /** Discards those that are still staged, if the node can be reached. */
  public void discard() {
    try {
      Staging staging = open().staging();
      List<StagedPart> parts = staging.partsOf(new PartOwner(owner));
      if (!parts.isEmpty()) {
        staging.discard(parts);
      }
    } catch (VicinalException e) {
      // Most likely what failed the job, and Spark would report "Writing job failed" in its place.
      if (e.code() != ErrorCode.UNKNOWN_COLLECTION) {
        logger.warn(
            "batches may stay staged in {}, invisible, until they expire", collection.name(), e);
      }
    }
  }
}
