package io.vicinal.core.distance;

import static io.vicinal.core.distance.CodeTileKernels.GROUP;
import static io.vicinal.core.distance.CodeTileKernels.SLICE;

import io.vicinal.core.distance.CodeTileKernels.Slice;
import java.util.Arrays;

/**
 * Rounds some vectors to codes, and multiplies them with panels of others on the {@link
 * CodeTileKernels}. One thread; a panel may be shared once it is packed.
 *
 * <p>A slice is scaled until its longer half has length {@value #LONGEST_HALF}. Rounding moves each
 * of the 64 components of a half by ½ at most, and the half by 4. So its code is shorter than 181,
 * and by Cauchy-Schwarz the product of two is within ±32,761, which fits in 16 bits.
 *
 * <p>With the codes {@code q̂ = q − e} and {@code x̂ = x − f} of two scaled slices, {@code q·x =
 * q̂·x̂ + e·x + q̂·f}. Both x and q̂ are shorter than {@code 181 √2 < 256}, so {@code q·x ≤ q̂·x̂ +
 * 256 |e| + 256 |f|}. These two terms are the <em>margins</em>, together about 2.7 % of {@code
 * |q||x|}.
 */
public final class CodeBlock {
  /** On fewer components, codes save little. */
  public static final int LEAST_DIMENSION = 64;

  private static final float LONGEST_HALF = 176.5f;
  private static final int LONGEST_CODE = 256;

  /** Stands in for squares that underflow, and keeps the product of two units a normal float. */
  private static final float LEAST_SQUARES = 0x1p-100f;

  private final CodeTileKernels kernels;
  private final Products products;
  private final int lanes;
  private final float[] stage;
  private final float[] squares = new float[GROUP];
  private final Slice[] slices;
  private final short[] scratch;
  private int size;

  /** What the sums of a comparison are. */
  public enum Products {
    /** No less than the true products, but for the rounding of a sum of floats. */
    UPPER_BOUNDS,

    /** Typically off by 0.2 % of {@code |q||x|}, and the same in every virtual machine. */
    ESTIMATES
  }

  /** An empty block with room for so many vectors of a dimension, and for one panel at least. */
  public CodeBlock(TileKernels tiles, Products products, int dimension, int room) {
    this.kernels = tiles.codes();
    this.products = products;
    this.lanes = tiles.panelQueries();
    this.stage = new float[Math.floorDiv(dimension + GROUP - 1, GROUP) * GROUP];
    int rows = TileKernels.wholeTiles(Math.max(room, lanes));
    this.slices = slices(rows);
    this.scratch = new short[2 * rows * lanes];
  }

  private Slice[] slices(int vectors) {
    Slice[] made = new Slice[(stage.length + SLICE - 1) / SLICE];
    Arrays.setAll(made, i -> Slice.of(vectors));
    return made;
  }

  /** Where the next vector is put before it is {@linkplain #add added}, from element 0 on. */
  public float[] stage() {
    return stage;
  }

  /** Forgets the vectors. */
  public void clear() {
    size = 0;
  }

  /** Encodes the vector on the stage. If its squares overflow, its products mean nothing. */
  public void add() {
    for (int i = 0; i < slices.length; i++) {
      Slice slice = slices[i];
      float scale = LONGEST_HALF / longerHalf(i);
      float errors =
          kernels.encode(stage, i * SLICE, width(i), scale, slice.codes(), size * SLICE / 2);
      slice.units()[size] = 1 / scale;
      if (products == Products.UPPER_BOUNDS) {
        // One more to round it up, and one for the roundings of the floats around it.
        slice.margins()[size] = (int) (LONGEST_CODE * (float) Math.sqrt(errors)) + 2;
      }
    }
    size++;
  }

  private float longerHalf(int slice) {
    kernels.squares(stage, slice * SLICE, width(slice), squares);
    float low = LEAST_SQUARES;
    float high = LEAST_SQUARES;
    for (int i = 0; i < GROUP / 2; i += 2) {
      low += squares[i] + squares[i + 1];
      high += squares[GROUP / 2 + i] + squares[GROUP / 2 + i + 1];
    }
    return (float) Math.sqrt(Math.max(low, high));
  }

  private int width(int slice) {
    return Math.min(SLICE, stage.length - slice * SLICE);
  }

  /** A panel of zeros. */
  public Slice[] newPanel() {
    return slices(lanes);
  }

  /** Moves the vectors into a panel, which has room for {@link TileKernels#panelQueries}. */
  public void moveTo(Slice[] panel) {
    for (int i = 0; i < slices.length; i++) {
      int[] from = slices[i].codes();
      int[] into = panel[i].codes();
      for (int lane = 0; lane < size; lane++) {
        for (int at = 0, ints = width(i) / 2; at < ints; at++) {
          into[at * lanes + lane] = from[lane * (SLICE / 2) + at];
        }
      }
      System.arraycopy(slices[i].units(), 0, panel[i].units(), 0, size);
      System.arraycopy(slices[i].margins(), 0, panel[i].margins(), 0, size);
    }
    clear();
  }

  /** Computes the products with a panel, by vector of this block, for whole tiles. */
  public void compare(Slice[] panel, float[] sums) {
    int count = TileKernels.wholeTiles(size);
    Arrays.fill(sums, 0, count * lanes, 0);
    for (int i = 0; i < slices.length; i++) {
      kernels.products(slices[i], count, panel[i], width(i), scratch, sums);
    }
  }
}
