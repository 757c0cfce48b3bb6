package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.index.StagedSearch;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexResult;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MarkedRows;
import io.vicinal.core.vector.SearchPlan;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorSource;
import java.util.Objects;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches an {@link IvfFile} for one query, in three steps: it ranks lists and cells, scans the
 * codes of the nearest cells, and reads the vectors of the best rows until no other can be among
 * the k nearest. For one thread.
 */
final class IvfSearch implements StagedSearch {
  /** The vectors of so few accepted rows are read sooner than their lists. */
  static final int FEW_ACCEPTED = 128;

  private final RequestMeter meter = RequestMeter.current();
  private final IvfFile file;
  private final IndexVectors vectors;
  private final VectorSource source;
  private final float[] prepared;
  private final int k;

  /** A rank beyond which no row is wanted. */
  private final float limit;

  /** Null after the scan, and if a few rows are read instead. */
  private @Nullable Supplier<ListProbe> probe;

  private SearchPlan plan = SearchPlan.EXACT_SCAN;

  private @Nullable Rescoring rescoring;

  /** The rank that the last of its k nearest rows probably does not exceed. */
  private float likely = Float.POSITIVE_INFINITY;

  private long expectedCodes;
  private long codes;
  private long bytes;

  /** The ef of a search that scans cells, and that of a search that scans whole lists. */
  record Breadth(int ofCells, int ofLists) {}

  IvfSearch(
      IvfFile file, IndexVectors vectors, VectorSource source, float[] query, int k, float limit) {
    this.file = file;
    this.vectors = vectors;
    this.source = source;
    this.prepared = new float[vectors.width()];
    this.k = k;
    this.limit = limit;
    vectors.prepare(query, prepared);
  }

  /** The rows that a search of an ef scans: 3 % of a million at an ef of 64. */
  static double scannedRows(int ef, int rows) {
    return ef * Math.sqrt(rows) / 2;
  }

  /** The accepted rows that it scans under a filter. They are fewer, and in more lists. */
  static double scannedRows(int ef, int rows, int accepted) {
    return scannedRows(ef, rows) * Math.sqrt(Math.sqrt(Math.max(1, accepted) / (double) rows));
  }

  /**
   * The most vectors that such a search reads. The limit bounds its reads where the bounds rule out
   * few rows.
   */
  private static int mostRescored(int ef, int k) {
    return 4 * ef + 8 * k + 64;
  }

  /**
   * How many standard deviations a row's bound lies below its estimate. Only neighbors near the
   * last are at risk, so two lose far fewer than a normal tail holds. A wide search is after those
   * too.
   */
  private static double deviations(int ef) {
    double doublings = Math.log(ef / 256.0) / Math.log(2);
    return 2 + Math.max(0, Math.min(1, doublings / 4));
  }

  /** Chooses the nearest cells, as many as the ef says, or else all of a few accepted rows. */
  void begin(Breadth breadth, @Nullable IntPredicate accept, int estimatedAccepted) {
    // A narrowed set may have many more rows than a sample of it says.
    if (accept instanceof MarkedRows marked
        && estimatedAccepted <= FEW_ACCEPTED
        && marked.count() <= FEW_ACCEPTED) {
      rescoring =
          rescoring(
              marked.stream()
                  .mapToLong(row -> Candidates.of(Float.NEGATIVE_INFINITY, row))
                  .toArray());
      return;
    }
    int accepted = accept == null ? vectors.size() : estimatedAccepted;
    plan = SearchPlan.LIST_SCAN;
    expectedCodes = (long) Math.min(accepted, scannedRows(breadth.ofCells(), vectors.size()));
    // A local search has nothing to announce, so it takes its memory only when its turn comes.
    probe = () -> newProbe(breadth, accept, accepted);
    if (file.isRemote()) {
      ListProbe announced = probe.get();
      probe = () -> announced;
    }
  }

  private ListProbe newProbe(Breadth breadth, @Nullable IntPredicate accept, int accepted) {
    int rows = vectors.size();
    ListFilter filter = ListFilter.of(file, accept, accepted);
    IvfFile probed = filter.file;
    int ef = probed.cells().dividesLists() ? breadth.ofCells() : breadth.ofLists();
    int candidates = Math.min(rows, mostRescored(ef, k));
    double share = scannedRows(ef, rows, accepted) / Math.max(1, accepted);
    bytes = ListScan.bytes(file, candidates) + ProbeOrder.bytes(probed, share);
    meter.take(bytes);
    bytes += filter.bytes();
    RankEstimates estimates = new RankEstimates(file, prepared, deviations(breadth.ofCells()));
    ListScan scan = new ListScan(probed, estimates, filter, k, candidates, limit);
    return new ListProbe(probed, estimates, scan, filter, ef, accepted);
  }

  private Rescoring rescoring(long[] candidates) {
    return new Rescoring(vectors, source, prepared, k, candidates, limit, file.isRemote());
  }

  private Rescoring rescoring() {
    return Objects.requireNonNull(rescoring, "a stage before the scan");
  }

  /** Goes through all stages by itself. */
  IndexResult run(RowOrder ties) {
    scan(SharedWork.onCaller("a search"));
    prefetch(limit);
    rescore(limit);
    prefetch(limit);
    return finish(ties, limit);
  }

  @Override
  public long expectedCodes() {
    return expectedCodes;
  }

  @Override
  public float[] scan(SharedWork threads) {
    if (probe == null) {
      return new float[0];
    }
    ListScan scan = probe.get().run(threads);
    probe = null;
    codes = scan.scanned();
    long[] candidates = scan.finish();
    rescoring = rescoring(candidates);
    long kept = (long) candidates.length * Long.BYTES;
    meter.giveBack(bytes - kept);
    bytes = kept;
    float[] ranks = scan.likelyRanks();
    likely = ranks.length == k ? ranks[k - 1] : likely;
    return ranks;
  }

  @Override
  public float[] bounds() {
    return plan == SearchPlan.EXACT_SCAN ? new float[0] : rescoring().bounds();
  }

  @Override
  public void prefetch(float rank) {
    rescoring().prefetch(likely < rank ? likely : rank);
  }

  @Override
  public float[] rescore(float rank) {
    rescoring().upTo(likely < rank ? likely : rank);
    // From now on, the ranks that were read say what is within reach.
    likely = Float.POSITIVE_INFINITY;
    return rescoring().ranks();
  }

  @Override
  public IndexResult finish(RowOrder ties, float rank) {
    rescoring().upTo(rank);
    meter.giveBack(bytes);
    return rescoring().result(ties, codes, plan);
  }
}
