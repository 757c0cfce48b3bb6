package io.vicinal.core.join;

import io.vicinal.core.join.SampledRecall.Difficulty;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;

/**
 * Finds how many lists a query must probe, from the true neighbours of sampled queries. Lists are
 * scanned exactly, so a neighbour is found if and only if its list is probed. For one thread.
 *
 * <p>Where lists are added with prices, every number of probes here is a budget.
 */
public final class ProbeCalibration {
  /** For each query and neighbour, the probes that it takes to find it. */
  private final List<int[]> needed = new ArrayList<>();

  private final List<Difficulty> difficulties = new ArrayList<>();
  private int mostProbes;

  /**
   * Adds a query; one without neighbours is ignored.
   *
   * @param order the lists that it would probe, best first
   * @param neighborLists the list of each of its true neighbours
   */
  public void add(int[] order, int[] neighborLists, Difficulty difficulty) {
    add(order, neighborLists, difficulty, neighbor -> Integer.MAX_VALUE);
  }

  /**
   * Adds a query of a self-join, where a pair is found if either row probes the list of the other.
   *
   * @param mirrored by the index of a neighbour, the probes that it takes to reach the query's list
   */
  public void add(
      int[] order, int[] neighborLists, Difficulty difficulty, IntUnaryOperator mirrored) {
    int[] probes = new int[neighborLists.length];
    Arrays.setAll(
        probes, i -> Math.min(probesToReach(neighborLists[i], order), mirrored.applyAsInt(i)));
    add(probes, order.length, difficulty);
  }

  /**
   * Adds a query whose lists have the prices of a {@link ProbeRule}.
   *
   * @param prices of the first lists of the order; the others are out of reach
   */
  public void add(int[] order, int[] prices, int[] neighborLists, Difficulty difficulty) {
    int[] budgets =
        Arrays.stream(neighborLists)
            .map(list -> probesToReach(list, order))
            .map(probes -> probes <= prices.length ? prices[probes - 1] : Integer.MAX_VALUE)
            .toArray();
    add(budgets, prices[prices.length - 1], difficulty);
  }

  private void add(int[] probes, int most, Difficulty difficulty) {
    if (probes.length > 0) {
      needed.add(probes);
      difficulties.add(difficulty);
      mostProbes = Math.max(mostProbes, most);
    }
  }

  /** How many probes in an order it takes to reach a list; the greatest int if none does. */
  public static int probesToReach(int list, int[] order) {
    for (int i = 0; i < order.length; i++) {
      if (order[i] == list) {
        return i + 1;
      }
    }
    return Integer.MAX_VALUE;
  }

  /**
   * The fewest probes whose recall is two standard errors above a target; empty if none are, or if
   * the sample is not conclusive.
   */
  public OptionalInt probesFor(double target) {
    if (!recall(mostProbes).reaches(target)) {
      return OptionalInt.empty();
    }
    int tooFew = 0;
    int enough = mostProbes;
    while (enough - tooFew > 1) {
      int middle = (tooFew + enough) / 2;
      if (!recall(middle).reaches(target)) {
        tooFew = middle;
      } else {
        enough = middle;
      }
    }
    return OptionalInt.of(enough);
  }

  /** What so many probes find. */
  public SampledRecall recall(int probes) {
    SampledRecall recall = new SampledRecall();
    for (int i = 0; i < needed.size(); i++) {
      recall.add(found(needed.get(i), probes), needed.get(i).length, difficulties.get(i));
    }
    return recall;
  }

  private static int found(int[] query, int probes) {
    int found = 0;
    for (int enough : query) {
      found += enough <= probes ? 1 : 0;
    }
    return found;
  }
}
