package io.vicinal.core.quantization;

import io.vicinal.api.Metric;
import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.distance.Kernels;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.vector.SharedWork;
import java.util.Arrays;

/**
 * Codes every component of a vector, or of its projection, by itself.
 *
 * <p>With x' = x − mean and P the projection on the principal axes, a rank is, but for a constant
 * of the query,
 *
 * <pre>
 * squared euclidean  |x'|² − 2 · q'·x'
 * inner product      −mean·x' − q'·x'
 * </pre>
 *
 * <p>The first term is stored, and {@code q'·x'} estimated by {@code Pq'·Px'}: what the projection
 * drops has little variance; a rotation drops nothing. {@code Px'} is {@code least + step · code}
 * for each component, with codes of 8, 7 or 4 bits and a range for each vector; {@code Pq'} the
 * same with 7 bits.
 *
 * <p>Codes of one bit are those of RaBitQ (Gao and Long, arXiv 2405.12497): a component is taken
 * for {@code ±c} by its sign, where {@code c = |Px'|² / Σ|Px'_i|} makes the estimate of {@code
 * Pq'·Px'} right on average over rotations.
 *
 * <p>Immutable and thread-safe.
 */
public final class LinearCoder extends VectorCoder {
  private static final int MAX_QUERY_CODE = 127;

  private static final int BIAS = 0;
  private static final int LEAST = 1;
  private static final int STEP = 2;
  private static final int STEP_SUM = 3;

  private final Projection projection;
  private final CodeLayout layout;
  private final int bits;
  private final int greatest;
  private final boolean euclidean;
  private final DistanceKernels kernels;
  private final int components;

  /** Where the code of each component is. */
  private final int[] placeOf;

  /** The same as the number of its lowest bit in a row; a shift takes what is within its int. */
  private final int[] bitOf;

  /** {@link #origin} of a query at the mean. */
  private final float originOfMean;

  private LinearCoder(Projection projection, int bits, int components, Metric metric) {
    this.projection = projection;
    this.layout = CodeLayout.forComponents(placeBits(bits), components);
    this.bits = bits;
    this.greatest = (1 << bits) - 1;
    this.components = components;
    this.euclidean = metric == Metric.EUCLIDEAN;
    this.kernels = Kernels.best();
    this.placeOf = new int[components];
    this.bitOf = new int[components];
    for (int i = 0; i < components; i++) {
      placeOf[i] = layout.place(i);
      bitOf[i] = layout.index(placeOf[i]) * Integer.SIZE + layout.shift(placeOf[i]);
    }
    this.originOfMean =
        euclidean ? 0 : (float) MetricDistance.squaredLength(projection.mean(), 0, dimension()) - 1;
  }

  /**
   * A coder for vectors like those of a sample.
   *
   * @param sample prepared vectors ({@link MetricDistance#prepare}), one after the other; changed
   * @param bits of a component, 8 or 4
   * @param lines cache lines of 64 bytes of a code; more than the dimension needs are not used
   */
  public static LinearCoder train(
      Metric metric,
      float[] sample,
      int dimension,
      int bits,
      int lines,
      long seed,
      SharedWork work) {
    float[] mean = mean(sample, dimension);
    for (int start = 0; start < sample.length; start += dimension) {
      for (int i = 0; i < dimension; i++) {
        sample[start + i] -= mean[i];
      }
    }
    int components = componentsOf(bits, lines, dimension);
    float[] axes = PrincipalAxes.of(sample, dimension, components, seed, work);
    return new LinearCoder(AxisMatrix.of(mean, axes), bits, components, metric);
  }

  /**
   * A coder for all components of vectors like those of a sample.
   *
   * @param sample as for {@link #train}; not changed
   * @param bits of a component, 8 or 7
   */
  public static LinearCoder centred(Metric metric, float[] sample, int dimension, int bits) {
    return new LinearCoder(new Centring(mean(sample, dimension)), bits, dimension, metric);
  }

  /**
   * A coder for all components of vectors that are rotated at random.
   *
   * @param sample as for {@link #train}; not changed
   * @param bits of a component, 4 or 1
   */
  public static LinearCoder rotated(
      Metric metric, float[] sample, int dimension, int bits, long seed) {
    return new LinearCoder(new Rotation(mean(sample, dimension), seed), bits, dimension, metric);
  }

  /** A coder that was read. */
  static LinearCoder of(Projection projection, Metric metric, CodeShape shape) {
    return new LinearCoder(projection, shape.bits(), shape.components(), metric);
  }

  @Override
  public void writeTo(ChecksummedOutput output) {
    projection.writeTo(output);
  }

  @Override
  public CodeShape shape() {
    return new CodeShape(projection.kind(), components, bits);
  }

  /** How many components of vectors of a dimension a code of so many cache lines has. */
  public static int componentsOf(int bits, int lines, int dimension) {
    return Math.min(dimension, new CodeLayout(bits, lines).components());
  }

  /** Cache lines of a code of that many components. */
  public static int linesFor(int bits, int components) {
    return CodeLayout.forComponents(placeBits(bits), components).lines();
  }

  /** Codes of 7 bits have places of 8. */
  private static int placeBits(int bits) {
    return bits == 7 ? 8 : bits;
  }

  @Override
  public int dimension() {
    return projection.mean().length;
  }

  @Override
  public int codeInts() {
    return layout.ints();
  }

  @Override
  public QueryCode newQuery() {
    return new QueryCode(projection.mean().length, projection.width(), layout.places(), 0);
  }

  @Override
  public void encode(float[] vector, int offset, QueryCode workspace, int[] into, int at) {
    projection.project(vector, offset, workspace.centred, workspace.projected, kernels);
    float[] projected = workspace.projected;
    float least = bits == 1 ? -magnitude(projected) : least(projected);
    float step = step(least, bits == 1 ? -least : greatest(projected), greatest);
    for (int i = 0; i < layout.ints(); i++) {
      into[at + i] = 0;
    }
    int sum = 0;
    for (int i = 0; i < components; i++) {
      int code = code(projected[i], least, step, greatest);
      sum += code;
      into[at + bitOf[i] / Integer.SIZE] |= code << bitOf[i];
    }
    int floats = at + layout.floats();
    into[floats + BIAS] = Float.floatToRawIntBits(bias(workspace.centred));
    into[floats + LEAST] = Float.floatToRawIntBits(least);
    into[floats + STEP] = Float.floatToRawIntBits(step);
    into[floats + STEP_SUM] = Float.floatToRawIntBits(step * sum);
  }

  @Override
  public void code(float[] query, int offset, QueryCode into) {
    projection.project(query, offset, into.centred, into.projected, kernels);
    into.origin = origin(into.centred);
    codeProjected(into);
  }

  @Override
  public boolean queryOf(int[] codes, int at, QueryCode into) {
    if (bits == 1) {
      return false;
    }
    int floats = at + layout.floats();
    float least = Float.intBitsToFloat(codes[floats + LEAST]);
    float step = Float.intBitsToFloat(codes[floats + STEP]);
    for (int i = 0; i < components; i++) {
      int code = (codes[at + bitOf[i] / Integer.SIZE] >>> bitOf[i]) & greatest;
      into.projected[i] = least + step * code;
    }
    into.origin = originOfMean - Float.intBitsToFloat(codes[floats + BIAS]);
    codeProjected(into);
    return true;
  }

  private void codeProjected(QueryCode into) {
    float[] projected = into.projected;
    float least = least(projected);
    float step = step(least, greatest(projected), MAX_QUERY_CODE);
    float inverse = 1 / step;
    Arrays.fill(into.codes, (short) 0);
    int sum = 0;
    for (int i = 0; i < components; i++) {
      int code = (int) ((projected[i] - least) * inverse + 0.5f);
      sum += code;
      into.codes[placeOf[i]] = (short) code;
    }
    if (bits == 4) {
      DistanceKernels.toNibbleFactors(into.codes);
    }
    into.least = least;
    into.step = step;
    into.sum = least * components + step * sum;
  }

  @Override
  public void ranks(QueryCode query, int[][] arrays, int[] places, int count, float[] into) {
    int[] products = query.products(count);
    int ints = layout.ints();
    switch (bits) {
      case 1 -> kernels.dotBits(arrays, places, count, query.codes, ints, products);
      case 4 -> kernels.dotNibbles(arrays, places, count, query.codes, ints, products);
      default -> kernels.dotBytes(arrays, places, count, query.codes, ints, products);
    }
    int floats = layout.floats();
    for (int i = 0; i < count; i++) {
      into[i] = rank(query, arrays[places[2 * i]], places[2 * i + 1] + floats, products[i]);
    }
  }

  private float rank(QueryCode query, int[] codes, int floats, int products) {
    float inner =
        Float.intBitsToFloat(codes[floats + LEAST]) * query.sum
            + query.least * Float.intBitsToFloat(codes[floats + STEP_SUM])
            + query.step * Float.intBitsToFloat(codes[floats + STEP]) * products;
    return Float.intBitsToFloat(codes[floats + BIAS]) - (euclidean ? 2 * inner : inner);
  }

  /**
   * What is estimated for a row at distance 0: minus what ranks lack, being the same for every row.
   * That is |q'|² if euclidean, and 1 − mean·q for vectors of length 1.
   */
  private float origin(float[] centred) {
    return originOfMean - bias(centred);
  }

  private float bias(float[] centred) {
    return euclidean
        ? kernels.dot(centred, 0, centred, 0, centred.length)
        : -kernels.dot(projection.mean(), 0, centred, 0, centred.length);
  }

  /** What the components of a code of one bit are, but for the sign; 0 for the zero vector. */
  private static float magnitude(float[] projected) {
    double squares = 0;
    double sum = 0;
    for (float component : projected) {
      squares += (double) component * component;
      sum += Math.abs(component);
    }
    return sum > 0 ? (float) (squares / sum) : 0;
  }

  private float least(float[] projected) {
    // Not Math.min, which takes ten times as long for the sake of NaN and −0.
    float least = projected[0];
    for (int i = 1; i < components; i++) {
      least = projected[i] < least ? projected[i] : least;
    }
    return least;
  }

  private float greatest(float[] projected) {
    float greatest = projected[0];
    for (int i = 1; i < components; i++) {
      greatest = projected[i] > greatest ? projected[i] : greatest;
    }
    return greatest;
  }

  private static float step(float least, float greatest, int codes) {
    float step = (greatest - least) / codes;
    return step > 0 ? step : 1;
  }

  private static int code(float value, float least, float step, int greatest) {
    return Math.max(0, Math.min(greatest, Math.round((value - least) / step)));
  }
}
