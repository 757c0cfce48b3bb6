package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes a manifest as a version unless another job gets that number: a compare-and-set.
 *
 * <p>Each job writes a draft, takes part in the {@link Election}, and renames the winner's draft,
 * whoever that is. So a dead winner blocks nobody, and a rename that lands late, as a copy on S3
 * can, only repeats what is there.
 */
record Publication(SharedFiles files, long version, UUID job) {
  private static final Logger logger = LoggerFactory.getLogger(Publication.class);

  /**
   * Says whether the manifest is published. If not, it never will be.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if it may be, now or by the next job
   */
  boolean publish(ByteBuffer manifest) {
    files.write(draftOf(job), manifest);
    Election election = new Election(files, version, job);
    boolean isPublished;
    try {
      publishWinner(election);
      isPublished = isPublished();
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          "directory %s has all rows of the job or none, and its next write may publish them: %s"
              .formatted(files, e.getMessage()),
          e);
    }
    try {
      election.clear();
    } catch (VicinalException e) {
      logger.warn("claims stay in {} until its next write", files, e);
    }
    return isPublished;
  }

  private void publishWinner(Election election) {
    try {
      // Users may delete the folder of a killed job while no job is writing.
      election.disqualify(candidate -> !hasDraft(candidate));
      UUID winner = election.decide();
      if (isVacant()) {
        files.rename(draftOf(winner), new Edition(version, winner).manifest());
      }
    } catch (VicinalException e) {
      // Otherwise another job was faster, or only the answer was lost.
      if (isVacant()) {
        throw e;
      }
    }
  }

  private boolean isVacant() {
    return Edition.after(Edition.latest(files)) == version;
  }

  private boolean isPublished() {
    List<Edition> editions = Edition.all(files);
    if (editions.stream().anyMatch(edition -> edition.number() == version)) {
      return editions.contains(new Edition(version, job));
    }
    if (editions.stream().noneMatch(edition -> edition.number() > version)) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "its manifests were deleted meanwhile");
    }
    // The version has expired already. Its rename or its clean-up took the winner's draft.
    return !hasDraft(job);
  }

  private boolean hasDraft(UUID candidate) {
    return files.list(Edition.folder(candidate)).contains(draft());
  }

  private String draftOf(UUID candidate) {
    return Edition.folder(candidate) + "/" + draft();
  }

  private String draft() {
    return "draft-" + version + ".json";
  }
}
