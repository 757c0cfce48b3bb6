package io.vicinal.core.hnsw.calibration;

import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.Storage;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.graph.HnswGraph;
import io.vicinal.core.hnsw.search.CandidatePool;
import io.vicinal.core.hnsw.search.GraphSearcher;
import io.vicinal.core.hnsw.search.IndexView;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.index.BuildOptions;
import io.vicinal.core.index.SampleMean;
import io.vicinal.core.quantization.CoderTraining;
import io.vicinal.core.quantization.CoderTraining.AxisCodes;
import io.vicinal.core.quantization.QuantizedQuery;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.quantization.VectorCoder;
import io.vicinal.core.vector.Candidates;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses the quantization of an index. Starts with the field's scheme, and tries finer schemes
 * until recall is close to that on full vectors. For one caller, while no rows are added. The
 * choice does not depend on the threads that help.
 */
public final class QuantizationChoice {
  private static final Logger logger = LoggerFactory.getLogger(QuantizationChoice.class);

  /** Below that an exact scan is about as fast, and the axes are not worth training. */
  public static final int LEAST_ROWS = 2000;

  /**
   * Vectors of fewer bytes lie in the processor's cache, where they are compared as fast as codes,
   * for which a query must be coded first: measured at 5 to 30 MB, d = 128, 384 and 784.
   */
  private static final long CACHED_BYTES = 8 << 20;

  /** A sealed segment shares that cache with the other segments and shards of a search. */
  private static final int MANY_ROWS = 8192;

  /**
   * Vectors of so few components are as fast to compare as codes, wherever they lie: measured at
   * 200,000 rows, d = 32 and 64. Inserts take a quarter less time without codes.
   */
  private static final int NARROW = 64;

  /** Training takes the square of the dimension in memory, and a multiple of that in time. */
  private static final int MOST_DIMENSION = Scheme.MAX_DIMENSION;

  /** Rows that are searched for on trial, and how. */
  private static final int TRIALS = 256;

  private static final int K = 10;

  /** Of a search on codes that were not asked for; narrow ones lose most. */
  private static final int EF = 24;

  /** What a search on codes must find of what one on vectors finds. */
  private static final double LEAST_KEPT = 0.985;

  /** So many rows, each with so many neighbors, are quantized before all others. */
  private static final int SCREENED = 48;

  private static final int NEIGHBORHOOD = 4 * EF;

  /** Screening pays only in an index with several times as many rows as it quantizes. */
  static final int LEAST_SCREENED_ROWS = 4 * SCREENED * NEIGHBORHOOD;

  /** Codes that keep less of those neighbors have no chance to reach {@link #LEAST_KEPT}. */
  private static final double LEAST_PROMISING = 0.95;

  private final String field;
  private final Quantization wanted;
  private final IndexVectors vectors;
  private final HnswGraph graph;
  private final GraphSearcher walk;
  private final Scratch.Pool scratches;
  private final int[] sample;
  private final CoderTraining training;
  private final @Nullable QuantizedVectors builtOn;
  private final SharedWork work;
  private final Runnable beforeRow;

  /**
   * Prepares the choice for the index of a field.
   *
   * @param builtOn the quantized vectors that insertions have compared, if any
   */
  public QuantizationChoice(
      String field,
      Quantization wanted,
      IndexView index,
      @Nullable QuantizedVectors builtOn,
      GraphSearcher walk,
      Scratch.Pool scratches,
      BuildOptions options) {
    this.field = field;
    this.wanted = wanted;
    this.vectors = index.vectors();
    this.graph = index.graph();
    this.walk = walk;
    // Scratches keep the last codes that they saw alive, and most that are tried are refused.
    this.scratches = scratches.another(options.work().threads());
    this.sample = distinctRows(graph, vectors.size());
    this.training = new CoderTraining(vectors, sample, graph.seed());
    this.builtOn = builtOn;
    this.work = options.work();
    this.beforeRow = options.beforeRow();
  }

  /**
   * Rows from all over the index, without duplicates. Codes that were trained and tried on few
   * distinct vectors would fit only those.
   */
  private static int[] distinctRows(HnswGraph graph, int rows) {
    if (!graph.hasCopies()) {
      return IndexVectors.sample(CoderTraining.SAMPLE, rows).toArray();
    }
    int[] originals = IntStream.range(0, rows).filter(row -> graph.original(row) == row).toArray();
    return IndexVectors.sample(CoderTraining.SAMPLE, originals.length)
        .map(i -> originals[i])
        .toArray();
  }

  private int trialRow(int trial, int trials) {
    return sample[IndexVectors.spread(trial, trials, sample.length)];
  }

  /** From how many rows on codes are faster than vectors that are in memory, if ever. */
  public static int leastRowsInMemory(int dimension) {
    return dimension <= NARROW
        ? Integer.MAX_VALUE
        : (int) Math.max(LEAST_ROWS, CACHED_BYTES / Float.BYTES / dimension);
  }

  /** Whether to code so many vectors of a field: all that it asks for, and those that pay. */
  public static boolean isDue(VectorField field, int rows) {
    return field.quantization().scheme() != Scheme.AUTO
        || field.storage() == Storage.MAPPED
        || rows >= leastRowsInMemory(field.dimension())
        || (rows >= MANY_ROWS && field.dimension() > NARROW);
  }

  /** Whether there are codes for so many such vectors. */
  public static boolean isPossible(Metric metric, int dimension, int rows) {
    return rows >= LEAST_ROWS && dimension <= MOST_DIMENSION && VectorCoder.supports(metric);
  }

  /** The codes of all rows; null if there are none that pay. */
  public @Nullable QuantizedVectors choose() {
    if (wanted.scheme() == Scheme.NONE
        || !isPossible(vectors.metric().metric(), vectors.dimension(), vectors.size())) {
      return null;
    }
    return wanted.scheme() == Scheme.AUTO ? tried() : asked();
  }

  /** Codes of the scheme that is asked for, or of a better one. */
  private @Nullable QuantizedVectors asked() {
    int ef = Math.max(K, graph.parameters().efSearch());
    for (Scheme scheme = wanted.scheme(); scheme != Scheme.NONE; scheme = better(scheme)) {
      double kept = 0;
      for (Supplier<VectorCoder> coder : training.coders(scheme)) {
        QuantizedVectors codes = encoded(coder.get());
        kept = kept(codes, ef);
        logger.debug("field '{}': quantization {} keeps {}", field, codes.coder().shape(), kept);
        if (kept >= LEAST_KEPT) {
          return codes;
        }
      }
      logger.warn(
          "field '{}', {} vectors of dimension {}: quantization {} keeps {} of the"
              + " unquantized recall; expected {} or more. Falls back to {}",
          field,
          vectors.size(),
          vectors.dimension(),
          name(scheme),
          kept,
          LEAST_KEPT,
          name(better(scheme)));
    }
    return null;
  }

  /** Codes with which less is lost, in more memory; vectors in the end. */
  private static Scheme better(Scheme scheme) {
    return switch (scheme) {
      case RABITQ, PQ -> Scheme.SQ4;
      case SQ4, SQ7 -> Scheme.SQ8;
      case SQ8, AUTO, NONE -> Scheme.NONE;
    };
  }

  private static String name(Scheme scheme) {
    return scheme.name().toLowerCase(Locale.ROOT);
  }

  /** Short codes first, and longer ones until they do. */
  private @Nullable QuantizedVectors tried() {
    for (AxisCodes wantedCodes : training.axisCodes()) {
      QuantizedVectors codes = on(wantedCodes);
      if (codes == null) {
        continue;
      }
      double kept = kept(codes, EF);
      logger.debug("field '{}': {} keep {}", field, wantedCodes, kept);
      if (kept >= LEAST_KEPT) {
        return codes;
      }
    }
    QuantizedVectors finest = ofAllComponents();
    double kept = kept(finest, EF);
    if (kept >= LEAST_KEPT) {
      return finest;
    }
    logger.warn(
        "field '{}': {} vectors of dimension {} are not quantized: quantization"
            + " keeps {} of the recall; expected {} or more",
        field,
        vectors.size(),
        vectors.dimension(),
        kept,
        LEAST_KEPT);
    return null;
  }

  /** The codes of all rows; null if a sample already rules them out. */
  private @Nullable QuantizedVectors on(AxisCodes wantedCodes) {
    QuantizedVectors built = builtOn;
    if (built != null && wantedCodes.describes(built.coder().shape())) {
      return built;
    }
    QuantizedVectors codes = storage(training.of(wantedCodes, work));
    if (vectors.size() >= LEAST_SCREENED_ROWS && keptNearby(codes) < LEAST_PROMISING) {
      return null;
    }
    codes.setAll(vectors, vectors.size(), work, beforeRow);
    return codes;
  }

  /**
   * Quantizes only the surroundings of a few rows. Returns the share of their nearest neighbors
   * that the codes rank high enough there to be rescored.
   */
  private double keptNearby(QuantizedVectors codes) {
    List<int[]> surroundings = eachTrial(SCREENED, this::surroundings);
    // Surroundings overlap, and a row is written by one thread.
    int[] rows = surroundings.stream().flatMapToInt(Arrays::stream).distinct().toArray();
    work.eachShare(
        rows.length,
        NEIGHBORHOOD,
        (from, to) -> {
          QuantizedQuery encoder = new QuantizedQuery(codes);
          Arrays.stream(rows, from, to).forEach(row -> encoder.store(vectors, row));
        });
    QuantizedQuery query = new QuantizedQuery(codes);
    SampleMean kept = new SampleMean();
    for (int trial = 0; trial < SCREENED; trial++) {
      int[] near = surroundings.get(trial);
      float[] estimates = new float[near.length];
      query.ofVector(vectors, trialRow(trial, SCREENED)).ranks(near, near.length, estimates);
      float[] ofNearest = Arrays.copyOf(estimates, Math.min(K, near.length));
      Arrays.sort(estimates);
      for (float estimate : ofNearest) {
        kept.add(estimate > estimates[Math.min(EF, near.length) - 1] ? 0 : 1);
      }
    }
    return kept.mean();
  }

  private int[] surroundings(int row, Scratch scratch) {
    walk.search(scratch.vectorQuery.ofRow(row), NEIGHBORHOOD, scratch);
    return IntStream.range(0, scratch.pool.size()).map(scratch.pool::node).toArray();
  }

  /** The results of a trial for each of so many rows. */
  private <T> List<T> eachTrial(int trials, BiFunction<Integer, Scratch, T> trial) {
    return work.map(
        trials,
        i -> {
          beforeRow.run();
          return scratches.with(scratch -> trial.apply(trialRow(i, trials), scratch));
        });
  }

  private QuantizedVectors storage(VectorCoder coder) {
    return QuantizedVectors.of(coder, vectors, vectors.size(), wanted.oversampling());
  }

  private QuantizedVectors ofAllComponents() {
    QuantizedVectors built = builtOn;
    return built != null && training.isOfAllComponents(built.coder().shape())
        ? built
        : encoded(training.ofAllComponents());
  }

  private QuantizedVectors encoded(VectorCoder coder) {
    QuantizedVectors codes = storage(coder);
    codes.setAll(vectors, vectors.size(), work, beforeRow);
    return codes;
  }

  /**
   * How many neighbours searches on codes find for each that searches on vectors find. Both miss
   * some, and hardly the same ones: the nearest that either finds are the true ones here.
   */
  private double kept(QuantizedVectors codes, int ef) {
    List<Found> found = eachTrial(TRIALS, (row, scratch) -> found(row, codes, ef, scratch));
    return (double) found.stream().mapToInt(Found::byCodes).sum()
        / found.stream().mapToInt(Found::byVectors).sum();
  }

  /** The true neighbors that the two searches for one row find. */
  private record Found(int byCodes, int byVectors) {}

  private Found found(int row, QuantizedVectors codes, int ef, Scratch scratch) {
    VectorQuery vector = scratch.vectorQuery.ofRow(row);
    walk.search(vector, ef, scratch);
    long[] onVectors = nearest(scratch.pool);
    walk.search(scratch.codedQuery(codes).ofVector(vectors, row), ef, scratch);
    long[] onCodes = nearest(scratch.rerank(vector, K, ef, codes));
    TrueNeighbors nearest =
        TrueNeighbors.of(
            LongStream.concat(Arrays.stream(onVectors), Arrays.stream(onCodes))
                .distinct()
                .sorted()
                .limit(K)
                .toArray());
    return new Found(
        nearest.foundIn(onCodes, onCodes.length), nearest.foundIn(onVectors, onVectors.length));
  }

  /** The K nearest, or all where fewer vectors differ. */
  private static long[] nearest(CandidatePool pool) {
    return IntStream.range(0, Math.min(K, pool.size()))
        .mapToLong(i -> Candidates.of(Candidates.rank(pool.sorted()[i]), pool.node(i)))
        .toArray();
  }
}
