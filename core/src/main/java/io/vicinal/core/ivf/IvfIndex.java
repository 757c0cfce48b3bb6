package io.vicinal.core.ivf;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.SearchEffort;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.PreparedFilter;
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
import org.jspecify.annotations.Nullable;

/**
 * Searches the vectors of one field through an inverted file. Only the centroids and the cells are
 * on the heap. Thread safe.
 */
final class IvfIndex implements VectorIndex {
  /** An index with fewer vectors compares them all, and is not calibrated. */
  static final int LEAST_ROWS = 2000;

  /** So many codes are scanned in the time of a distance. */
  private static final int CODES_PER_DISTANCE = 8;

  private final IvfFile file;
  private final VectorSource source;
  private final IndexVectors vectors;
  private final ExactSearch exact;
  private final IvfRecall curves;

  IvfIndex(IvfFile file, VectorSource source, IndexVectors vectors, IvfRecall curves) {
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
    search.begin(breadth(ef.getAsInt(), effort, k), accept, estimatedAccepted);
    return search.run(ties);
  }

  @Override
  public boolean prefersStages() {
    return size() >= LEAST_ROWS;
  }

  @Override
  public Optional<StagedSearch> begin(
      float[] query,
      int k,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted) {
    OptionalInt ef = ef(effort, k);
    if (ef.isEmpty()) {
      return Optional.empty();
    }
    IvfSearch search = newSearch(query, k, Float.POSITIVE_INFINITY);
    search.begin(breadth(ef.getAsInt(), effort, k), accept, estimatedAccepted);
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
    return ef(curves, size(), effort, k);
  }

  private static OptionalInt ef(IvfRecall curves, int rows, IndexEffort effort, int k) {
    return rows < LEAST_ROWS || Double.isInfinite(effort.widening())
        ? OptionalInt.empty()
        : OptionalInt.of(curves.ef(effort, k, 1));
  }

  /** A search of whole lists scans all those among which the trials chose their cells. */
  private IvfSearch.Breadth breadth(int ef, IndexEffort effort, int k) {
    int factor = file.cells().dividesLists() ? ProbeOrder.CHOICE : 1;
    int choice = file.isRemote() ? curves.remoteChoice(effort, k) : ProbeOrder.CHOICE;
    float targetRank =
        effort.hasTarget()
            ? vectors.metric().greatestRank(effort.maxDistance())
            : Float.NEGATIVE_INFINITY;
    return new IvfSearch.Breadth(ef, curves.ef(effort, k, factor), choice, targetRank);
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
    return new SearchForecast(
        costs, ef, curves.ofRows().recall(k, ef.getAsInt()), Optional.of(shape));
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
      IndexMemory memory, IvfRecall curves, int rows, SearchEffort effort) {
    OptionalInt ef = ef(curves, rows, IndexEffort.of(effort), IvfRecall.USUAL_K);
    OptionalDouble recall =
        ef.isEmpty()
            ? OptionalDouble.empty()
            : curves.ofRows().recall(IvfRecall.USUAL_K, ef.getAsInt());
    return new FieldStatistics(memory, recall.isEmpty() ? 0 : rows, recall.orElse(0));
  }

  @Override
  public IndexMemory memory() {
    long centroids = ListTable.memoryBytes(file.table().lists(), file.space().bits());
    int coded = file.cells().dividesLists() ? file.cells().count() : 0;
    long cells = CellTable.memoryBytes(coded, file.space().bits());
    return new IndexMemory(vectors.memoryBytes(), centroids + cells, 0);
  }

  @Override
  public boolean isMapped() {
    return true;
  }
}
