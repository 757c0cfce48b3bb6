package io.vicinal.core.hnsw;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.FieldStatistics;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IndexMemory;
import io.vicinal.api.Quantization;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.ExactSearch;
import io.vicinal.core.exact.QuantizedTail;
import io.vicinal.core.hnsw.calibration.QuantizationChoice;
import io.vicinal.core.hnsw.calibration.RankProfile;
import io.vicinal.core.hnsw.calibration.RecallCalibration;
import io.vicinal.core.hnsw.calibration.RecallCalibrator;
import io.vicinal.core.hnsw.calibration.SearchEf;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.HnswSearch;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.FilterMatches;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.PreparedFilter;
import io.vicinal.core.index.SearchForecast;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.quantization.CodeShape;
import io.vicinal.core.quantization.CodesFile;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.vector.HeapVectors;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MappedVectors;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.ScratchPool;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.Selectivity;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.TablePlace;
import io.vicinal.core.vector.VectorSource;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Searches the vectors of one field through an HNSW graph. Rows are numbered from 0 in the order in
 * which an {@link HnswBuilder} added them; these ordinals are all that the index knows of records.
 *
 * <p>Rows are never removed: a caller rejects deleted ones in {@code accept}. Rows that were
 * appended and are not linked yet are the <em>tail</em>, which every search scans. Duplicate
 * vectors do not hide other rows, however many they are ({@link HnswGraph}).
 *
 * <p>After {@link #quantize} a search compares quantized vectors, and rescores what it finds. A
 * {@link #mapped} index reads its vectors from rows that its callers keep alive.
 *
 * <p>Thread safe, unless a method says otherwise. A search allocates only its result, and a little
 * more if it filters duplicate vectors.
 */
public final class HnswIndex implements VectorIndex, IndexView {
  /** Neighbours whose recall is reported. */
  static final int STATISTICS_K = 10;

  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final GraphSearcher searcher;
  private final Scratch.Pool scratches;
  private final HnswSearch search;
  private final RecallCalibrator calibrator;
  private final ExactSearch exact;
  private final AtomicInteger linked;

  private final @Nullable QuantizedTail tailCodes;

  private volatile @Nullable QuantizedVectors codes;

  /** The quantized vectors on which the graph was built; {@link #quantize} may take them over. */
  private volatile @Nullable QuantizedVectors builtOn;

  /** Whether it is decided what insertions compare, so that a builder chooses no more. */
  private volatile boolean isSettled;

  /** An index of vectors, and of a graph over all of them. */
  HnswIndex(IndexVectors vectors, HnswGraph graph) {
    this(vectors, graph, null);
  }

  /** An index of vectors, and of a graph over the first ones; the others are the tail. */
  HnswIndex(IndexVectors vectors, HnswGraph graph, @Nullable QuantizedTail tailCodes) {
    HnswParameters parameters = graph.parameters();
    this.vectors = vectors;
    this.graph = graph;
    this.tailCodes = tailCodes;
    this.linked = new AtomicInteger(graph.size());
    this.searcher = new GraphSearcher(graph, vectors);
    int degree = Math.max(parameters.maxM(), parameters.maxM0());
    this.scratches = new Scratch.Pool(ScratchPool.sharedSlots(), degree, vectors);
    this.exact = new ExactSearch(vectors, tailCodes);
    this.search = new HnswSearch(this, searcher, scratches, tailCodes);
    this.calibrator = new RecallCalibrator(this, search, searcher, scratches);
  }

  /**
   * Lets insertions compare these quantized vectors, which all rows have, or the vectors if null.
   */
  void buildOn(@Nullable QuantizedVectors chosen) {
    builtOn = chosen;
    isSettled = true;
  }

  boolean isSettled() {
    return isSettled;
  }

  /** Notes that the rows below an ordinal are in the graph. */
  void linkedUpTo(int rows) {
    linked.accumulateAndGet(rows, Math::max);
  }

  /** See {@link RecallCalibrator#prepareFor}. */
  void prepareSearches(int rows, Runnable beforeRow) {
    calibrator.prepareFor(rows, beforeRow);
  }

  Scratch.Pool scratches() {
    return scratches;
  }

  @Override
  public float slack(int k, int ef) {
    return calibration().slack(k, ef);
  }

  @Override
  public boolean isMapped() {
    return vectors instanceof MappedVectors;
  }

  /** An index that finds the same, without room for more rows. Nobody may add rows any more. */
  public HnswIndex trimmed() {
    return complete(vectors instanceof HeapVectors heap ? heap.trimmed() : vectors);
  }

  /**
   * As {@link #trimmed}, without the vectors: they are read from a source when they are needed.
   *
   * @param source has the rows of this index as they were added. It is read by all threads that
   *     search, from memory that may have to be kept mapped for them: that is their callers' duty
   */
  public HnswIndex mapped(VectorSource source) {
    return mapped(source, SharedWork.onCaller("mapping vectors"));
  }

  HnswIndex mapped(VectorSource source, SharedWork work) {
    return complete(MappedVectors.of(vectors.metric(), dimension(), size(), source, work));
  }

  private HnswIndex complete(IndexVectors rows) {
    requireLinked();
    HnswIndex complete = new HnswIndex(rows, graph.trimmed());
    QuantizedVectors coded = codes;
    complete.codes = coded == null ? null : coded.trimmed(size());
    complete.calibrator.learn(calibrator.calibration());
    return complete;
  }

  /** Components of a vector. */
  public int dimension() {
    return vectors.dimension();
  }

  /** The parameters of the graph. */
  public HnswParameters parameters() {
    return graph.parameters();
  }

  @Override
  public HnswGraph graph() {
    return graph;
  }

  @Override
  public IndexVectors vectors() {
    return vectors;
  }

  @Override
  public int size() {
    return vectors.size();
  }

  @Override
  public IndexMemory memory() {
    QuantizedVectors coded = codes;
    QuantizedVectors built = builtOn();
    long codeBytes = coded == null ? 0 : coded.memoryBytes();
    if (built != null && built != coded) {
      codeBytes += built.memoryBytes();
    }
    codeBytes += tailCodes == null ? 0 : tailCodes.memoryBytes();
    return new IndexMemory(vectors.memoryBytes(), codeBytes, graph.memoryBytes());
  }

  @Override
  public void vector(int ordinal, float[] into) {
    if (ordinal < 0 || ordinal >= size()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "row " + ordinal + " of an index of " + size() + " rows");
    }
    vectors.copy(ordinal, into);
  }

  /**
   * Nodes of the graph. Unlike {@link #linked}, this grows during a run, whose rows have no order.
   */
  public int nodes() {
    return graph.size();
  }

  @Override
  public int linked() {
    return linked.get();
  }

  @Override
  public int tail() {
    // In this order: neither shrinks, and no more are linked than there are.
    int inGraph = linked();
    return size() - inGraph;
  }

  void requireLinked() {
    if (tail() > 0) {
      throw new IllegalStateException(tail() + " rows of the index are not linked");
    }
  }

  /** What inserts walk on, if not on vectors. */
  @Nullable QuantizedVectors builtOn() {
    return builtOn;
  }

  @Override
  public @Nullable QuantizedVectors codes() {
    return codes;
  }

  /** Whether searches walk on codes. */
  public boolean isQuantized() {
    return codes != null;
  }

  /**
   * Codes the vectors of all rows, so that searches walk on codes and compare vectors at the end
   * only. Does nothing where codes would not pay. Where too much recall would be lost, which is
   * tried on some of the rows, it takes better codes than are wanted, or none, and logs a warning.
   *
   * <p>Nobody may add rows meanwhile; those that are added later are coded, too.
   *
   * @param beforeRow is called before the work for a row; what it throws ends the work, and the
   *     index stays as it was
   */
  public void quantize(VectorField field, Runnable beforeRow) {
    quantize(field, BuildOptions.onCaller(beforeRow));
  }

  /** As {@link #quantize(VectorField, Runnable)}, on the threads of a build. */
  void quantize(VectorField field, BuildOptions options) {
    if (QuantizationChoice.isDue(field, size())) {
      quantize(field.name(), field.quantization(), options);
    }
  }

  /** Codes the vectors of all rows, however little memory the vectors take. */
  void quantize(String field, Quantization wanted) {
    quantize(field, wanted, BuildOptions.onCaller(() -> {}));
  }

  private void quantize(String field, Quantization wanted, BuildOptions options) {
    requireLinked();
    codes =
        new QuantizationChoice(field, wanted, this, builtOn, searcher, scratches, options).choose();
    buildOn(codes);
    calibrator.forget();
  }

  /**
   * Learns from some of the rows how far neighbours are, so that later searches find more for the
   * same work ({@link RankProfile}). Nobody may add rows meanwhile.
   */
  public void profile() {
    calibrator.profile(linked());
  }

  /**
   * Tries on some of the rows how much searches find at which ef, so that later ones can be asked
   * for a recall, and {@linkplain #profile how far neighbours are}. It computes about as many
   * distances as adding a thousand rows.
   *
   * @param rows the first so many rows are tried, as far as they are linked; others may be added
   *     meanwhile
   * @param beforeRow is called before a row is looked at; what it throws ends the trials
   */
  @Override
  public void calibrate(int rows, Runnable beforeRow) {
    calibrate(rows, BuildOptions.onCaller(beforeRow));
  }

  /** As {@link #calibrate(int, Runnable)}, on the threads of a build. */
  void calibrate(int rows, BuildOptions options) {
    calibrator.run(Math.min(rows, linked()), options);
  }

  /** Whether no search was tried, or when the first rows were less than two thirds as many. */
  @Override
  public boolean isCalibrationDue(int rows) {
    return calibrator.isDue(Math.min(rows, linked()));
  }

  /** What was learnt from trials. */
  public RecallCalibration calibration() {
    return calibrator.calibration();
  }

  /** Takes what was learnt when the index was written, to which nobody has added rows. */
  void readCalibration(RecallCalibration learnt) {
    calibrator.learn(learnt);
  }

  @Override
  public void calibrateAs(VectorIndex same) {
    readCalibration(((HnswIndex) same).calibration());
  }

  @Override
  public SearchForecast forecast(IndexEffort effort, int k, OptionalInt accepted) {
    Optional<CodeShape> shape = Optional.ofNullable(codes).map(each -> each.coder().shape());
    OptionalInt ef = ef(effort, k);
    if (ef.isEmpty()) {
      return new SearchForecast(Map.of(), ef, OptionalDouble.empty(), shape);
    }
    Map<SearchPlan, Double> costs = search.costs(effort, ef.getAsInt(), accepted);
    return new SearchForecast(costs, ef, calibration().recall(k, ef.getAsInt()), shape);
  }

  @Override
  public FieldStatistics statistics(SearchEffort effort) {
    return statistics(IndexEffort.of(effort));
  }

  @Override
  public FieldStatistics statistics(VectorField field) {
    return statistics(IndexEffort.of(field));
  }

  private FieldStatistics statistics(IndexEffort effort) {
    OptionalDouble recall = calibrator.recall(effort, STATISTICS_K);
    return recall.isEmpty()
        ? new FieldStatistics(memory(), 0, 0)
        : new FieldStatistics(memory(), calibrator.calibration().rows(), recall.getAsDouble());
  }

  @Override
  public OptionalInt ef(IndexEffort effort, int k) {
    return calibrator
        .ef(effort, k)
        .map(chosen -> OptionalInt.of(chosen.ef()))
        .orElse(OptionalInt.empty());
  }

  @Override
  public boolean mayScan(IndexEffort effort, int k) {
    return calibrator
        .ef(effort, k)
        .map(chosen -> search.scans(linked(), Math.max(chosen.ef(), chosen.foreignEf())))
        .orElse(true);
  }

  /** Reads the quantized vectors of a stored index, which are of the field's scheme or better. */
  void readCodes(BlockFile file, UUID owner, Quantization quantization, TablePlace place) {
    codes = CodesFile.read(file, owner, vectors, quantization.oversampling(), place);
  }

  /**
   * Finds about the k nearest accepted rows: exactly min(k, accepted rows) of them, some of which
   * may not be the nearest.
   *
   * @param query a vector of this dimension; not changed
   * @param ef the number of candidates to keep; at least k is used, and on codes a little more than
   *     k
   * @param accept which rows count; all if null. Tested on a sample first, to choose the plan
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR} for a wrong dimension, or the zero
   *     vector under cosine
   */
  public IndexResult search(float[] query, int k, int ef, @Nullable IntPredicate accept) {
    return search(query, k, ef, accept, estimateAccepted(accept));
  }

  /** Finds about the k nearest accepted rows, given an estimate of how many rows are accepted. */
  public IndexResult search(
      float[] query, int k, int ef, @Nullable IntPredicate accept, int estimatedAccepted) {
    SearchPlan plan = search.plan(search.ef(k, ef), accept, estimatedAccepted);
    vectors.checkSearch(query, k);
    return search.by(plan, query, k, RowOrder.BY_ORDINAL, ef, accept, estimatedAccepted);
  }

  /** Searches by the given plan instead of the cheapest one. */
  public IndexResult search(
      float[] query, int k, int ef, @Nullable IntPredicate accept, SearchPlan plan) {
    vectors.checkSearch(query, k);
    return search.by(plan, query, k, RowOrder.BY_ORDINAL, ef, accept, estimateAccepted(accept));
  }

  /** About how many rows are accepted, by a sample; all if null. */
  private int estimateAccepted(@Nullable IntPredicate accept) {
    return accept == null ? size() : Selectivity.accepted(size(), accept);
  }

  /** Finds about the k nearest accepted rows with the given effort. */
  public IndexResult search(
      float[] query, int k, SearchEffort effort, @Nullable IntPredicate accept) {
    return search(
        query,
        k,
        RowOrder.BY_ORDINAL,
        IndexEffort.of(effort),
        accept,
        estimateAccepted(accept),
        Float.POSITIVE_INFINITY);
  }

  @Override
  public MarkedRows prepare(MarkedRows live, FilterMatches matches) {
    return new PreparedFilter(live, matches);
  }

  /**
   * As {@link #search(float[], int, SearchEffort, IntPredicate)}, for a segment.
   *
   * @param ties which rows are found where more than are wanted are as near as the last: of all
   *     rows where all are compared, otherwise of those that have the same vector
   * @param estimatedAccepted about how many rows are accepted, if there is a filter
   */
  @Override
  public IndexResult search(
      float[] query,
      int k,
      RowOrder ties,
      IndexEffort effort,
      @Nullable IntPredicate accept,
      int estimatedAccepted,
      float farthest) {
    Optional<SearchEf> calibrated = calibrator.ef(effort, k);
    if (calibrated.isEmpty()) {
      return exact.nearest(query, k, ties, accept);
    }
    vectors.checkSearch(query, k);
    SearchEf chosen = calibrated.get();
    IndexResult first =
        search.withEffort(effort, query, k, ties, chosen.ef(), accept, estimatedAccepted);
    if (!chosen.needsSecondSearch(first, Math.min(farthest, effort.maxDistance()))) {
      return first;
    }
    return search
        .withEffort(effort, query, k, ties, chosen.foreignEf(), accept, estimatedAccepted)
        .asSecondTo(first, chosen.foreignEf());
  }

  @Override
  public ExactSearch exact() {
    return exact;
  }
}
