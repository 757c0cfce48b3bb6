package io.vicinal.core.hnsw.build;

import io.vicinal.api.Metric;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.VectorField;
import io.vicinal.core.hnsw.calibration.QuantizationChoice;
import io.vicinal.core.hnsw.search.Scratch;
import io.vicinal.core.quantization.CoderTraining;
import io.vicinal.core.quantization.CoderTraining.AxisCodes;
import io.vicinal.core.quantization.QuantizedVectors;
import io.vicinal.core.quantization.VectorCoder;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.LogPolarVectors;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the quantized vectors that insertions compare: the shortest that order a sample of rows
 * well.
 *
 * <p>Insertions compare full vectors until most rows have arrived. A quantizer that is trained on
 * the first rows may misorder later rows, and the graph would hide those rows permanently.
 * Insertions also compare full vectors under inner products, whose graph is built on {@link
 * LogPolarVectors}.
 *
 * @param expectedRows how many rows there will be; 0 if unknown
 * @param leastRows there are no codes below that many
 * @param searched what searches of the field are to walk on, perhaps on the same codes
 * @param seed of what is random in a coder
 */
public record InsertionQuantization(
    int expectedRows, int leastRows, Quantization searched, long seed) {
  /** Rows that are ordered by their distance from others. */
  private static final int ORDERED = 1024;

  private static final int TRIALS = 32;

  /** So many nearest rows must be among twice as many that are nearest by their codes. */
  private static final int NEAREST = 10;

  /** The share of them that must be: the walk keeps ten times as many as become neighbours. */
  private static final double LEAST_FOUND = 0.98;

  private static final int LINE_FLOATS = 16;

  /** Codes for the rows of a field, where they pay. */
  public static InsertionQuantization of(VectorField field, int expectedRows, long seed) {
    int least = QuantizationChoice.leastRowsInMemory(field.dimension());
    return new InsertionQuantization(expectedRows, least, field.quantization(), seed);
  }

  /** Whether most rows are there, and enough. */
  public boolean isDue(int rows) {
    return expectedRows > 0 && rows > expectedRows / 2 && rows >= leastRows;
  }

  /** Codes for the rows of an index, of which none is coded yet; null if there are none that do. */
  public @Nullable QuantizedVectors choose(
      IndexVectors vectors, Scratch.Pool scratches, SharedWork work) {
    if (vectors.dimension() > Scheme.MAX_DIMENSION
        || vectors.metric().metric() == Metric.DOT
        || !VectorCoder.supports(vectors.metric().metric())) {
      return null;
    }
    CoderTraining training = new CoderTraining(vectors, seed);
    int most = linesThatPay(vectors);
    for (AxisCodes tried : training.axisCodes()) {
      if (tried.lines() <= most) {
        QuantizedVectors codes = storage(training.of(tried, work), vectors);
        if (found(codes, vectors, scratches) >= LEAST_FOUND) {
          return codes;
        }
      }
    }
    if (training.mostLines() > most) {
      return null;
    }
    QuantizedVectors finest = storage(training.ofAllComponents(), vectors);
    return found(finest, vectors, scratches) >= LEAST_FOUND ? finest : null;
  }

  private QuantizedVectors storage(VectorCoder coder, IndexVectors vectors) {
    return QuantizedVectors.of(coder, vectors, expectedRows, searched.oversampling());
  }

  /** Codes of more cache lines are hardly faster to compare than vectors. */
  private static int linesThatPay(IndexVectors vectors) {
    return vectors.width() / LINE_FLOATS / 2;
  }

  /** The share of the nearest of some rows that would be found by their codes. */
  private static double found(
      QuantizedVectors codes, IndexVectors vectors, Scratch.Pool scratches) {
    Scratch scratch = scratches.borrow();
    int count = Math.min(ORDERED, vectors.size());
    int[] rows = new int[count];
    for (int i = 0; i < count; i++) {
      rows[i] = vectors.spread(i, count);
      scratch.codedQuery(codes).store(vectors, rows[i]);
    }
    float[] exact = new float[count];
    float[] estimated = new float[count];
    int hits = 0;
    for (int trial = 0; trial < TRIALS; trial++) {
      int row = rows[IndexVectors.spread(trial, TRIALS, count)];
      scratch.vectorQuery.ofRow(row).ranks(rows, count, exact);
      scratch.codedQuery(codes).ofVector(vectors, row).ranks(rows, count, estimated);
      float farthest = ordered(exact)[NEAREST - 1];
      float limit = ordered(estimated)[2 * NEAREST - 1];
      int near = 0;
      for (int i = 0; i < count; i++) {
        near += exact[i] <= farthest && estimated[i] <= limit ? 1 : 0;
      }
      hits += Math.min(near, NEAREST);
    }
    scratches.giveBack(scratch);
    return hits / (double) (TRIALS * NEAREST);
  }

  private static float[] ordered(float[] ranks) {
    float[] ordered = ranks.clone();
    Arrays.sort(ordered);
    return ordered;
  }
}
