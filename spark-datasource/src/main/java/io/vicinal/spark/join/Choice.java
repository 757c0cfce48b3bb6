package io.vicinal.spark.join;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.SearchMode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.join.GraphCosts;
import io.vicinal.spark.ivf.IvfPlanner;
import io.vicinal.spark.ivf.IvfSettings;
import io.vicinal.spark.neighbors.JoinKeys;
import io.vicinal.spark.neighbors.NearestSpec;
import java.io.Serializable;
import java.util.Locale;

/**
 * How a join is run, and why.
 *
 * @param reason for people who read a plan
 * @param hinted whether a hint asked for the strategy
 * @param forecast what a calibrated strategy is expected to choose, and why
 */
record Choice(JoinStrategy strategy, String reason, boolean hinted, String forecast)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  private Choice(JoinStrategy strategy, String reason) {
    this(strategy, reason, false, "");
  }

  /** The strategy that a hint asks for if it can run the join, or else the cheapest. */
  static Choice of(NearestJoin join, IndexAccess access, JoinCosts costs, int tasks) {
    if (join.parts().spec().rerank() != null) {
      return ofReranking(join, access);
    }
    if (join.parts().spec().keywords() != null) {
      return ofTexts(join, access);
    }
    Choice cheapest = cheapest(join, access, costs, tasks);
    if (join.hint().isEmpty()) {
      return cheapest;
    }
    JoinStrategy hinted = join.hint().get();
    boolean applies =
        hinted.isCalibrated()
            ? allowsLists(join) && (hinted != JoinStrategy.HNSW || keys(join).isEmpty())
            : hinted.isScan()
                || (access instanceof IndexAccess.Open open
                    && open.index().strategies(join.conf()).contains(hinted));
    return applies
        ? new Choice(
            hinted,
            "by the hint " + hinted.hint(),
            true,
            hinted + ", if it meets the recall target")
        : new Choice(
            cheapest.strategy,
            "the hint " + hinted.hint() + " does not apply; " + cheapest.reason,
            false,
            cheapest.forecast);
  }

  /** Scores depend on the statistics of all targets, so a task searches the whole index. */
  private static Choice ofTexts(NearestJoin join, IndexAccess access) {
    if (access instanceof IndexAccess.Closed closed) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("Cannot join by keywords: %s. The targets must be an uncached collection or index"
                  + " directory with the property 'text.COLUMN.analyzer'; write other rows to one"
                  + " first, with that as an option. Put a condition that no index can evaluate in"
                  + " the outer WHERE")
              .formatted(Printable.of(closed.reason())));
    }
    JoinStrategy whole =
        ((IndexAccess.Open) access)
            .index().strategies(join.conf()).stream()
                .filter(strategy -> !strategy.isPartitioned())
                .findFirst()
                .orElseThrow();
    return only(whole, join, "keywords need the whole index");
  }

  private static Choice ofReranking(NearestJoin join, IndexAccess access) {
    if (access instanceof IndexAccess.Open open && open.index() instanceof CollectionIndex) {
      return only(JoinStrategy.PROBE, join, "the nodes have the reranking model");
    }
    String reason =
        access instanceof IndexAccess.Closed closed ? closed.reason() : "no node has the targets";
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT,
        ("Cannot rerank: %s. The model runs on the nodes, so search an uncached collection by a"
                + " condition that its index can evaluate. To rerank other rows on the executors,"
                + " use match_entities")
            .formatted(Printable.of(reason)));
  }

  private static Choice only(JoinStrategy possible, NearestJoin join, String reason) {
    String unused =
        join.hint()
            .filter(hinted -> hinted != possible)
            .map(hinted -> "the hint " + hinted.hint() + " does not apply; ")
            .orElse("");
    return new Choice(possible, unused + reason);
  }

  private static Choice cheapest(NearestJoin join, IndexAccess access, JoinCosts costs, int tasks) {
    JoinStrategy scan =
        costs.hasFewQueries(tasks) ? JoinStrategy.PARTITIONED_SCAN : JoinStrategy.SCAN;
    if (access instanceof IndexAccess.Closed closed) {
      boolean large =
          scan == JoinStrategy.SCAN
              ? JoinCosts.mayBeLarge(join)
              : costs.estimated().isWorthTraining();
      boolean lists = large && allowsLists(join);
      return new Choice(
          lists ? JoinStrategy.IVF : scan,
          "no index, for " + closed.reason() + "; " + costs,
          false,
          lists ? forecast(join, costs, tasks) : "");
    }
    TargetIndex index = ((IndexAccess.Open) access).index();
    double searching = costs.search(index, join.parts().spec().mode());
    return new Choice(
        searching <= costs.scan() ? index.strategies(join.conf()).get(0) : scan,
        String.format(
            Locale.ROOT,
            "by cost, %.2f s on the index and %.2f s by a scan for %s",
            searching,
            costs.scan(),
            costs));
  }

  private static String forecast(NearestJoin join, JoinCosts costs, int tasks) {
    return IvfPlanner.forecast(
        new GraphCosts(costs.estimated(), join.parts().spec().k(), tasks), keys(join));
  }

  private static JoinKeys keys(NearestJoin join) {
    return JoinKeys.of(join.parts().condition(), join.queryColumns());
  }

  /** For a calibrated strategy. */
  IvfSettings.Hint hint() {
    if (!hinted) {
      return IvfSettings.Hint.NONE;
    }
    return switch (strategy) {
      case HNSW -> IvfSettings.Hint.HNSW;
      case SYMMETRIC_IVF -> IvfSettings.Hint.SYMMETRIC_LISTS;
      default -> IvfSettings.Hint.LISTS;
    };
  }

  private static boolean allowsLists(NearestJoin join) {
    NearestSpec spec = join.parts().spec();
    return spec.mode() != SearchMode.EXACT
        && spec.k() <= IvfPlanner.MOST_NEIGHBORS
        && NearestSettings.recallTarget(join) < 1;
  }

  @Override
  public String toString() {
    return "strategy: " + strategy + " (" + reason + ")";
  }
}
