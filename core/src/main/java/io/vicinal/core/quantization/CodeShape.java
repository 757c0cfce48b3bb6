package io.vicinal.core.quantization;

import java.util.Arrays;
import java.util.Optional;

/**
 * What a reader of codes must know before it reads the coder. Immutable.
 *
 * @param kind what is coded of a vector
 * @param components of a vector that are coded by themselves, or its parts
 * @param bits of the code of one of them
 */
public record CodeShape(CodeKind kind, int components, int bits) {
  /** The number of codes on principal axes, which were the only ones in the beginning. */
  public static final int AXES = CodeKind.AXES.code();

  /** The shape of codes of the kind with that number; empty if there are no such codes. */
  public static Optional<CodeShape> of(int number, int components, int bits) {
    return Arrays.stream(CodeKind.values())
        .filter(kind -> kind.code() == number && kind.isLegal(bits))
        .findFirst()
        .map(kind -> new CodeShape(kind, components, bits));
  }

  /** That of one bit for each of so many components of a rotated vector. */
  public static CodeShape ofSigns(int components) {
    return new CodeShape(CodeKind.ROTATED, components, 1);
  }

  /** Whether the components are those along principal axes. */
  public boolean isOnAxes() {
    return kind == CodeKind.AXES;
  }

  /** Whether a vector's own components are coded. */
  public boolean isCentred() {
    return kind == CodeKind.CENTRED;
  }

  /** Whether parts of a vector are coded, and not its components. */
  public boolean isOfParts() {
    return kind == CodeKind.PARTS;
  }

  /** The number of the kind. */
  public int number() {
    return kind.code();
  }

  /** Ints of a code. */
  public int ints() {
    return kind.ints(components, bits);
  }

  /** Bytes that {@link VectorCoder#writeTo} writes for vectors of that dimension. */
  public long length(int dimension) {
    return kind.length(dimension, components);
  }
}
