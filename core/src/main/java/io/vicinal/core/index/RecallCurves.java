package io.vicinal.core.index;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.core.io.StoredJson;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.function.Function;

/**
 * Relates the ef of an index's searches to their recall, for any k. Immutable.
 *
 * @param recall the measured curves, by growing k; empty if there were no trials
 */
public record RecallCurves(List<RecallCurve> recall) {
  /** Those of an index that was not calibrated. */
  public static final RecallCurves NONE = new RecallCurves(List.of());

  private static final String FOREIGN = "foreign";

  /** More than products of float64 are off. */
  private static final double ROUNDING = 1e-9;

  /** Until a recall is known to a millionth. */
  private static final int HALVINGS = 20;

  /** Copies the list, and refuses one that is not by growing k. */
  public RecallCurves {
    recall = List.copyOf(recall);
    for (int i = 1; i < recall.size(); i++) {
      if (recall.get(i).k() <= recall.get(i - 1).k()) {
        throw new IllegalArgumentException(
            "recall of " + recall.get(i).k() + " neighbours after " + recall.get(i - 1).k());
      }
    }
  }

  /**
   * The ef of a search for k neighbours that finds so much of them; empty if none is known to.
   * Between two curves, the logarithm of the ef is a line over that of k; beyond the last, the ef
   * grows with k.
   */
  public OptionalInt ef(int k, double target) {
    int next = 0;
    while (next < recall.size() && recall.get(next).k() < k) {
      next++;
    }
    if (next == recall.size()) {
      return next == 0 ? OptionalInt.empty() : beyond(recall.get(next - 1), k, target);
    }
    RecallCurve above = recall.get(next);
    OptionalDouble most = above.ef(target);
    if (next == 0 || above.k() == k || most.isEmpty()) {
      return rounded(most, k);
    }
    return rounded(between(recall.get(next - 1), above, k, curve -> curve.ef(target)), k);
  }

  private static OptionalInt beyond(RecallCurve last, int k, double target) {
    OptionalDouble ef = last.ef(target);
    return ef.isEmpty()
        ? OptionalInt.empty()
        : rounded(OptionalDouble.of(ef.getAsDouble() * k / last.k()), k);
  }

  private static OptionalInt rounded(OptionalDouble ef, int k) {
    return ef.isEmpty()
        ? OptionalInt.empty()
        : OptionalInt.of((int) Math.max(k, Math.ceil(ef.getAsDouble() - ROUNDING)));
  }

  /**
   * About the recall of searches for k neighbours of that ef; empty if there were no trials, or
   * none so narrow. Where k was not tried, it is that for which {@link #ef} comes to this ef.
   */
  public OptionalDouble recall(int k, int ef) {
    int next = 0;
    while (next < recall.size() - 1 && recall.get(next).k() < k) {
      next++;
    }
    if (recall.isEmpty()) {
      return OptionalDouble.empty();
    }
    RecallCurve above = recall.get(next);
    OptionalDouble most = recall(above, k, ef);
    if (next == 0 || above.k() <= k || most.isEmpty()) {
      return most;
    }
    RecallCurve below = recall.get(next - 1);
    double low = 0;
    double high = 1;
    for (int halving = 0; halving < HALVINGS; halving++) {
      double middle = (low + high) / 2;
      OptionalDouble needed = between(below, above, k, curve -> curve.triedEf(middle));
      boolean isReached = needed.isPresent() && needed.getAsDouble() <= ef;
      low = isReached ? middle : low;
      high = isReached ? high : middle;
    }
    return low == 0 ? OptionalDouble.empty() : OptionalDouble.of(low);
  }

  /** The ef for k neighbours, of those for fewer and for more: a line over the logarithms. */
  private static OptionalDouble between(
      RecallCurve below, RecallCurve above, int k, Function<RecallCurve, OptionalDouble> efOf) {
    OptionalDouble least = efOf.apply(below);
    OptionalDouble most = efOf.apply(above);
    if (least.isEmpty() || most.isEmpty()) {
      return OptionalDouble.empty();
    }
    double part = Math.log(k / (double) below.k()) / Math.log(above.k() / (double) below.k());
    double ratio = most.getAsDouble() / least.getAsDouble();
    return OptionalDouble.of(least.getAsDouble() * Math.pow(ratio, part));
  }

  private static OptionalDouble recall(RecallCurve curve, int k, int ef) {
    return curve.recall((int) ((long) ef * curve.k() / k));
  }

  /** Adds the curves to the metadata of a stored index. */
  public void writeTo(ObjectNode json) {
    ArrayNode curves = json.putArray("recall");
    for (RecallCurve curve : recall) {
      ObjectNode node = curves.addObject();
      node.put("k", curve.k());
      ArrayNode points = node.putArray("points");
      curve
          .points()
          .forEach(point ->
              points
                  .addObject()
                  .put("ef", point.ef())
                  .put("trials", point.trials())
                  .put("recall", point.recall())
                  .put("error", point.error()));
    }
  }

  /**
   * The inverse of {@link #writeTo}.
   *
   * @throws IllegalArgumentException if no trials find such curves
   */
  public static RecallCurves read(StoredJson json) {
    return new RecallCurves(json.list("recall").stream().map(RecallCurves::readCurve).toList());
  }

  /** Adds the curves to that metadata as those of {@linkplain ForeignQueries foreign queries}. */
  public void writeForeignTo(ObjectNode json) {
    writeTo(json.putObject(FOREIGN));
  }

  /** The inverse of {@link #writeForeignTo}. Releases up to 0.3.0 stored no such curves. */
  public static RecallCurves readForeign(StoredJson json) {
    return json.findObject(FOREIGN).map(RecallCurves::read).orElse(NONE);
  }

  /** Whether the metadata of an index is from a release that did not try foreign queries. */
  public static boolean predatesForeign(StoredJson json) {
    return json.findObject(FOREIGN).isEmpty();
  }

  private static RecallCurve readCurve(StoredJson json) {
    return new RecallCurve(
        json.integer("k"), json.list("points").stream().map(RecallCurves::readPoint).toList());
  }

  private static RecallCurve.Point readPoint(StoredJson json) {
    return new RecallCurve.Point(
        json.integer("ef"), json.integer("trials"), json.decimal("recall"), json.decimal("error"));
  }
}
