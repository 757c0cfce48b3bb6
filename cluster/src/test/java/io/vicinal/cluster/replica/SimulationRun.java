package io.vicinal.cluster.replica;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IndexType;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.cluster.replica.ShardSimulation.Event;
import io.vicinal.cluster.replica.ShardSimulation.Step;
import io.vicinal.core.remote.SegmentStore;
import io.vicinal.testkit.Seed;
import io.vicinal.testkit.Shrinking;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Simulations one after the other, each with the next seed. Each has weights of its own for what
 * happens: a third of what is rare is left out, and the rest comes more or less often.
 *
 * <p>Where one fails, steps are left out as long as it still does, and the failure lists those that
 * remain. For one thread.
 */
final class SimulationRun {
  /** Steps of a simulation. */
  static final int STEPS = 1000;

  /** Events of a lower weight are left out at times. */
  private static final int RARE = 5;

  /** Half of the simulations have a shared collection, with graphs or with inverted files. */
  private static final List<CollectionSchema> SCHEMAS =
      List.of(
          RandomChanges.SCHEMA,
          RandomChanges.SCHEMA,
          RandomChanges.shared(IndexType.HNSW),
          RandomChanges.shared(IndexType.IVF));

  private final RandomChanges changes = new RandomChanges();
  private final Seed first;
  private final Optional<SegmentStore> real;
  private int done;
  private int adoptions;

  /** A run that has done nothing. */
  SimulationRun(Seed first) {
    this(first, Optional.empty());
  }

  /** The same with a real store, in which each simulation has a folder. */
  SimulationRun(Seed first, Optional<SegmentStore> real) {
    this.first = first;
    this.real = real;
  }

  /**
   * Runs so many simulations more.
   *
   * @throws AssertionError with the seed and the steps that lead to it, when one fails
   */
  void run(int simulations) {
    try (LoggedErrors errors = LoggedErrors.open()) {
      for (int i = 0; i < simulations; i++) {
        run(new Seed(first.value() + done), errors);
        done++;
      }
    }
  }

  /** What was done, for people. */
  String summary() {
    return "%d simulations of %d steps, seeds %d to %d, %d adopted segments"
        .formatted(done, STEPS, first.value(), first.value() + done - 1, adoptions);
  }

  /** How many segments of a leader the followers adopted while the faults went on. */
  int adoptions() {
    return adoptions;
  }

  private void run(Seed seed, LoggedErrors errors) {
    SplittableRandom random = seed.random();
    long limits = random.nextLong();
    CollectionSchema schema = SCHEMAS.get(random.nextInt(SCHEMAS.size()));
    List<Step> steps = steps(schema, random);
    if (attempt(schema, limits, steps, errors, told -> {}).isEmpty()) {
      return;
    }
    List<Step> shortest =
        Shrinking.shrink(
            steps, fewer -> attempt(schema, limits, fewer, errors, told -> {}).isPresent());
    List<String> told = new ArrayList<>();
    Throwable cause =
        attempt(schema, limits, shortest, errors, line -> told.add(line.get()))
            .orElseThrow(() -> new AssertionError("fails now and then with " + seed));
    throw new AssertionError(
        "with %s, %d of %d steps:%n%s%n%s"
            .formatted(
                seed, shortest.size(), steps.size(), String.join("\n", told), cause.getMessage()),
        cause);
  }

  private static List<Step> steps(CollectionSchema schema, SplittableRandom random) {
    Map<Event, Integer> weights = new EnumMap<>(Event.class);
    for (Event each : Event.values()) {
      boolean leftOut =
          (each.weight < RARE && random.nextInt(3) == 0)
              || (Event.OF_SHARING.contains(each) && !SharingRules.isShared(schema));
      weights.put(each, leftOut ? 0 : each.weight * random.nextInt(1, 4));
    }
    int sum = weights.values().stream().mapToInt(Integer::intValue).sum();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < STEPS; i++) {
      steps.add(new Step(choose(weights, random.nextInt(sum)), random.nextLong()));
    }
    return steps;
  }

  private static Event choose(Map<Event, Integer> weights, int chosen) {
    int left = chosen;
    for (Map.Entry<Event, Integer> each : weights.entrySet()) {
      left -= each.getValue();
      if (left < 0) {
        return each.getKey();
      }
    }
    throw new IllegalArgumentException(chosen + " is beyond the sum of the weights");
  }

  /** What goes wrong, if anything does. */
  private Optional<Throwable> attempt(
      CollectionSchema schema,
      long limits,
      List<Step> steps,
      LoggedErrors errors,
      Consumer<Supplier<String>> told) {
    Optional<SegmentStore> folder = real.map(all -> all.below(List.of("" + UUID.randomUUID())));
    try (ShardSimulation simulation =
        new ShardSimulation(schema, changes, errors, new SplittableRandom(limits), folder)) {
      simulation.run(steps, told);
      adoptions += simulation.adoptions();
      return Optional.empty();
    } catch (RuntimeException | Error e) {
      return Optional.of(e);
    }
  }
}
