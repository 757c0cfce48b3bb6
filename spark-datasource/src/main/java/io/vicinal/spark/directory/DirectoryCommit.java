package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DeletionVector;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.core.index.IndexRevision;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.write.job.SegmentJob;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;
import org.apache.spark.sql.SaveMode;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.roaringbitmap.RoaringBitmap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes the segments of a job the next version of a directory, whatever other jobs do. */
final class DirectoryCommit {
  private static final Logger logger = LoggerFactory.getLogger(DirectoryCommit.class);
  private static final int MAX_ATTEMPTS = 32;
  private static final int MAX_KEEP_HOURS = 87_600;

  private final HadoopDirectory files;
  private final SaveMode mode;
  private final Optional<Integer> keepHours;
  private final Optional<IndexRevision> chosenRevision;
  private final List<DirectoryManifest> read;
  private final UUID job = UUID.randomUUID();
  private final Map<String, ShippedSegment> searched = new HashMap<>();
  private Optional<DirectoryManifest> atStart = Optional.empty();
  private boolean hasFinishedAnother;
  private boolean mayBeVisible;

  /**
   * The commit of a new job.
   *
   * @param options of the job; a {@code keep-versions-hours} of 0 holds only for this job's
   *     clean-up
   * @param read the versions of the directory that the job's rows come from
   */
  DirectoryCommit(
      HadoopDirectory files,
      SaveMode mode,
      CaseInsensitiveStringMap options,
      List<DirectoryManifest> read) {
    this.files = files;
    this.mode = mode;
    this.keepHours = TableOption.KEEP_VERSIONS.findBetween(options, 0, MAX_KEEP_HOURS);
    this.chosenRevision =
        TableOption.IVF_VERSION
            .findPositive(options, IndexRevision.CELLS.ivfVersion())
            .map(IndexRevision::ofIvfVersion);
    this.read = read;
  }

  /** The commit of a job that {@linkplain #revise revises} the latest version. */
  static DirectoryCommit revising(HadoopDirectory files, CaseInsensitiveStringMap options) {
    return new DirectoryCommit(files, SaveMode.Append, options, List.of());
  }

  /** The revision that the job's options ask for. */
  Optional<IndexRevision> chosenRevision() {
    return chosenRevision;
  }

  /**
   * An existing directory changes its revision only on request, since it may have older readers.
   */
  private IndexRevision revisionAfter(Optional<DirectoryManifest> before) {
    return chosenRevision
        .or(() -> before.map(DirectoryManifest::revision))
        .orElse(IndexRevision.CELLS);
  }

  /** Takes the segments of the job, given the version that it starts from. */
  SegmentKeeper keeper(Optional<DirectoryManifest> before) {
    return new SegmentKeeper(files, folder(), revisionAfter(before));
  }

  /** Where the job's tasks put their segments. */
  String folder() {
    return VersionId.folder(job);
  }

  /** The version that the job starts from. Fails now if an overwrite could not commit later. */
  Optional<VersionId> begin() {
    files.requireWritable();
    Optional<VersionId> found = files.latest();
    if (!mayFollow(found)) {
      // A job that will not write must not publish a killed overwrite either.
      return found;
    }
    hasFinishedAnother = new Publication(files, VersionId.after(found), job).settle();
    if (mode == SaveMode.Overwrite) {
      atStart = onLatest(this::overwritten);
    }
    return files.latest();
  }

  /**
   * Whether the save mode has it write after a version, if there is one.
   *
   * @throws VicinalException {@link ErrorCode#COLLECTION_EXISTS} if it calls that an error
   */
  boolean mayFollow(Optional<VersionId> base) {
    return base.isEmpty()
        || switch (mode) {
          case Overwrite, Append -> true;
          case Ignore -> false;
          case ErrorIfExists ->
              throw new VicinalException(
                  ErrorCode.COLLECTION_EXISTS,
                  ("directory " + files + " has been written;")
                      + " expected a new path, or mode 'overwrite' or 'append'");
        };
  }

  /** As {@link #begin}, and reads the latest version. */
  Optional<DirectoryHandle> beginOnLatest() {
    return begin()
        .flatMap(any ->
            onLatest(versionIds ->
                VersionId.greatest(versionIds).map(last -> DirectoryHandle.of(files, last))));
  }

  /** The version that an overwrite found when it began. */
  Optional<DirectoryManifest> atStart() {
    return atStart;
  }

  /** Publishes the segments of a write, as its save mode says. */
  void run(CollectionSpec spec, List<ShippedSegment> segments) {
    publishFirst(versionIds -> draft(versionIds, spec, segments));
  }

  /**
   * Publishes what a function makes of the latest version. It is called again whenever another job
   * was faster, and returns nothing to give the job up.
   */
  void revise(Function<Optional<DirectoryHandle>, Optional<DirectoryManifest>> change) {
    publishFirst(versionIds -> {
      Optional<VersionId> base = VersionId.greatest(versionIds);
      Optional<DirectoryHandle> latest =
          base.map(versionId -> DirectoryHandle.of(files, versionId));
      return change
          .apply(latest)
          .map(manifest -> manifest.with(revisionAfter(latest.map(DirectoryHandle::manifest))))
          .map(manifest -> new Draft(VersionId.after(base), manifest));
    });
  }

  private void publishFirst(Function<List<VersionId>, Optional<Draft>> drafting) {
    for (int attempt = 0; attempt < MAX_ATTEMPTS; attempt++) {
      Optional<Draft> draft = onLatest(drafting);
      if (draft.isEmpty()) {
        abort();
        return;
      }
      if (publish(draft.get().version(), draft.get().manifest())) {
        return;
      }
    }
    throw new VicinalException(
        ErrorCode.CONDITION_FAILED,
        "other jobs wrote directory %s first, %d times; write again"
            .formatted(files, MAX_ATTEMPTS));
  }

  /** Repeats a step that fails while another job publishes, whose clean-up may be the cause. */
  private <T> T onLatest(Function<List<VersionId>, T> step) {
    for (int attempt = 1; ; attempt++) {
      List<VersionId> versionIds = files.versionIds();
      try {
        return step.apply(versionIds);
      } catch (Exception e) {
        // Also Spark's own, which are checked and not declared.
        if (attempt == MAX_ATTEMPTS || files.latest().equals(VersionId.greatest(versionIds))) {
          throw e;
        }
        logger.info("another job wrote {} first", files, e);
      }
    }
  }

  private record Draft(long version, DirectoryManifest manifest) {}

  private Optional<Draft> draft(
      List<VersionId> versionIds, CollectionSpec spec, List<ShippedSegment> segments) {
    Optional<VersionId> base = VersionId.greatest(versionIds);
    if (!mayFollow(base)) {
      return Optional.empty();
    }
    DirectoryManifest manifest =
        base.isPresent() && mode == SaveMode.Append
            ? appended(base.get(), spec, segments)
            : replaced(versionIds, spec, segments);
    return Optional.of(new Draft(VersionId.after(base), manifest));
  }

  private DirectoryManifest appended(
      VersionId base, CollectionSpec spec, List<ShippedSegment> segments) {
    DirectoryHandle present = DirectoryHandle.of(files, base);
    DirectoryManifest before = present.manifest();
    if (!before.spec().equals(spec)) {
      throw new VicinalException(
          ErrorCode.CONDITION_FAILED,
          "another job gave directory " + files + " other columns or properties; append again");
    }
    if (!before.sync().isEmpty() && !segments.isEmpty()) {
      throw refusalOfAppend();
    }
    return new DirectoryManifest(
            spec,
            changed(present, new SegmentJob.Built<>(segments, List.of())),
            keepHoursAfter(before),
            segments.isEmpty() ? before.lastAppend() : base.number() + 1,
            before.sync())
        .with(revisionAfter(Optional.of(before)));
  }

  /** The segments of a version after this job's upserts and deletes. */
  List<ShippedSegment> changed(DirectoryHandle present, SegmentJob.Built<ShippedSegment> built) {
    return new KeyReplacement(present.source(), job)
        .apply(present.manifest().segments(), built, searched);
  }

  /** A segment of this job with some rows deleted. */
  ShippedSegment without(ShippedSegment segment, RoaringBitmap deleted) {
    return deleted.isEmpty()
        ? segment
        : segment.with(DeletionVector.write(files::write, job, deleted));
  }

  /** The rows of a synced directory equal its source, and any reload would lose others. */
  VicinalException refusalOfAppend() {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("cannot append to directory %s: a sync keeps it equal to a table; write to that table,"
                + " or end the sync by mode 'overwrite'")
            .formatted(files));
  }

  private DirectoryManifest replaced(
      List<VersionId> versionIds, CollectionSpec spec, List<ShippedSegment> segments) {
    Optional<DirectoryManifest> found = overwritten(versionIds);
    DirectoryManifest before = found.orElse(new DirectoryManifest(spec, List.of()));
    if (!read.isEmpty()
        && !before.paths().equals(atStart.map(DirectoryManifest::paths).orElse(Set.of()))) {
      throw wouldUndo("another job's write");
    }
    return new DirectoryManifest(spec, segments, keepHoursAfter(before), before.lastAppend())
        .with(revisionAfter(found));
  }

  /** Overwrites before the job's start are no conflict: a program may save one DataFrame twice. */
  private Optional<DirectoryManifest> overwritten(List<VersionId> versionIds) {
    Optional<DirectoryManifest> before = lastIntact(versionIds);
    long lastAppend = before.map(DirectoryManifest::lastAppend).orElse(0L);
    if (read.stream().anyMatch(source -> source.lastAppend() < lastAppend)) {
      throw wouldUndo("the append of version " + lastAppend);
    }
    return before;
  }

  private VicinalException wouldUndo(String write) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        ("overwriting directory %s with its own rows would undo %s; load it again, or with"
                + " 'versionAsOf' to go back on purpose")
            .formatted(files, write));
  }

  /** An overwrite is how users repair a damaged directory. */
  private Optional<DirectoryManifest> lastIntact(List<VersionId> versionIds) {
    for (int i = versionIds.size() - 1; i >= 0; i--) {
      try {
        return Optional.of(DirectoryHandle.of(files, versionIds.get(i)).manifest());
      } catch (DamagedFileException e) {
        logger.warn("the retention of version {} is lost", versionIds.get(i).number(), e);
      }
    }
    return Optional.empty();
  }

  long keepHoursAfter(DirectoryManifest before) {
    return keepHours.filter(hours -> hours > 0).map(Integer::longValue).orElse(before.keepHours());
  }

  private boolean publish(long version, DirectoryManifest manifest) {
    Publication publication = new Publication(files, version, job);
    publication.prepare(manifest.encode());
    mayBeVisible = true;
    Publication.Outcome outcome = publication.publish();
    if (outcome != Publication.Outcome.PUBLISHED) {
      hasFinishedAnother |= outcome == Publication.Outcome.FINISHED_ANOTHER;
      mayBeVisible = false;
      return false;
    }
    // The user has not seen what a killed job's commit replaced, and may want it back.
    boolean keepsNone = keepHours.equals(Optional.of(0)) && !hasFinishedAnother;
    Duration keep = Duration.ofHours(keepsNone ? 0 : manifest.keepHours());
    tidy(() -> new Cleanup(files).keepOnly(folder(), manifest.paths()));
    tidy(() -> new Cleanup(files).expire(version, keep));
    return true;
  }

  void abort() {
    if (!mayBeVisible) {
      tidy(() -> files.delete(folder()));
    }
  }

  /** What only frees space does not change the outcome of the job. */
  private void tidy(Runnable deletion) {
    try {
      deletion.run();
    } catch (VicinalException e) {
      logger.warn("files that no reader needs stay in {}", files, e);
    }
  }
}
