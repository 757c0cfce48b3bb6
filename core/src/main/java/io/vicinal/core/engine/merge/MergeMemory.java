package io.vicinal.core.engine.merge;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.engine.RowGroupLimits;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.BuildMemory;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.memory.MemoryBudget;
import io.vicinal.core.memory.MemoryPart;
import io.vicinal.core.memory.PreemptibleMerges;
import io.vicinal.core.memory.PreemptibleMerges.Priority;
import io.vicinal.core.memory.Reservation;
import io.vicinal.core.segment.IndexFormats;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.sparse.SealedPostings;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Fits compactions into the memory budget. One that does not fit runs on mapped vectors; then it
 * takes the memory of a merge at rest; then it loses sources; then it is put off. A segment with
 * many dead rows is rewritten without codes if these could never fit, since nothing else frees its
 * space.
 *
 * <p>For the thread that compacts, but for {@link #isPutOff}.
 */
final class MergeMemory {
  private static final Logger logger = LoggerFactory.getLogger(MergeMemory.class);

  /** Of a row while the keys are sorted. */
  private static final int KEY_BYTES = 64;

  /** The length of a row in a text index, as it is collected and kept. */
  private static final int TEXT_BYTES = 9;

  private final String location;

  private final MemoryBudget budget;
  private final MergeRoom disk;

  private volatile boolean isPutOff;
  private boolean quantizes = true;

  /** The numbers of the segments whose rewrite was reported not to fit. */
  private final Set<Long> reported = new HashSet<>();

  MergeMemory(String location, MemoryBudget budget, MergeRoom disk) {
    this.disk = disk;
    this.location = location;

    this.budget = budget;
  }

  /** Those of the row groups in which the rows are copied. */
  RowGroupLimits limits(CollectionSchema schema) {
    return RowGroupLimits.ofCopies(schema, budget);
  }

  /** Whether the last choice left out a compaction for which there may be room later. */
  boolean isPutOff() {
    return isPutOff || disk.isPutOff();
  }

  /**
   * The next compaction that is due and fits, or one without sources.
   *
   * @param outdated those of the segments that are to get another kind of index
   * @param reservation gets the bytes that it needs
   */
  Compaction choose(
      List<SegmentView> segments,
      List<SegmentView> outdated,
      MergeTarget target,
      Reservation reservation) {
    isPutOff = false;
    disk.beginChoice();
    List<SegmentView> converted = fitConversion(outdated, target, reservation);
    if (!converted.isEmpty()) {
      return new Compaction(converted);
    }
    List<SegmentView> candidates = new ArrayList<>(segments);
    for (Compaction wanted = Compaction.choose(candidates, target.policy());
        !wanted.isEmpty();
        wanted = Compaction.choose(candidates, target.policy())) {
      List<SegmentView> sources = wanted.sources();
      List<SegmentView> fitting =
          sources.size() == 1
              ? fitOptionalRewrite(
                  sources, target, reservation, "keeps the space of its deleted rows")
              : fitMerge(
                  sources, some -> Compaction.pays(some, target.policy()), target, reservation);
      if (!fitting.isEmpty()) {
        return new Compaction(fitting);
      }
      candidates.removeIf(each -> each.isOf(sources.get(0).segment()));
    }
    return new Compaction(List.of());
  }

  /**
   * The next rewrite of segments with the indexes of an earlier release, or one without sources.
   * The compactions that {@link #choose} has put off stay due.
   */
  Compaction chooseUpgrade(List<SegmentView> earlier, MergeTarget target, Reservation reservation) {
    List<SegmentView> affordable = new ArrayList<>();
    for (SegmentView segment : earlier) {
      affordable.add(segment);
      if (!disk.isAmpleFor(affordable)) {
        affordable.remove(affordable.size() - 1);
      }
    }
    return new Compaction(fitConversion(affordable, target, reservation));
  }

  /**
   * The rewrite of one segment, which is due whether it pays or not.
   *
   * @throws VicinalException {@link ErrorCode#OVERLOADED} if it does not fit now
   */
  Compaction require(SegmentView segment, MergeTarget target, Reservation reservation) {
    if (fitRewrite(List.of(segment), target, reservation, "is not purged").isEmpty()) {
      throw new VicinalException(
          ErrorCode.OVERLOADED,
          "Cannot rewrite segment %d of %s: not enough memory; %s"
              .formatted(segment.segment().id(), location, budget.moreMemory()));
    }
    return new Compaction(List.of(segment));
  }

  /** As many together as fit, since their rows are rewritten anyway. */
  private List<SegmentView> fitConversion(
      List<SegmentView> outdated, MergeTarget target, Reservation reservation) {
    List<SegmentView> together = Compaction.oldestThatFit(outdated, target.policy());
    List<SegmentView> fitting =
        together.size() < 2 ? List.of() : fitMerge(together, some -> true, target, reservation);
    for (int i = 0; fitting.isEmpty() && i < outdated.size(); i++) {
      fitting =
          fitOptionalRewrite(
              List.of(outdated.get(i)), target, reservation, "keeps its kind of index");
    }
    return fitting;
  }

  /**
   * As many of the first segments as pay and fit; none rather than one, which would gain nothing.
   * The memory is asked for last, since that may cancel a merge at rest.
   */
  private List<SegmentView> fitMerge(
      List<SegmentView> sources,
      Predicate<List<SegmentView>> pays,
      MergeTarget target,
      Reservation reservation) {
    quantizes = true;
    List<SegmentView> fewest = sources;
    for (int count = sources.size(); count >= 2; count--) {
      List<SegmentView> first = sources.subList(0, count);
      if (pays.test(first)) {
        fewest = first;
        if ((!target.policy().isOptional() || disk.isAmpleFor(first))
            && disk.admits(first)
            && reserve(reservation, bytes(first, target, true), target)) {
          return first;
        }
      }
    }
    isPutOff |= bytes(fewest, target, true) <= budget.limit(MemoryPart.MERGES);
    return List.of();
  }

  private boolean reserve(Reservation reservation, long bytes, MergeTarget target) {
    PreemptibleMerges atRest = budget.preemptibleMerges();
    return switch (target.occasion()) {
      case REST -> reservation.tryResize(bytes);
      case CHECKPOINT, LOAD -> atRest.takeOver(reservation, bytes, Priority.ROUTINE);
      case REQUEST, PURGE -> atRest.takeOver(reservation, bytes, Priority.URGENT);
    };
  }

  private List<SegmentView> fitOptionalRewrite(
      List<SegmentView> source, MergeTarget target, Reservation reservation, String otherwise) {
    return disk.admits(source) ? fitRewrite(source, target, reservation, otherwise) : List.of();
  }

  /** The one segment if its rewrite fits, otherwise none. */
  private List<SegmentView> fitRewrite(
      List<SegmentView> source, MergeTarget target, Reservation reservation, String otherwise) {
    long limit = budget.limit(MemoryPart.MERGES);
    long id = ((SealedSegment) source.get(0).segment()).id();
    long whole = bytes(source, target, true);
    quantizes = whole <= limit;
    long needed = bytes(source, target, quantizes);
    if (needed <= limit
        && (budget.lazyIndexes().makeRoom(reservation, needed)
            || reserve(reservation, needed, target))) {
      reported.remove(id);
      if (!quantizes) {
        warn(id, "is rewritten without quantized vectors, which slows its searches", whole);
      }
      return source;
    }
    isPutOff |= needed <= limit;
    if (reported.add(id)) {
      warn(id, otherwise, needed);
    }
    return List.of();
  }

  private void warn(long segment, String consequence, long needed) {
    logger.warn(
        "segment {} of {} {}: not enough memory. The rewrite needs {}, and merges may take {} less"
            + " what other work holds; {}",
        segment,
        location,
        consequence,
        MemoryBudget.describe(needed),
        MemoryBudget.describe(budget.limit(MemoryPart.MERGES)),
        budget.moreMemory());
  }

  /**
   * How much heap the merge of a column may take in the compaction that was chosen last. It gets
   * copies of the vectors if they may be on the heap and there is room without anything giving way.
   *
   * @param reservation of the compaction; it grows by the copies
   */
  BuildMemory grant(DenseColumn column, VectorIndexFormat format, Reservation reservation) {
    if (!quantizes) {
      return BuildMemory.FRUGAL;
    }
    VectorField field = column.field();
    long copies =
        format.mergeBytes(field, column.size(), BuildMemory.COPIES)
            - format.mergeBytes(field, column.size(), BuildMemory.MAPPED);
    boolean copy =
        field.storage() != Storage.MAPPED
            && budget.residents().hasRoom(copies)
            && reservation.tryResize(reservation.bytes() + copies);
    budget.residents().shrink();
    return copy ? BuildMemory.COPIES : BuildMemory.MAPPED;
  }

  /** About the most that merging segments takes at one time, beside the segments themselves. */
  private long bytes(List<SegmentView> sources, MergeTarget target, boolean quantized) {
    int rows = sources.stream().mapToInt(SegmentView::liveRows).sum();
    long rowBytes = 0;
    long bytes = (long) KEY_BYTES * Math.min(rows, IndexFormats.SORTED_KEYS);
    for (SegmentView source : sources) {
      SealedSegment segment = (SealedSegment) source.segment();
      double live = source.liveRows() / (double) source.rows().count();
      rowBytes += (long) (live * segment.rowBytes());
      long postings = SealedPostings.bytesToBuild(segment.postingBytes());
      bytes += (long) (live * postings);
    }
    for (VectorField field : target.schema().vectorFields()) {
      BuildMemory least = quantized ? BuildMemory.MAPPED : BuildMemory.FRUGAL;
      BuildMemory memory = target.converts(field, sources) ? BuildMemory.COPIES : least;
      bytes += target.format(field).mergeBytes(field, rows, memory);
    }
    // Written after the other indexes, and perhaps analyzed again.
    long text = (long) TEXT_BYTES * rows + Math.min(rowBytes, IndexFormats.INVERTED_BYTES);
    bytes = target.texts().isEmpty() ? bytes : Math.max(bytes, text);
    return bytes + Math.min(rowBytes, limits(target.schema()).bytes());
  }
}
