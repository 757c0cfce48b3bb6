package io.vicinal.core.ivf;

import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.core.distance.RowOrder;
import io.vicinal.core.exact.NearestSelection;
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
import java.util.function.IntUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Searches an {@link IvfFile} for one query, in three steps: it ranks lists and cells, scans the
 * codes of the nearest cells, and reads the vectors of the best rows until no other can be among
 * the k nearest. For one thread.
 *
 * <p>The scan keeps a limited number of candidates. That is too few where many rows are almost
 * equally far, as among noise, near copies, or behind a filter that rejects the query's
 * surroundings. The k-th exact rank then lies beyond the scan's cutoff. Under a recall target, a
 * second scan keeps all rows that may be within that rank. If they are too many to read one by one,
 * all accepted vectors are compared.
 */
final class IvfSearch implements StagedSearch {
  /** The vectors of so few accepted rows are read sooner than their lists. */
  static final int FEW_ACCEPTED = 128;

  /** So many local vectors are compared in sequence in the time of reading a single one. */
  private static final int SCANNED_PER_READ = 8;

  /** Bounds the heap of a second scan. */
  private static final int MOST_SECOND_CANDIDATES = 1 << 16;

  /** The bounds of a second scan lie so much lower, since all its neighbors are near the last. */
  private static final double SECOND_DEVIATIONS = 0.5;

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

  /** See {@link ListScan#cutoff}. */
  private float cutoff = Float.POSITIVE_INFINITY;

  /** Null if a few rows are read instead of lists. */
  private @Nullable Scope scope;

  private long expectedCodes;
  private long codes;
  private long bytes;

  /**
   * The ef of a search that scans cells, and that of a search that scans whole lists.
   *
   * @param choice that of the {@link ProbeOrder} of a search that accepts every row
   * @param targetRank up to which the search may read more vectors than its ef allows; negative
   *     infinity without a recall target
   */
  record Breadth(int ofCells, int ofLists, int choice, float targetRank) {
    int ef(IvfFile probed) {
      return probed.cells().dividesLists() ? ofCells : ofLists;
    }
  }

  /** What both scans of a search cover. */
  private record Scope(Breadth breadth, @Nullable IntPredicate accept, int accepted) {}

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
   * The most vectors that its first scan selects. The limit bounds its reads where the bounds rule
   * out few rows.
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
    Scope covered = new Scope(breadth, accept, accepted);
    scope = covered;
    // A local search has nothing to announce, so it takes its memory only when its turn comes.
    probe = () -> newProbe(covered, ef -> Math.min(vectors.size(), mostRescored(ef, k)), limit);
    if (file.isRemote()) {
      ListProbe announced = probe.get();
      probe = () -> announced;
    }
  }

  /** Prepares the next scan, which keeps a number of candidates that may depend on its ef. */
  private ListProbe newProbe(Scope of, IntUnaryOperator mostCandidates, float within) {
    boolean isSecond = rescoring != null;
    ListFilter filter = ListFilter.of(file, of.accept(), of.accepted());
    IvfFile probed = filter.file;
    int ef = of.breadth().ef(probed);
    int candidates = mostCandidates.applyAsInt(ef);
    double share = scannedRows(ef, vectors.size(), of.accepted()) / Math.max(1, of.accepted());
    charge(ListScan.bytes(file, isSecond ? k : candidates) + ProbeOrder.bytes(probed, share));
    bytes += filter.bytes();
    double deviations = deviations(of.breadth().ofCells()) + (isSecond ? SECOND_DEVIATIONS : 0);
    RankEstimates estimates = new RankEstimates(file, prepared, deviations);
    ListScan scan = new ListScan(probed, estimates, filter, k, candidates, within);
    if (isSecond) {
      scan.keepAll(this::charge);
    }
    int choice = filter.acceptsAll() ? of.breadth().choice() : ProbeOrder.CHOICE;
    ProbeOrder order = new ProbeOrder(probed, estimates, choice);
    return new ListProbe(probed, estimates, scan, filter, order, ef, of.accepted());
  }

  private void charge(long needed) {
    meter.take(needed);
    bytes += needed;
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
    return finish(ties, limit, Float.POSITIVE_INFINITY);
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
    cutoff = scan.cutoff();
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
  public IndexResult finish(RowOrder ties, float rank, float farthest) {
    float ofFarthest = vectors.metric().greatestRank(farthest);
    float wanted = ofFarthest < rank ? ofFarthest : rank;
    rescoring().upTo(wanted);
    float reach =
        scope == null ? wanted : Math.min(rescoring().reach(wanted), scope.breadth().targetRank());
    IndexResult result =
        scope != null && reach > cutoff && !rescoring().isUnbeatable()
            ? scanAgain(scope, ties, reach)
            : rescoring().result(ties, codes, plan);
    meter.giveBack(bytes);
    return result;
  }

  private IndexResult scanAgain(Scope of, RowOrder ties, float reach) {
    // A filter hardly shortens a scan of all vectors, since its matches are scattered.
    int most =
        file.isRemote()
            ? MOST_SECOND_CANDIDATES
            : Math.min(MOST_SECOND_CANDIDATES, vectors.size() / SCANNED_PER_READ);
    if (rescoring().count() < most) {
      ListScan scan = newProbe(of, ef -> most, reach).run(SharedWork.onCaller("a search"));
      codes += scan.scanned();
      long[] candidates = scan.finish();
      if (candidates.length < most) {
        rescoring().continueWith(candidates);
        rescoring().prefetch(reach);
        rescoring().upTo(reach);
        return rescoring().result(ties, codes, plan);
      }
    }
    return new NearestSelection(vectors)
        .begin(prepared, k, ties, codes + rescoring().count(), codes)
        .nearest(0, vectors.size(), null, new AnnouncedRows(source, vectors.size(), of.accept()));
  }
}
