package io.vicinal.spark.directory;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.write.SegmentSizes;
import io.vicinal.spark.write.job.IdList;
import io.vicinal.spark.write.job.SegmentJob;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.apache.spark.sql.Dataset;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Publishes the rows of a sync together with its position, as one version of a directory. Of two
 * syncs that begin at the same position, only the first to commit succeeds. On the driver.
 */
public final class SyncCommit {
  private final HadoopDirectory files;
  private final CaseInsensitiveStringMap options;
  private final DirectoryCommit commit;
  private final SegmentSizes sizes;
  private final Optional<DirectoryHandle> base;
  private SegmentJob.Built<ShippedSegment> built = new SegmentJob.Built<>(List.of(), List.of());

  private SyncCommit(
      HadoopDirectory files,
      CaseInsensitiveStringMap options,
      DirectoryCommit commit,
      Optional<DirectoryHandle> base) {
    this.files = files;
    this.options = options;
    this.commit = commit;
    this.sizes = SegmentSizes.of(options);
    this.base = base;
  }

  /** Finishes the commit of a killed job, and reads the latest version if there is one. */
  public static SyncCommit begin(String path, CaseInsensitiveStringMap options) {
    HadoopDirectory files = HadoopDirectory.at(path, options.asCaseSensitiveMap());
    DirectoryCommit commit = DirectoryCommit.revising(files, options);
    DirectoryWrite.refuseOtherTable(files, "sync");
    return new SyncCommit(files, options, commit, commit.beginOnLatest());
  }

  /** Reads the latest version of a directory that must exist, and writes nothing. */
  public static SyncCommit beginOnExisting(String path, CaseInsensitiveStringMap options) {
    HadoopDirectory files = HadoopDirectory.at(path, options.asCaseSensitiveMap());
    return new SyncCommit(
        files,
        options,
        DirectoryCommit.revising(files, options),
        Optional.of(DirectoryHandle.find(files)));
  }

  /** The version that the sync starts from. */
  public Optional<DirectoryManifest> base() {
    return base.map(DirectoryHandle::manifest);
  }

  /** The records of that version. */
  public Dataset<Row> rows() {
    return base.orElseThrow().rows(options.asCaseSensitiveMap());
  }

  /**
   * For a job whose segments are all that the directory is to have.
   *
   * @param state gives {@link DirectoryManifest#sync}, once the tasks have ended
   */
  public SegmentJob.Destination<ShippedSegment> replacing(
      CollectionSpec spec, Supplier<Map<String, String>> state) {
    return destination(sizes, spec, latest -> built.segments(), state);
  }

  /**
   * For a job of upserts and deletes.
   *
   * @param check takes the number of records that the directory would have, and may refuse it
   */
  public SegmentJob.Destination<ShippedSegment> changing(
      Supplier<Map<String, String>> state, LongConsumer check) {
    DirectoryManifest before = base().orElseThrow();
    return destination(
        sizes.beside(before.segments().stream().mapToLong(ShippedSegment::bytes).sum()),
        before.spec(),
        latest -> {
          List<ShippedSegment> segments = commit.changed(latest.orElseThrow(), built);
          check.accept(segments.stream().mapToLong(ShippedSegment::liveRows).sum());
          return segments;
        },
        state);
  }

  private SegmentJob.Destination<ShippedSegment> destination(
      SegmentSizes wanted,
      CollectionSpec spec,
      Function<Optional<DirectoryHandle>, List<ShippedSegment>> segments,
      Supplier<Map<String, String>> state) {
    return new DirectoryDestination(
        files,
        commit,
        commit.keeper(base()),
        DirectoryLayout.of(
            wanted,
            spec.schema(),
            () -> base().flatMap(manifest -> DirectoryLayout.in(files, manifest))),
        ofTasks -> {
          built = ofTasks;
          commit.revise(latest -> {
            Optional<DirectoryManifest> before = latest.map(DirectoryHandle::manifest);
            requireSameRecords(before);
            return Optional.of(
                new DirectoryManifest(
                    spec,
                    segments.apply(latest),
                    commit.keepHoursAfter(before.orElse(new DirectoryManifest(spec, List.of()))),
                    latest.map(DirectoryHandle::version).orElse(0L) + 1,
                    state.get()));
          });
        });
  }

  private void requireSameRecords(Optional<DirectoryManifest> latest) {
    if (!latest.map(SyncCommit::records).equals(base().map(SyncCommit::records))) {
      throw new VicinalException(
          ErrorCode.WRITER_REPLACED,
          "directory %s was synced or written by somebody else meanwhile; sync again"
              .formatted(files));
    }
  }

  /** What every change of records changes. A compaction of a synced directory does not. */
  private static List<Object> records(DirectoryManifest manifest) {
    return List.of(
        manifest.spec(),
        manifest.lastAppend(),
        manifest.sync().isEmpty() ? manifest.paths() : manifest.sync());
  }

  /** The files of the directory. */
  public HadoopDirectory files() {
    return files;
  }

  /** The records that the job has written. */
  public long upserted() {
    return built.segments().stream().mapToLong(ShippedSegment::rows).sum();
  }

  /** The ids that the job has deleted. */
  public long deleted() {
    return built.removed().stream().mapToLong(IdList::size).sum();
  }

  /** Where the directory is, with the scheme of its file system. */
  @Override
  public String toString() {
    return files.toString();
  }
}
