package io.vicinal.core.quantization;

import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.DamagedFileException;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.MetricCode;
import io.vicinal.core.vector.TablePlace;
import java.util.UUID;

/** Writes and reads {@link CodesFormat}. */
public final class CodesFile {
  private CodesFile() {}

  /** Writes the codes of an index to which nobody is adding rows, and syncs the file's bytes. */
  public static void write(
      QuantizedVectors codes,
      IndexVectors vectors,
      StorageDirectory directory,
      String file,
      UUID owner) {
    VectorCoder coder = codes.coder();
    FileHeader header = new FileHeader(FileKind.CODES, CodesFormat.VERSION, owner);
    try (ChecksummedOutput output = ChecksummedOutput.createFramed(directory, file, header)) {
      output.putInt(vectors.size());
      output.putInt(vectors.dimension());
      output.putInt(MetricCode.of(vectors.metric().metric()));
      CodeShape shape = coder.shape();
      output.putInt(shape.components());
      output.putInt(shape.bits());
      output.putInt(shape.ints());
      output.putInt(shape.number());
      coder.writeTo(output);
      codes.writeTo(output, vectors.size());
      output.finish();
    }
  }

  /**
   * Reads codes.
   *
   * @param oversampling at most so many times k candidates are compared by their vectors
   * @throws DamagedFileException when they are not those of {@code vectors}
   */
  public static QuantizedVectors read(
      BlockFile file, UUID owner, IndexVectors vectors, double oversampling, TablePlace place) {
    ChecksummedInput input = ChecksummedInput.open(file, FileKind.CODES, CodesFormat.SUPPORTED);
    input.header().requireOwner(input.location(), owner);
    int rows = vectors.size();
    int dimension = vectors.dimension();
    int metric = MetricCode.of(vectors.metric().metric());
    require(input, CodesFormat.ROWS_OFFSET, rows, rows, "rows");
    require(input, CodesFormat.DIMENSION_OFFSET, dimension, dimension, "dimension");
    require(input, CodesFormat.METRIC_OFFSET, metric, metric, "metric code");
    int components = require(input, CodesFormat.COMPONENTS_OFFSET, 1, dimension, "components");
    CodeShape shape = shape(input, components);
    long length = shape.length(dimension) + (long) rows * shape.ints() * Integer.BYTES;
    if (input.remaining() != length) {
      throw new DamagedFileException(
          input.location(),
          CodesFormat.MEAN_OFFSET,
          length + " bytes of a quantizer and quantized vectors",
          input.remaining() + " bytes");
    }
    VectorCoder coder = VectorCoder.read(input, vectors.metric().metric(), dimension, shape);
    QuantizedVectors codes = QuantizedVectors.read(file, input, coder, rows, oversampling, place);
    input.finish();
    return codes;
  }

  private static CodeShape shape(ChecksummedInput input, int components) {
    int version = input.header().version();
    int bits = input.getInt();
    int length = input.getInt();
    int kind = version < CodesFormat.FIRST_WITH_KIND ? CodeShape.AXES : input.getInt();
    CodeShape shape =
        CodeShape.of(kind, components, bits)
            .filter(known -> version >= CodesFormat.FIRST_WITH_PARTS || !known.isOfParts())
            .orElseThrow(() ->
                new DamagedFileException(
                    input.location(),
                    CodesFormat.BITS_OFFSET,
                    "known bits and kind of quantization",
                    bits + " and " + kind));
    int needed =
        version < CodesFormat.FIRST_WITH_INTS ? shape.ints() / CodesFormat.LINE_INTS : shape.ints();
    if (length != needed) {
      throw new DamagedFileException(
          input.location(),
          CodesFormat.INTS_OFFSET,
          "length of a code " + needed,
          String.valueOf(length));
    }
    return shape;
  }

  private static int require(
      ChecksummedInput input, int offset, int least, int greatest, String what) {
    int found = input.getInt();
    if (found < least || found > greatest) {
      String expected = least == greatest ? "" + least : least + " to " + greatest;
      throw new DamagedFileException(
          input.location(), offset, what + " " + expected, String.valueOf(found));
    }
    return found;
  }
}
