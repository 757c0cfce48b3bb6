package io.vicinal.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Supplier;

/**
 * Random operations on one collection after the other, each compared with an {@link ExactDatabase}.
 *
 * <p>Each collection has a schema, a number of ids and operations of its own: a third of the kinds
 * is left out, and the others are done more or less often. So there are runs that never restart,
 * and some that hardly do anything else (Groce et al., "Swarm Testing", ISSTA 2012).
 *
 * <p>A run may have <em>large</em> collections among the others: wide vectors, loaded by the
 * thousand, and a tenth of the operations, so that they take about as long.
 *
 * <p>Where something differs, operations are left out as long as it still does, and the failure
 * lists those that remain. For one thread.
 */
public final class ModelRun {
  private static final double LEAST_RECALL = 0.95;

  /** Each so many-th seed is that of a large collection. */
  private static final int LARGE = 8;

  /** One of so many seeds is that of a collection of documents. */
  private static final int CHUNKED = 4;

  private static final int LARGE_KEYS = 1500;
  private static final int STEPS_A_LOAD = 50;

  private final Supplier<ModelSubject> subjects;
  private final Optional<Supplier<ModelSubject>> largeSubjects;
  private final Seed seed;
  private final int life;
  private long operations;
  private int collections;
  private double recall;
  private int searches;

  private record Step(ModelOperation operation, long seed) {}

  private record Setting(boolean large, CollectionSchema schema, int keys) {}

  private record Failure(Throwable cause, String told) {}

  /**
   * A run that has done nothing.
   *
   * @param subjects makes an empty subject for each collection
   * @param seed of the first collection; the next one has the next seed
   * @param life operations on each collection
   */
  public ModelRun(Supplier<ModelSubject> subjects, Seed seed, int life) {
    this(subjects, Optional.empty(), seed, life);
  }

  private ModelRun(
      Supplier<ModelSubject> subjects,
      Optional<Supplier<ModelSubject>> largeSubjects,
      Seed seed,
      int life) {
    this.subjects = subjects;
    this.largeSubjects = largeSubjects;
    this.seed = seed;
    this.life = life;
  }

  /** A run that has done nothing, in which every eighth collection is large and in one of these. */
  public ModelRun withLargeCollections(Supplier<ModelSubject> large) {
    return new ModelRun(subjects, Optional.of(large), seed, life);
  }

  /**
   * Does so many operations more, rounded up to whole lives.
   *
   * @throws AssertionError with the seed and the operations that lead to it, if something differs
   */
  public void run(int wanted) {
    for (long end = operations + wanted; operations < end; collections++) {
      operations += live(new Seed(seed.value() + collections));
    }
    // One collection alone may have few searches, or hard ones.
    if (searches > 1000) {
      assertThat(recall / searches).as("recall with %s", seed).isGreaterThan(LEAST_RECALL);
    }
  }

  /** What was done, for people. */
  public String summary() {
    return operations + " operations on " + collections + " collections";
  }

  /** Says how many operations the collection had. */
  private int live(Seed own) {
    SplittableRandom random = own.random();
    Setting setting = setting(own, random);
    List<Step> steps = setting.large() ? stepsWithLoads(random) : steps(life, random);
    if (attempt(setting, steps).isPresent()) {
      List<Step> shortest = Shrinking.shrink(steps, fewer -> attempt(setting, fewer).isPresent());
      Failure failure =
          attempt(setting, shortest)
              .orElseThrow(() -> new AssertionError("fails now and then with " + own));
      throw new AssertionError(
          "with %s, %d of %d operations on %d ids of %s:%n%s%n%s"
              .formatted(
                  own,
                  shortest.size(),
                  steps.size(),
                  setting.keys(),
                  setting.schema(),
                  failure.told(),
                  failure.cause().getMessage()),
          failure.cause());
    }
    return steps.size();
  }

  private Setting setting(Seed own, SplittableRandom random) {
    if (largeSubjects.isPresent() && own.value() % LARGE == 0) {
      return new Setting(true, SchemaGenerator.withWideVectors(random), LARGE_KEYS);
    }
    CollectionSchema schema =
        own.value() % CHUNKED == 0 ? SchemaGenerator.chunks(random) : SchemaGenerator.any(random);
    return new Setting(false, schema, ValueGenerator.oneOf(List.of(10, 60, 60, 500), random));
  }

  private List<Step> stepsWithLoads(SplittableRandom random) {
    List<Step> steps = steps(life / 10, random);
    for (int i = 0; i < steps.size(); i += STEPS_A_LOAD) {
      steps.set(i, new Step(ModelOperation.LOAD, random.nextLong()));
    }
    return steps;
  }

  private static List<Step> steps(int count, SplittableRandom random) {
    Map<ModelOperation, Integer> weights = new EnumMap<>(ModelOperation.class);
    for (ModelOperation each : ModelOperation.values()) {
      boolean leftOut = each != ModelOperation.WRITE && random.nextInt(3) == 0;
      weights.put(each, leftOut ? 0 : each.weight * random.nextInt(1, 5));
    }
    int sum = weights.values().stream().mapToInt(Integer::intValue).sum();
    List<Step> steps = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      steps.add(new Step(choose(weights, random.nextInt(sum)), random.nextLong()));
    }
    return steps;
  }

  private static ModelOperation choose(Map<ModelOperation, Integer> weights, int chosen) {
    int left = chosen;
    for (Map.Entry<ModelOperation, Integer> each : weights.entrySet()) {
      left -= each.getValue();
      if (left < 0) {
        return each.getKey();
      }
    }
    throw new IllegalArgumentException(chosen + " is beyond the sum of the weights");
  }

  /** The first difference, if there is one. */
  private Optional<Failure> attempt(Setting setting, List<Step> steps) {
    List<Supplier<String>> told = new ArrayList<>();
    try (ModelSubject subject = (setting.large() ? largeSubjects.orElseThrow() : subjects).get()) {
      Model model = new Model(subject, setting.schema(), setting.keys(), told);
      for (Step step : steps) {
        step.operation().run(model, new SplittableRandom(step.seed()));
      }
      model.checkAll();
      // Narrow searches of evenly spread wide vectors have no recall to hold them to.
      if (!setting.large()) {
        recall += model.recall();
        searches += model.searches();
      }
    } catch (RuntimeException | AssertionError e) {
      return Optional.of(
          new Failure(e, String.join("\n", told.stream().map(Supplier::get).toList())));
    }
    return Optional.empty();
  }
}
