package io.vicinal.core.quantization;

import io.vicinal.api.Metric;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.RowPlace;
import io.vicinal.core.vector.SharedWork;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Trains quantizers on a sample of an index's vectors. One thread, while nobody adds rows. */
public final class CoderTraining {
  private static final int FINE = 8;
  private static final int COARSE = 4;
  private static final int LINE_BYTES = 64;

  /** Rows from which codes are trained. */
  public static final int SAMPLE = 4096;

  /**
   * Training axes takes as many operations, times some twenty, as there are axes times the square
   * of the dimension. Codes that take more are not tried, but for the shortest: a second or two.
   */
  private static final long MOST_WORK = 1L << 31;

  /** For codes of parts: four rows for each centroid, and about so many components in all. */
  private static final int LEAST_SAMPLE = 1024;

  private static final int SAMPLED_COMPONENTS = 1 << 22;

  private final IndexVectors vectors;
  private final int[] rows;
  private final long seed;

  /** Trains on rows from all over an index. */
  public CoderTraining(IndexVectors vectors, long seed) {
    this(vectors, IndexVectors.sample(SAMPLE, vectors.size()).toArray(), seed);
  }

  /** Trains on some of the rows, of which there should be {@link #SAMPLE}. */
  public CoderTraining(IndexVectors vectors, int[] rows, long seed) {
    this.vectors = vectors;
    this.rows = rows;
    this.seed = seed;
  }

  /** The heap that training takes at most: the sample, and a few square matrices. */
  public static long memoryNeeded(int dimension, int rows) {
    return (long) dimension * (Math.min(rows, SAMPLE) + 4L * dimension) * Float.BYTES;
  }

  /** The bytes of the longest code of a vector. */
  public static int mostCodeBytes(int dimension) {
    return LinearCoder.linesFor(FINE, dimension) * LINE_BYTES;
  }

  /** A coder of 8 bits of all components, which suits any vector. */
  public VectorCoder ofAllComponents() {
    return LinearCoder.centred(metric(), sample(), vectors.dimension(), FINE);
  }

  /** Whether these are codes that {@link #ofAllComponents} makes. */
  public boolean isOfAllComponents(CodeShape shape) {
    return shape.isCentred() && shape.bits() == FINE;
  }

  /** What trains the coders of a scheme, to be tried one after the other. */
  public List<Supplier<VectorCoder>> coders(Scheme scheme) {
    int dimension = vectors.dimension();
    return switch (scheme) {
      case SQ8 -> List.of(this::ofAllComponents);
      case SQ7 -> List.of(() -> LinearCoder.centred(metric(), sample(), dimension, 7));
      case SQ4 -> List.of(() -> LinearCoder.rotated(metric(), sample(), dimension, COARSE, seed));
      case RABITQ -> List.of(() -> LinearCoder.rotated(metric(), sample(), dimension, 1, seed));
      case PQ ->
          ProductCoder.lengths(dimension).stream()
              .<Supplier<VectorCoder>>map(
                  bytes -> () -> ProductCoder.train(metric(), partsSample(), dimension, bytes))
              .toList();
      case AUTO, NONE -> throw new IllegalStateException("not a quantization scheme: " + scheme);
    };
  }

  private Metric metric() {
    return vectors.metric().metric();
  }

  /** A coder on principal axes, which does not depend on the threads. */
  public VectorCoder of(AxisCodes codes, SharedWork work) {
    return LinearCoder.train(
        metric(), sample(), vectors.dimension(), codes.bits(), codes.lines(), seed, work);
  }

  /**
   * What to try, in this order, until it does. Of codes of one length those of 8 bits are quicker
   * to compare, and half as many axes make it quicker to code a query; where these axes say too
   * little of a vector, twice as many of 4 bits say more. Where none does, there are {@linkplain
   * #ofAllComponents all components}.
   */
  public List<AxisCodes> axisCodes() {
    List<AxisCodes> codes = new ArrayList<>();
    int most = mostLines();
    for (int lines = firstLines(); lines < most; lines *= 2) {
      for (int bits : new int[] {FINE, COARSE}) {
        if (codes.isEmpty() || work(bits, lines) <= MOST_WORK) {
          codes.add(new AxisCodes(bits, lines));
        }
      }
    }
    return codes;
  }

  private long work(int bits, int lines) {
    long dimension = vectors.dimension();
    return dimension * dimension * LinearCoder.componentsOf(bits, lines, vectors.dimension());
  }

  /**
   * Cache lines of the first codes to try. The more components a vector has, the fewer of its
   * principal axes matter: measured on images, texts and local features, d = 50 to 1536.
   */
  private int firstLines() {
    return (int) Math.ceil(Math.sqrt(vectors.dimension()) / 10);
  }

  /** Cache lines of codes of 8 bits of all components. */
  public int mostLines() {
    return LinearCoder.linesFor(FINE, vectors.dimension());
  }

  /**
   * Codes of components along principal axes.
   *
   * @param bits of a component
   * @param lines cache lines of a code
   */
  public record AxisCodes(int bits, int lines) {
    /** Whether these are such codes. */
    public boolean describes(CodeShape shape) {
      return shape.isOnAxes()
          && shape.bits() == bits
          && LinearCoder.linesFor(bits, shape.components()) == lines;
    }
  }

  /** Fewer of long vectors: training takes as long for each component as for each row. */
  private float[] partsSample() {
    return sample(Math.max(LEAST_SAMPLE, SAMPLED_COMPONENTS / vectors.dimension()));
  }

  private float[] sample() {
    return sample(SAMPLE);
  }

  /** The vectors of so many of the rows at most, one after the other. */
  private float[] sample(int most) {
    int count = Math.min(rows.length, most);
    int dimension = vectors.dimension();
    float[] sample = new float[count * dimension];
    RowPlace place = new RowPlace();
    for (int i = 0; i < count; i++) {
      vectors.locate(rows[IndexVectors.spread(i, count, rows.length)], place);
      System.arraycopy(place.array(), place.offset(), sample, i * dimension, dimension);
    }
    return sample;
  }
}
