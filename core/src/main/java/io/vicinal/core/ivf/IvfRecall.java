package io.vicinal.core.ivf;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchRequest;
import io.vicinal.core.index.ForeignQueries;
import io.vicinal.core.index.IndexEffort;
import io.vicinal.core.index.RecallCurve;
import io.vicinal.core.index.RecallCurves;
import io.vicinal.core.io.StoredJson;
import java.util.stream.IntStream;

/**
 * Turns the effort of a search into the ef of one inverted file.
 *
 * @param ofRows the recall of queries that resemble the rows
 * @param ofForeign the recall of {@linkplain ForeignQueries foreign queries}; release 0.3.0 did not
 *     measure it
 */
record IvfRecall(RecallCurves ofRows, RecallCurves ofForeign) {
  static final IvfRecall NONE = new IvfRecall(RecallCurves.NONE, RecallCurves.NONE);

  static final int USUAL_K = 10;

  /** The share of what a search may miss that a trial may miss, since rescoring loses some too. */
  private static final double MISSED = 0.7;

  /** An ef of 64 finds about 95 % of ten neighbors, and twice the ef misses half as many. */
  private static final double MISSED_AT_EF_K = 0.32;

  /** Among real texts, single words need about so many times the ef of rows. */
  private static final int ASSUMED_FOREIGN_FACTOR = 4;

  /** Single words need this ef for the default target, in a file of real texts without cells. */
  private static final int ASSUMED_FOREIGN_EF = 384;

  /**
   * The inverse of {@link #writeTo}.
   *
   * @throws IllegalArgumentException if no trials find such curves
   */
  static IvfRecall read(StoredJson json) {
    return new IvfRecall(RecallCurves.read(json), RecallCurves.readForeign(json));
  }

  void writeTo(ObjectNode json) {
    ofRows.writeTo(json);
    ofForeign.writeForeignTo(json);
  }

  /** The ef of a search for k neighbors that needs so many times the ef of the trials. */
  int ef(IndexEffort effort, int k, int factor) {
    int ef =
        effort.asked() instanceof SearchEffort.Width width
            ? Math.max(width.ef(), factor * leastEf(width, k))
            : factor * targetEf(effort, k);
    return (int) Math.max(k, Math.min(Math.ceil(ef * effort.widening()), SearchRequest.MAX_K));
  }

  /**
   * The choice of the {@link ProbeOrder} in a remote file, where each list costs a request. If the
   * least ef already finds nearly all neighbors, a small ef stays in the nearest lists, and so
   * trades recall for requests. A recall target always takes the calibrated order.
   */
  int remoteChoice(IndexEffort effort, int k) {
    int tried = Math.max(k, USUAL_K);
    return !effort.hasTarget()
            && ofRows.recall(tried, tried).orElse(0) >= 1 - RecallCurve.LEAST_MISSED
        ? Math.min(ProbeOrder.CHOICE, ef(effort, k, 1) / k)
        : ProbeOrder.CHOICE;
  }

  /**
   * An ef is widened on data whose neighbors lie in many lists, as those of texts do. The same ef
   * then finds about as much as in a graph, and a field that changes its index keeps its recall.
   */
  private int leastEf(SearchEffort.Width asked, int k) {
    int tried = Math.max(k, USUAL_K);
    double missed = MISSED_AT_EF_K * tried / Math.max(tried, asked.ef());
    return ofRows.ef(tried, 1 - Math.max(RecallCurve.LEAST_MISSED, missed)).orElse(0);
  }

  private int targetEf(IndexEffort effort, int k) {
    SearchEffort.RecallTarget target = (SearchEffort.RecallTarget) effort.asked();
    double recall = 1 - MISSED * (1 - target.recall());
    int likeRows = efOf(ofRows, recall, k);
    if (!effort.allowsForForeignQueries()) {
      return likeRows;
    }
    return ofForeign.recall().isEmpty()
        ? Math.max(ASSUMED_FOREIGN_FACTOR * likeRows, assumedEf(target))
        : Math.max(likeRows, foreignEf(recall, k));
  }

  /**
   * Foreign trials must exceed the recall. Those of a small k could do so only by missing nothing,
   * so that one hard trial would set the ef. A small k therefore gets the factor of the usual one.
   */
  private int foreignEf(double recall, int k) {
    int tried = Math.max(k, USUAL_K);
    long stricter = efOf(ofForeign, ForeignQueries.trialRecall(recall), tried);
    long ef = stricter * efOf(ofForeign, recall, k) / efOf(ofForeign, recall, tried);
    return (int) Math.min(ef, SearchRequest.MAX_K);
  }

  /**
   * The least ef of a file that was calibrated on its rows alone. Near duplicates find each other
   * at any ef, so their trials say nothing about other queries.
   */
  private static int assumedEf(SearchEffort.RecallTarget target) {
    double fewerMisses = (1 - SearchEffort.RecallTarget.DEFAULT.recall()) / (1 - target.recall());
    return (int) Math.round(ASSUMED_FOREIGN_EF * fewerMisses);
  }

  /**
   * The trials of a small k have too few neighbors to vouch for a high recall, and those of a
   * larger one do for it. Where none does, all lists are scanned.
   */
  private static int efOf(RecallCurves curves, double recall, int k) {
    return IntStream.concat(IntStream.of(k), curves.recall().stream().mapToInt(RecallCurve::k))
        .filter(tried -> tried >= k)
        .flatMap(tried -> curves.ef(tried, recall).stream())
        .findFirst()
        .orElse(SearchRequest.MAX_K);
  }
}
