package io.vicinal.core.ivf;

import io.vicinal.core.exact.TopCandidates;
import io.vicinal.core.vector.Candidates;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Scans cells for one query, and keeps the accepted rows whose rank may be least. For one thread.
 */
final class ListScan {

  /** So far above its estimate lies the rank that a near row probably does not exceed. */
  private static final double LIKELY_DEVIATIONS = 0.75;

  /** A cutoff that is too low by so many standard deviations loses hardly any neighbor. */
  private static final double TOLERATED_DEVIATIONS = 0.25;

  /** In the selection, which has room for twice as many, and in its result. */
  private static final long CANDIDATE_BYTES = 3 * Long.BYTES;

  /** A scan that keeps all rows charges for so many at a time. */
  private static final int CHARGED_ROWS = 256;

  private final IvfFile file;
  private final RankEstimates estimates;
  private final ListFilter filter;
  private final int k;
  private final int most;
  private final CodeRun run;
  private final int[] selected = new int[CodeRun.MOST_ROWS];

  /** By their lower bounds. */
  private final TopCandidates candidates = new TopCandidates();

  /** The nearest k by their upper bounds. No row beyond the last of them is a candidate. */
  private final TopCandidates certain = new TopCandidates();

  /** The nearest k by their likely ranks. */
  private final TopCandidates likely = new TopCandidates();

  /** The same of the cells that were sampled, whatever the filter says. */
  private final TopCandidates unfiltered = new TopCandidates();

  private final float given;
  private float limit;
  private int kept;
  private long scanned;

  /** The sum of the standard deviations of the kept rows. */
  private double deviations;

  /** Null unless the scan {@linkplain #keepAll keeps all rows} within its limit. */
  private @Nullable LongConsumer charge;

  /**
   * A scan that has seen no row.
   *
   * @param most how many rows it keeps
   * @param limit a rank beyond which no row is wanted
   */
  ListScan(IvfFile file, RankEstimates estimates, ListFilter filter, int k, int most, float limit) {
    this.estimates = estimates;
    this.filter = filter;
    this.k = k;
    this.most = most;
    this.file = file;
    this.run = new CodeRun(file.codeLongs());
    this.given = limit;
    this.limit = limit;
    candidates.reset(most);
    certain.reset(k);
    likely.reset(k);
    unfiltered.reset(k);
  }

  /** The most heap of a scan that keeps so many rows. */
  static long bytes(IvfFile file, int most) {
    return CANDIDATE_BYTES * most + (long) CodeRun.MOST_ROWS * file.codeLongs() * Long.BYTES;
  }

  /** The most heap of a {@link #fork}. */
  long forkBytes() {
    return bytes(file, most);
  }

  /** A scan for another thread, which starts from the limit that this scan has reached. */
  ListScan fork() {
    return new ListScan(file, new RankEstimates(estimates), filter, k, most, limit);
  }

  /**
   * Keeps rows whatever the upper bounds of others say. Among thousands of equally far rows, the
   * least upper bounds are the wrong ones.
   *
   * @param ofGrowth is told the bytes of further rows before they are kept
   */
  void keepAll(LongConsumer ofGrowth) {
    charge = ofGrowth;
  }

  /** Whether {@link #keepAll} was called. Such a scan must not be forked. */
  boolean keepsAll() {
    return charge != null;
  }

  /** Takes over what a fork has found. */
  void join(ListScan fork) {
    candidates.offerAll(fork.candidates);
    certain.offerAll(fork.certain);
    likely.offerAll(fork.likely);
    unfiltered.offerAll(fork.unfiltered);
    kept += fork.kept;
    deviations += fork.deviations;
    limit = fork.limit < limit ? fork.limit : limit;
    scanned += fork.scanned;
    tighten();
  }

  private void tighten() {
    limit = candidates.farthest() < limit ? candidates.farthest() : limit;
    limit = certain.farthest() < limit ? certain.farthest() : limit;
  }

  /** Whether it has found k candidates, or has been told of nearer rows elsewhere. */
  boolean hasEnough() {
    return kept >= k || given != Float.POSITIVE_INFINITY;
  }

  /** How many codes it has compared. */
  long scanned() {
    return scanned;
  }

  /** The ranks that the nearest k rows so far probably do not exceed, ascending. */
  float[] likelyRanks() {
    return ranks(likely);
  }

  /** The rank of the last row that is wanted, as far as it knows. */
  float lastRank() {
    return last(likely);
  }

  /** The same without the filter, by the cells that were {@linkplain #sample sampled}. */
  float lastUnfilteredRank() {
    return last(unfiltered);
  }

  private float last(TopCandidates nearest) {
    float[] ranks = ranks(nearest);
    return ranks.length == k && ranks[k - 1] < given ? ranks[k - 1] : given;
  }

  private static float[] ranks(TopCandidates nearest) {
    int count = nearest.finish();
    return Candidates.ranks(nearest.sorted(), count);
  }

  /** The {@link Candidates} by ascending bound; ends the scan. */
  long[] finish() {
    int count = candidates.finish();
    if (kept > most) {
      limit = Math.min(limit, Candidates.rank(candidates.sorted()[count - 1]));
    }
    return Arrays.copyOf(candidates.sorted(), count);
  }

  /** The rank beyond which a finished scan may have dropped neighbors. */
  float cutoff() {
    return limit + (float) (TOLERATED_DEVIATIONS * deviations / Math.max(1, kept));
  }

  void scan(int cell) {
    filter.scan(cell, run, begin(cell, false));
  }

  /** Scans a cell, and also estimates the rows that the filter rejects. */
  void sample(int cell) {
    filter.scanWhole(cell, run, begin(cell, true));
  }

  /** Returns what compares each run of a cell. */
  private Runnable begin(int cell, boolean isSampled) {
    estimates.begin(file.cells().listOf(cell));
    // The same for the whole cell, so that the result does not depend on where its runs end.
    float rough = limit;
    return () -> {
      scanned += run.rows();
      int count = estimates.select(run, rough, selected);
      for (int i = 0; i < count; i++) {
        consider(run.longs(), run.end(selected[i]), isSampled);
      }
    };
  }

  /** Keeps the row whose code ends before a place, if it may be among the nearest. */
  private void consider(long[] codes, int end, boolean isSampled) {
    int ordinal = RowCode.ordinal(codes, end);
    boolean isAccepted = filter.accepts(ordinal);
    if (!isAccepted && !isSampled) {
      return;
    }
    float bound = estimates.bound(codes, end);
    if (bound > limit) {
      return;
    }
    long likelyRank = Candidates.of(bound + estimates.lift(codes, end, LIKELY_DEVIATIONS), ordinal);
    if (isSampled) {
      unfiltered.offer(likelyRank);
    }
    if (isAccepted) {
      if (charge != null && kept < most && kept % CHARGED_ROWS == 0) {
        charge.accept(CANDIDATE_BYTES * CHARGED_ROWS);
      }
      kept++;
      likely.offer(likelyRank);
      // An estimate that overflowed says nothing, neither against its row nor against others.
      candidates.offer(
          Candidates.of(Float.isNaN(bound) ? Float.NEGATIVE_INFINITY : bound, ordinal));
      float upper = bound + estimates.span(codes, end);
      if (!keepsAll() && Float.isFinite(upper)) {
        deviations += estimates.deviation(codes, end);
        certain.offer(Candidates.of(upper, ordinal));
      }
      tighten();
    }
  }
}
