package io.vicinal.core.vector;

import io.vicinal.core.distance.MetricDistance;
import java.util.function.IntToDoubleFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads vectors from the rows of a segment when they are needed.
 *
 * <p>A row is copied, and under cosine scaled, into an array of the reader. The factor that scales
 * it is stored beside the rows, or else kept on the heap. It is a double, so that a row gets the
 * bits that {@link HeapVectors} has of it, and both find the same. Measured at dimension 768 (ns a
 * row): copying 100, scaling by the factor 75, adding up the squares anew 725, the distance 65.
 *
 * <p>The memory that is read is not Java's: whoever searches must be a user of the rows ({@link
 * io.vicinal.core.rows.Rows#retain}) from before the first row is read until after the last.
 *
 * <p>Immutable and thread-safe, if the source is.
 */
public final class MappedVectors extends IndexVectors {
  /** Rows that a thread measures at a time. */
  private static final int SHARE = 1024;

  private final VectorSource source;
  private final int size;

  /** What each row is multiplied with; null where rows are as they were written. */
  private final @Nullable IntToDoubleFunction factors;

  private final long memoryBytes;

  private MappedVectors(
      MetricDistance metric,
      int dimension,
      int size,
      VectorSource source,
      @Nullable IntToDoubleFunction factors,
      long memoryBytes) {
    super(metric, dimension);
    this.source = source;
    this.size = size;
    this.factors = factors;
    this.memoryBytes = memoryBytes;
  }

  /** The first rows of a source. Under cosine each is read now, unless its factor is stored. */
  public static MappedVectors of(
      MetricDistance metric, int dimension, int rows, VectorSource source) {
    return of(metric, dimension, rows, source, SharedWork.onCaller("mapping vectors"));
  }

  /** As {@link #of(MetricDistance, int, int, VectorSource)}, by several threads. */
  public static MappedVectors of(
      MetricDistance metric, int dimension, int rows, VectorSource source, SharedWork work) {
    if (!metric.scales() || source.factors().isPresent()) {
      return new MappedVectors(
          metric, dimension, rows, source, metric.scales() ? source.factors().get() : null, 0);
    }
    double[] factors = new double[rows];
    work.eachShare(
        rows,
        SHARE,
        (from, to) -> {
          float[] vector = new float[dimension];
          for (int row = from; row < to; row++) {
            source.read(row, vector, 0);
            factors[row] = metric.factor(vector, 0, dimension);
          }
        });
    return new MappedVectors(
        metric, dimension, rows, source, row -> factors[row], (long) rows * Double.BYTES);
  }

  /** As {@link #of}, but a factor that is not stored is computed each time: for a single pass. */
  public static MappedVectors withoutHeap(
      MetricDistance metric, int dimension, int rows, VectorSource source) {
    VectorSource prepared =
        (row, into, offset) -> {
          source.read(row, into, offset);
          metric.prepare(into, offset, dimension);
        };
    return new MappedVectors(metric, dimension, rows, prepared, null, 0);
  }

  @Override
  public int size() {
    return size;
  }

  @Override
  public long memoryBytes() {
    return memoryBytes;
  }

  @Override
  public void locate(int row, RowPlace place) {
    copy(row, place.room(width()));
  }

  @Override
  public void copy(int row, float[] into) {
    source.read(row, into, 0);
    if (factors != null) {
      metric().scale(into, 0, dimension(), factors.applyAsDouble(row));
    }
  }

  @Override
  public VectorQuery newQuery() {
    return new Query(this);
  }

  private static final class Query extends VectorQuery {
    private final MappedVectors vectors;
    private final MetricDistance metric;
    private final float[] copy;

    Query(MappedVectors vectors) {
      super(vectors);
      this.vectors = vectors;
      this.metric = vectors.metric();
      this.copy = new float[vectors.width()];
    }

    @Override
    public float rank(int row) {
      vectors.copy(row, copy);
      return metric.rank(query, offset, copy, 0, copy.length);
    }

    @Override
    public void ranks(int[] rows, int count, float[] into) {
      for (int i = 0; i < count; i++) {
        into[i] = rank(rows[i]);
      }
    }
  }
}
