package io.vicinal.core.quantization;

import io.vicinal.core.distance.DistanceKernels;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;

/**
 * A matrix of short floats (bfloat16), of 8 bits of precision or, where a number was rounded twice,
 * of 7, two in an int: multiplying with it is mostly reading it. Immutable and thread-safe.
 *
 * <p>It lies in memory as {@link DistanceKernels#multiply} reads it, with columns of zeros at the
 * end. Of each {@value #GROUP} numbers of a row, the first half is in the lower halves of {@value
 * DistanceKernels#PAIRS} ints, and the second half in the upper ones.
 *
 * <p>In memory an int is taken for the number in its upper half as it is, with the lower half for
 * more digits: that saves a step of each multiplication. So an upper half is {@linkplain #nearest
 * chosen} for the int to be near to its number. A file has plain bfloat16.
 */
public final class PackedMatrix {
  /** Products are computed for so many columns at once. */
  private static final int BLOCK = 2 * DistanceKernels.BLOCK_PAIRS;

  /** Numbers of a row whose halves share ints. */
  private static final int GROUP = 2 * DistanceKernels.PAIRS;

  /**
   * What an upper half is at least but for the sign, 2⁻⁹⁶, and what 0 becomes: with the lower half
   * it would be a subnormal number, with which some processors take a hundred times as long.
   */
  private static final int LEAST_UPPER = 0x0f80;

  private static final int HALF = 0x8000;

  private final int rows;
  private final int columns;
  private final int[] packed;

  private PackedMatrix(int rows, int columns) {
    this.rows = rows;
    this.columns = columns;
    this.packed = new int[Math.multiplyExact(rows, width() / 2)];
  }

  /** The matrix with these columns, one after the other, each of {@code rows} numbers. */
  public static PackedMatrix ofColumns(float[] columns, int rows) {
    PackedMatrix matrix = new PackedMatrix(rows, columns.length / rows);
    for (int column = 0; column < matrix.columns; column++) {
      int shift = isLower(column) ? 0 : 16;
      for (int row = 0; row < rows; row++) {
        matrix.packed[matrix.index(row, column)] |= bfloat16(columns[column * rows + row]) << shift;
      }
    }
    matrix.chooseUppers();
    return matrix;
  }

  /** Reads what {@link #writeTo} wrote. */
  public static PackedMatrix read(ChecksummedInput input, int rows, int columns) {
    PackedMatrix matrix = new PackedMatrix(rows, columns);
    for (int row = 0; row < rows; row++) {
      for (int column = 0; column < columns; column += GROUP) {
        input.getInts(matrix.packed, matrix.index(row, column), DistanceKernels.PAIRS);
      }
    }
    matrix.chooseUppers();
    return matrix;
  }

  private void chooseUppers() {
    for (int i = 0; i < packed.length; i++) {
      packed[i] = nearest(packed[i]);
    }
  }

  /** Writes row after row, without the columns that fill a block. */
  public void writeTo(ChecksummedOutput output) {
    int[] halves = new int[DistanceKernels.PAIRS];
    for (int row = 0; row < rows; row++) {
      for (int column = 0; column < columns; column += GROUP) {
        int from = index(row, column);
        for (int i = 0; i < halves.length; i++) {
          halves[i] = halves(packed[from + i]);
        }
        output.putInts(halves, 0, halves.length);
      }
    }
  }

  /** Ints that {@link #writeTo} writes. */
  public static long ints(int rows, int columns) {
    return (long) rows * upTo(GROUP, columns) / 2;
  }

  /** Columns with those that fill a block. */
  public int width() {
    return upTo(BLOCK, columns);
  }

  private static int upTo(int multiple, int columns) {
    return (columns + multiple - 1) / multiple * multiple;
  }

  /** A number of the matrix. */
  public float get(int row, int column) {
    int pair = packed[index(row, column)];
    return Float.intBitsToFloat(isLower(column) ? pair << 16 : pair);
  }

  /**
   * Computes the inner products of a vector with the columns.
   *
   * @param vector as many numbers as there are rows, and perhaps more
   * @param into receives {@link #width} numbers
   */
  public void multiply(float[] vector, float[] into, DistanceKernels kernels) {
    kernels.multiply(packed, vector, rows, into, width());
  }

  private int index(int row, int column) {
    int group = column % BLOCK / GROUP;
    return (column / BLOCK * rows + row) * DistanceKernels.BLOCK_PAIRS
        + group * DistanceKernels.PAIRS
        + column % DistanceKernels.PAIRS;
  }

  private static boolean isLower(int column) {
    return column % GROUP < DistanceKernels.PAIRS;
  }

  private static int bfloat16(float value) {
    int bits = Float.floatToRawIntBits(value);
    // To the nearest, ties to even.
    return ((bits + 0x7fff + ((bits >>> 16) & 1)) >>> 16) & 0xffff;
  }

  /** The int with the same lower half that is nearest to the number in the upper one. */
  private static int nearest(int halves) {
    int lower = halves & 0xffff;
    int upper = (halves & Integer.MAX_VALUE) >>> 16;
    int chosen = Math.max(LEAST_UPPER, lower > HALF ? upper - 1 : upper);
    return (halves & Integer.MIN_VALUE) | (chosen << 16) | lower;
  }

  /** What {@link #nearest} was given; 0 for what is below 2⁻⁹⁶. */
  private static int halves(int nearest) {
    int lower = nearest & 0xffff;
    int chosen = (nearest & Integer.MAX_VALUE) >>> 16;
    int upper = chosen == LEAST_UPPER ? 0 : lower > HALF ? chosen + 1 : chosen;
    return (nearest & Integer.MIN_VALUE) | (upper << 16) | lower;
  }
}
