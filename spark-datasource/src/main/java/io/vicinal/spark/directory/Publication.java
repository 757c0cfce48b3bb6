package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.VersionId;
import io.vicinal.spark.hadoop.SharedFiles;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.regex.Pattern;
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
  private static final Pattern COPY = Pattern.compile("copy-(\\d{1,18})-by-" + VersionId.JOB);

  /** What became of a job's draft. Unless it is published, it never will be. */
  enum Outcome {
    PUBLISHED,
    /** Another job has published the version. */
    OVERTAKEN,
    /** This job has published the draft of another, which may be dead. */
    FINISHED_ANOTHER
  }

  /** Finishes the commit of a job that has claimed the version, and says whether there was one. */
  boolean settle() {
    return publishWinner(election -> {});
  }

  /** Writes the draft, which no job looks at before {@link #publish}. */
  void prepare(ByteBuffer manifest) {
    files.write(draftOf(job), manifest);
  }

  /**
   * Publishes the draft, or that of the job that wins the version.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_OUTCOME} if it may be, now or by the next job
   */
  Outcome publish() {
    boolean hasFinishedAnother;
    boolean isPublished;
    try {
      hasFinishedAnother = publishWinner(Election::stand);
      isPublished = isPublished();
    } catch (VicinalException e) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_OUTCOME,
          ("directory %s has all rows of the job or none; if none, its next write may finish this"
                  + " one, unless you delete %s while no job is writing: %s")
              .formatted(files, VersionId.folder(job), e.getMessage()),
          e);
    }
    try {
      new Election(files, version, job).clear();
      clearCopies();
    } catch (VicinalException e) {
      logger.warn("claims stay in {} until its next write", files, e);
    }
    if (isPublished) {
      return Outcome.PUBLISHED;
    }
    return hasFinishedAnother ? Outcome.FINISHED_ANOTHER : Outcome.OVERTAKEN;
  }

  /** Says whether this call may have published the draft of another job, and warns if so. */
  private boolean publishWinner(Consumer<Election> candidacy) {
    Election election = new Election(files, version, job);
    Optional<UUID> winner = Optional.empty();
    try {
      // Users may delete the folder of a killed job while no job is writing.
      election.disqualify(candidate -> !hasDraft(candidate));
      candidacy.accept(election);
      winner = election.decide().filter(any -> isVacant());
      winner.ifPresent(this::install);
    } catch (VicinalException e) {
      if (isVacant()) {
        throw e;
      }
      // Another job was faster, or only the answer was lost.
    }
    Optional<UUID> other = winner.filter(won -> !won.equals(job));
    other.ifPresent(won ->
        logger.warn("version {} of {} is the unfinished commit of job {}", version, files, won));
    return other.isPresent();
  }

  /**
   * {@link Cleanup} takes the time of a manifest for that of its publication, but a rename keeps
   * the time of a draft, and a killed job's may be days old. So another job renames a new copy.
   * Setting the time would not do: some stores ignore that, and others let only the owner do it.
   */
  private void install(UUID winner) {
    String manifest = new VersionId(version, winner).manifest();
    if (winner.equals(job)) {
      files.rename(draftOf(job), manifest);
      return;
    }
    String copy = "copy-" + version + "-by-" + job;
    files.write(copy, files.read(draftOf(winner)));
    files.rename(copy, manifest);
    files.delete(draftOf(winner));
  }

  /** Deletes the copies that were not renamed. Only once the version is published. */
  private void clearCopies() {
    files.list(".").stream()
        .map(COPY::matcher)
        .filter(name -> name.matches() && Long.parseLong(name.group(1)) <= version)
        .forEach(name -> files.delete(name.group()));
  }

  private boolean isVacant() {
    return VersionId.after(files.latest()) == version;
  }

  private boolean isPublished() {
    List<VersionId> versionIds = files.versionIds();
    if (versionIds.stream().anyMatch(versionId -> versionId.number() == version)) {
      return versionIds.contains(new VersionId(version, job));
    }
    if (versionIds.stream().noneMatch(versionId -> versionId.number() > version)) {
      throw new VicinalException(ErrorCode.STORAGE_FAILURE, "its manifests were deleted meanwhile");
    }
    // The version has expired already. Its rename or its clean-up took the winner's draft.
    return !hasDraft(job);
  }

  private boolean hasDraft(UUID candidate) {
    return files.list(VersionId.folder(candidate)).contains(draft());
  }

  private String draftOf(UUID candidate) {
    return VersionId.folder(candidate) + "/" + draft();
  }

  private String draft() {
    return "draft-" + version + ".json";
  }
}
