package io.vicinal.core.ivf;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.PreparedFilter;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.index.SearchForecast;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.quantization.CodeShape;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.VectorSource;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Searches the vectors of one field through an inverted file. Only the centroids are on the heap.
 * Thread safe.
 */
final class IvfIndex implements VectorIndex {
  /** An index with fewer vectors compares them all, and is not calibrated. */
  static final int LEAST_ROWS = 2000;

  /** The share of what a search may miss that a trial may miss, since rescoring loses some too. */
  private static final double MISSED = 0.7;

  private static final int STATISTICS_K = 10;

  /** An ef of 64 finds about 95 % of ten neighbors, and twice the ef misses half as many. */
  private static final double MISSED_AT_EF_K = 0.32;

  /** Trials cannot vouch for fewer misses. */
  private static final double LEAST_MISSED = 0.01;

  /** So many codes are scanned in the time of a distance. */
  private static final int CODES_PER_DISTANCE = 8;

  private final IvfFile file;
  private final VectorSource source;
  private final IndexVectors vectors;
  private final ExactSearch exact;
  private final RecallCurves curves;

  IvfIndex(IvfFile file, VectorSource source, IndexVectors vectors, RecallCurves curves) {
    this.file = file;
    this.source = source;
    this.vectors = vectors;
    this.exact = new ExactSearch(vectors, null);
    this.curves = curves;
  }

  @Override
  public int size() {
    return vectors.size();
  }

  @Override
  public int tail() {
    return 0;
  }

  @Override
  public void vector(int ordinal, float[] into) {
    source.readLone(Objects.checkIndex(ordinal, size()), into);
    vectors.metric().prepare(into, 0, vectors.dimension());
  }

  @Override
  public MarkedRows prepare(MarkedRows live, FilterMatches matches) {
    return size() < LEAST_ROWS ? live : new PreparedFilter(live, matches);
  }

  @Override
  public IndexResult search(
      float[] query,
      int k,
      RowOrder ties,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted,
      float farthest) {
    OptionalInt ef = ef(effort, k);
    if (ef.isEmpty()) {
      return exact.nearest(query, k, ties, accept);
    }
    IvfSearch search = newSearch(query, k, farthest);
    search.begin(ef.getAsInt(), accept, estimatedAccepted);
    return search.run(ties);
  }

  @Override
  public Optional<StagedSearch> begin(
      float[] query,
      int k,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted) {
    OptionalInt ef = ef(effort, k);
    if (ef.isEmpty() || !file.isRemote()) {
      return Optional.empty();
    }
    IvfSearch search = newSearch(query, k, Float.POSITIVE_INFINITY);
    search.begin(ef.getAsInt(), accept, estimatedAccepted);
    return Optional.of(search);
  }

  private IvfSearch newSearch(float[] query, int k, float farthest) {
    vectors.checkSearch(query, k);
    return new IvfSearch(file, vectors, source, query, k, vectors.metric().greatestRank(farthest));
  }

  @Override
  public ExactSearch exact() {
    return exact;
  }

  @Override
  public OptionalInt ef(IndexEffort effort, int k) {
    return effort.widen(ef(curves, size(), effort.asked(), k));
  }

  private static OptionalInt ef(RecallCurves curves, int rows, SearchEffort effort, int k) {
    if (rows < LEAST_ROWS) {
      return OptionalInt.empty();
    }
    int ef =
        effort instanceof SearchEffort.RecallTarget target
            ? ef(curves, 1 - MISSED * (1 - target.recall()), k)
            : ef(curves, (SearchEffort.Width) effort, k);
    return OptionalInt.of(Math.max(k, Math.min(ef, SearchRequest.MAX_K)));
  }

  /**
   * An ef is widened on data whose neighbors lie in many lists, as those of texts do. The same ef
   * then finds about as much as in a graph, and a field that changes its index keeps its recall.
   */
  private static int ef(RecallCurves curves, SearchEffort.Width asked, int k) {
    int tried = Math.max(k, STATISTICS_K);
    double missed = MISSED_AT_EF_K * tried / Math.max(tried, asked.ef());
    return Math.max(asked.ef(), curves.ef(tried, 1 - Math.max(LEAST_MISSED, missed)).orElse(0));
  }

  /**
   * The trials of a small k have too few neighbors to vouch for a high recall, and those of a
   * larger one do for it. Where none does, all lists are scanned.
   */
  private static int ef(RecallCurves curves, double recall, int k) {
    return IntStream.concat(IntStream.of(k), curves.recall().stream().mapToInt(RecallCurve::k))
        .filter(tried -> tried >= k)
        .flatMap(tried -> curves.ef(tried, recall).stream())
        .findFirst()
        .orElse(SearchRequest.MAX_K);
  }

  @Override
  public SearchForecast forecast(IndexEffort effort, int k, OptionalInt accepted) {
    OptionalInt ef = ef(effort, k);
    if (ef.isEmpty()) {
      return new SearchForecast(Map.of(), ef, OptionalDouble.empty(), Optional.empty());
    }
    int rows = accepted.orElse(size());
    double codes = Math.min(rows, IvfSearch.scannedRows(ef.getAsInt(), size(), rows));
    Map<SearchPlan, Double> costs =
        rows <= IvfSearch.FEW_ACCEPTED
            ? Map.of(SearchPlan.EXACT_SCAN, (double) rows)
            : Map.of(SearchPlan.LIST_SCAN, file.table().lists() + codes / CODES_PER_DISTANCE);
    CodeShape shape = CodeShape.ofSigns(file.space().bits());
    return new SearchForecast(costs, ef, curves.recall(k, ef.getAsInt()), Optional.of(shape));
  }

  @Override
  public boolean isCalibrationDue(int count) {
    return false;
  }

  @Override
  public void calibrate(int count, Runnable beforeRow) {
    // It was calibrated when it was written.
  }

  @Override
  public void calibrateAs(VectorIndex same) {
    // As above.
  }

  @Override
  public FieldStatistics statistics(SearchEffort effort) {
    return statistics(memory(), curves, size(), effort);
  }

  /** Those of an index with so many vectors, which need not be open. */
  static FieldStatistics statistics(
      IndexMemory memory, RecallCurves curves, int rows, SearchEffort effort) {
    OptionalInt ef = ef(curves, rows, effort, STATISTICS_K);
    OptionalDouble recall =
        ef.isEmpty() ? OptionalDouble.empty() : curves.recall(STATISTICS_K, ef.getAsInt());
    return new FieldStatistics(memory, recall.isEmpty() ? 0 : rows, recall.orElse(0));
  }

  @Override
  public IndexMemory memory() {
    long centroids = ListTable.memoryBytes(file.table().lists(), file.space().bits());
    return new IndexMemory(vectors.memoryBytes(), centroids, 0);
  }

  @Override
  public boolean isMapped() {
    return true;
  }
}
