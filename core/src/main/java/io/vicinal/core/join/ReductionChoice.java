package io.vicinal.core.join;

import io.vicinal.api.Metric;
import io.vicinal.core.exact.Reduction;
import io.vicinal.core.exact.StreamingScan;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Decides whether a join compares {@linkplain Reduction reduced} vectors. It halves the dimension
 * for as long as the products that this saves outweigh the rescoring of targets that only seem
 * near, which it counts on samples. For one thread.
 */
public final class ReductionChoice {
  private static final int STEP = 16;
  private static final int TRAINING_ROWS = 2048;
  private static final int MOST_QUERIES = 128;
  private static final int MOST_TARGETS = 1 << 16;
  private static final double TRIAL_SECONDS = 0.3;
  private static final double TRIAL_CUBED_COMPONENT = 5e-10;

  /**
   * A reduction must save this share of the time, as the estimate is rough. The gain depends on the
   * data. In the float32 scan loop alone, on shared cores, a query took 51 µs in place of 93 on
   * Fashion-MNIST (784 to 192 dimensions, 5,000 pairs), 59 in place of 56 on SIFT (128 to 64,
   * 20,000 pairs), and 100 in place of 65 on WordNet (384 to 192, 5,200 pairs).
   */
  private static final double LEAST_GAIN = 0.1;

  private final Metric metric;
  private final IvfCosts costs;
  private final List<float[]> targets;
  private final double weight;
  private final List<float[]> queries = new ArrayList<>();
  private final float[] radii = new float[MOST_QUERIES];

  /**
   * A reduction that pays.
   *
   * @param savedSeconds by each query
   */
  public record Chosen(Reduction reduction, double savedSeconds) {
    /** For queries that meet so many targets less, but rescore as many; empty unless it pays. */
    public Optional<Chosen> without(double pairs, IvfCosts costs) {
      double lost = costs.compare(pairs) - costs.compare(pairs, reduction.dimension());
      return lost < savedSeconds
          ? Optional.of(new Chosen(reduction, savedSeconds - lost))
          : Optional.empty();
    }
  }

  /** A choice from a sample, in random order, of so many targets. */
  public ReductionChoice(Metric metric, IvfCosts costs, List<float[]> sample, double population) {
    this.metric = metric;
    this.costs = costs;
    this.targets = sample.subList(0, Math.min(sample.size(), MOST_TARGETS));
    this.weight = population / targets.size();
  }

  /** Adds a sampled query with the distance of its last true neighbour; a few are enough. */
  public void addQuery(float[] vector, float radius) {
    if (queries.size() < MOST_QUERIES) {
      radii[queries.size()] = radius;
      queries.add(vector);
    }
  }

  /**
   * For queries that are each compared with so many targets; empty if full vectors are best.
   *
   * @param spareSeconds that trials may take even if they cannot pay
   */
  public Optional<Chosen> choose(double pairs, double spareSeconds) {
    double full = costs.compare(pairs);
    double trial = TRIAL_SECONDS + TRIAL_CUBED_COMPONENT * Math.pow(costs.dimension(), 3);
    if (!Reduction.supports(metric)
        || trial > spareSeconds + IvfCosts.STAKE * costs.queries() * full / 2) {
      return Optional.empty();
    }
    List<float[]> training =
        CoarseQuantizer.prepared(
            metric, targets.subList(0, Math.min(targets.size(), TRAINING_ROWS)));
    Optional<Chosen> best = Optional.empty();
    double least = (1 - LEAST_GAIN) * full;
    for (int steps = costs.dimension() / STEP / 2; steps > 0; steps /= 2) {
      Reduction reduction = Reduction.train(training, steps * STEP);
      double seconds =
          costs.compare(pairs, reduction.dimension()) + costs.rescore(falsePositives(reduction));
      if (seconds >= least) {
        break;
      }
      least = seconds;
      best = Optional.of(new Chosen(reduction, full - seconds));
    }
    return best;
  }

  /** How many of all targets are within the radius of a query only when they are reduced. */
  private double falsePositives(Reduction reduction) {
    StreamingScan scan = new StreamingScan(metric, costs.dimension(), 1, reduction);
    // Codes of a sample are far coarser than those of a list, which lies close to its centre.
    scan.avoidCodes();
    Counter counter = new Counter(queries.stream().map(float[]::clone).map(scan::prepare).toList());
    scan.reduce(counter.prepared);
    int[] all = IntStream.range(0, queries.size()).toArray();
    for (float[] target : targets) {
      scan.add(scan.prepare(target.clone()));
      if (scan.isFull()) {
        scan.compare(counter, all);
      }
    }
    scan.compare(counter, all);
    // One more, since a sparse sample may miss many.
    return (counter.beyond + 1) * weight / queries.size();
  }

  private final class Counter implements StreamingScan.Queries {
    private final List<float[]> prepared;
    private int beyond;

    Counter(List<float[]> prepared) {
      this.prepared = prepared;
    }

    @Override
    public float[] vector(int query) {
      return prepared.get(query);
    }

    @Override
    public float farthest(int query) {
      return radii[query];
    }

    @Override
    public void offer(int query, int place, float distance) {
      beyond += distance > radii[query] ? 1 : 0;
    }
  }
}
