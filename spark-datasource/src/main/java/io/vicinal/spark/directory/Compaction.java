package io.vicinal.spark.directory;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.core.bulk.SegmentLayout;
import io.vicinal.core.bulk.StreamedSegments;
import io.vicinal.core.directory.DirectoryManifest;
import io.vicinal.core.directory.ShippedSegment;
import io.vicinal.core.directory.VersionId;
import io.vicinal.spark.connection.TableOption;
import io.vicinal.spark.hadoop.HadoopDirectory;
import io.vicinal.spark.table.definition.ForeignOptions;
import io.vicinal.spark.write.SegmentSizes;
import io.vicinal.spark.write.WriteSettings;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.apache.spark.sql.Row;
import org.apache.spark.sql.catalyst.expressions.GenericRowWithSchema;
import org.apache.spark.sql.types.StructType;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;
import org.roaringbitmap.RoaringBitmap;

/**
 * Rewrites the small segments of a directory, and those with many deleted rows, as one version with
 * the same records. No other job makes it fail: what those delete meanwhile is deleted from the new
 * segments too. On the driver.
 */
public final class Compaction {
  /** The columns of the row that it returns. */
  public static final StructType RESULT =
      StructType.fromDDL(
          "version BIGINT NOT NULL, rewritten_segments INT NOT NULL, added_segments INT NOT NULL,"
              + " added_bytes BIGINT NOT NULL, purged_rows BIGINT NOT NULL, segments INT NOT NULL");

  private static final List<TableOption> OPTIONS =
      List.of(
          TableOption.LARGE_DIRECTORY,
          TableOption.SEGMENT_SIZE,
          TableOption.IVF_VERSION,
          TableOption.WRITE_BUFFER,
          TableOption.WRITE_THREADS,
          TableOption.KEEP_VERSIONS);

  /** A smaller segment is not rewritten only to be read by range. */
  private static final long LEAST_OUTDATED_BYTES = 16 << 20;

  private final DirectoryHandle base;
  private final DirectoryCommit commit;
  private Row result;

  private Compaction(DirectoryHandle base, DirectoryCommit commit) {
    this.base = base;
    this.commit = commit;
    this.result = unchanged(base);
  }

  /**
   * Runs the job.
   *
   * @param given the options of the call
   * @param defaults those of a catalog
   */
  public static Row run(String path, Map<String, String> given, CaseInsensitiveStringMap defaults) {
    given.keySet().forEach(Compaction::requireKnown);
    CaseInsensitiveStringMap options = new CaseInsensitiveStringMap(given);
    SegmentSizes sizes = SegmentSizes.of(options);
    WriteSettings settings = WriteSettings.of(TableOption.merge(defaults, options));
    HadoopDirectory files = HadoopDirectory.at(path, given);
    DirectoryCommit commit = DirectoryCommit.revising(files, options);
    Compaction job =
        new Compaction(
            commit.beginOnLatest().orElseThrow(() -> VersionId.noneIn(files.toString())), commit);
    try {
      List<Rewrite> rewrites = job.rewrite(sizes, settings);
      if (!rewrites.isEmpty() || job.changesRevision(job.base)) {
        commit.revise(latest ->
            job.revised(latest.orElseThrow(() -> VersionId.noneIn(files.toString())), rewrites));
      }
      return job.result;
    } catch (Exception e) {
      // Also Spark's own, which are checked and not declared.
      commit.abort();
      throw e;
    }
  }

  private static void requireKnown(String name) {
    if (!ForeignOptions.isOfHadoop(name)
        && OPTIONS.stream().noneMatch(each -> each.isNamed(name))) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "option '%s' of a compaction is unknown; expected one of %s, or one of Hadoop"
              .formatted(Printable.of(name), OPTIONS.stream().map(TableOption::key).toList()));
    }
  }

  private List<Rewrite> rewrite(SegmentSizes sizes, WriteSettings settings) {
    List<ShippedSegment> segments = base.manifest().segments();
    Set<String> ranged = base.source().ranged(segments);
    long bytes = segments.stream().mapToLong(CompactionPolicy::liveBytes).sum();
    DirectoryLayout choice =
        DirectoryLayout.of(sizes, base.schema(), () -> DirectoryLayout.in(base.manifest(), ranged));
    choice.warnIfOutgrown(base.files(), bytes);
    // The rows of a segment with IVF may be too many for a graph.
    SegmentLayout layout = ranged.isEmpty() ? choice.sizes().layout(bytes) : SegmentLayout.RANGED;
    Set<String> outdated =
        segments.stream()
            .filter(each -> layout == SegmentLayout.RANGED && each.bytes() >= LEAST_OUTDATED_BYTES)
            .map(ShippedSegment::folder)
            .filter(folder -> !ranged.contains(folder))
            .collect(Collectors.toCollection(HashSet::new));
    commit
        .chosenRevision()
        .ifPresent(chosen -> outdated.addAll(base.source().notOf(chosen, segments)));
    CompactionPolicy policy =
        layout.buildsGraph(base.schema())
            ? new CompactionPolicy(settings.bufferBytes(), SegmentSizes.MOST_GRAPH_ROWS, outdated)
            : new CompactionPolicy(sizes.segmentBytes(), StreamedSegments.MOST_ROWS, outdated);
    Rewriter rewriter =
        new Rewriter(
            base.source(), commit.keeper(Optional.of(base.manifest())), layout, settings.bulk());
    List<List<ShippedSegment>> groups =
        byShard(segments.stream().filter(policy::wants).toList(), rewriter).stream()
            .flatMap(shard -> policy.groups(shard).stream())
            .toList();
    return Tasks.oneEach(groups, rewriter::rewrite);
  }

  private Collection<List<ShippedSegment>> byShard(
      List<ShippedSegment> segments, Rewriter rewriter) {
    if (base.manifest().spec().shards() == 1 || segments.size() < 2) {
      return List.of(segments);
    }
    List<Integer> shards = Tasks.spread(segments, rewriter::shard);
    Map<Integer, List<ShippedSegment>> byShard = new TreeMap<>();
    for (int i = 0; i < segments.size(); i++) {
      byShard.computeIfAbsent(shards.get(i), shard -> new ArrayList<>()).add(segments.get(i));
    }
    return byShard.values();
  }

  /**
   * Puts each new segment in the place of its last input. So it follows the rows that its own have
   * replaced, and precedes those that have replaced its own since.
   */
  private Optional<DirectoryManifest> revised(DirectoryHandle latest, List<Rewrite> rewrites) {
    DirectoryManifest before = latest.manifest();
    Map<String, ShippedSegment> places = new LinkedHashMap<>();
    before.segments().forEach(segment -> places.put(segment.folder(), segment));
    List<Rewrite> used = new ArrayList<>();
    for (Rewrite rewrite : rewrites) {
      RoaringBitmap deleted = rewrite.deletedSince(places, latest.source());
      if (deleted.getLongCardinality() < rewrite.output().rows()) {
        List<String> inputs =
            rewrite.inputs().stream()
                .map(ShippedSegment::folder)
                .filter(places::containsKey)
                .toList();
        inputs.subList(0, inputs.size() - 1).forEach(places::remove);
        places.put(inputs.get(inputs.size() - 1), commit.without(rewrite.output(), deleted));
        used.add(rewrite);
      }
    }
    if (used.isEmpty() && !changesRevision(latest)) {
      result = unchanged(latest);
      return Optional.empty();
    }
    result =
        row(
            latest.version() + 1,
            before.segments().size() - places.size() + used.size(),
            used.size(),
            used.stream().mapToLong(each -> each.output().bytes()).sum(),
            used.stream().mapToLong(each -> each.dropped().getLongCardinality()).sum(),
            places.size());
    return Optional.of(
        new DirectoryManifest(
            before.spec(),
            List.copyOf(places.values()),
            commit.keepHoursAfter(before),
            before.lastAppend(),
            before.sync()));
  }

  private boolean changesRevision(DirectoryHandle directory) {
    return commit
        .chosenRevision()
        .filter(chosen -> chosen != directory.manifest().revision())
        .isPresent();
  }

  private static Row unchanged(DirectoryHandle directory) {
    return row(directory.version(), 0, 0, 0L, 0L, directory.manifest().segments().size());
  }

  private static Row row(Object... values) {
    return new GenericRowWithSchema(values, RESULT);
  }
}
