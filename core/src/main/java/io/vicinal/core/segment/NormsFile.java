package io.vicinal.core.segment;

import io.vicinal.api.VectorField;
import io.vicinal.core.distance.MetricDistance;
import io.vicinal.core.index.DenseColumn;
import io.vicinal.core.index.IndexInput;
import io.vicinal.core.io.BlockFile;
import io.vicinal.core.io.ChecksummedInput;
import io.vicinal.core.io.ChecksummedOutput;
import io.vicinal.core.io.FileChecksum;
import io.vicinal.core.io.FileHeader;
import io.vicinal.core.io.FileKind;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.RandomInput;
import io.vicinal.core.io.StorageDirectory;
import io.vicinal.core.vector.SharedWork;
import java.util.UUID;
import java.util.function.IntToDoubleFunction;

/**
 * Writes and opens the factors that scale the vectors of a cosine field to length 1, so that they
 * need no heap. The file is described in docs/format/norms.md:
 *
 * <pre>
 * header | n factors (double), by ordinal | footer
 * </pre>
 */
final class NormsFile {
  private static final FormatVersions VERSIONS = FormatVersions.only(1);

  /** Factors that are computed between two writes, and by a thread at a time. */
  private static final int WAVE = 1 << 15;

  private static final int SHARE = 256;

  private NormsFile() {}

  static String name(VectorField field) {
    return IndexInput.name(IndexFormats.stem(field), "norms");
  }

  /** Whether the vectors of a field are scaled before they are compared. */
  static boolean isUsedBy(VectorField field) {
    return MetricDistance.of(field.metric()).scales();
  }

  /** Writes and syncs the file; its name is the caller's to sync. */
  static FileChecksum write(
      StorageDirectory directory, UUID owner, DenseColumn column, SharedWork work) {
    VectorField field = column.field();
    MetricDistance metric = MetricDistance.of(field.metric());
    FileHeader header = new FileHeader(FileKind.NORMS, VERSIONS.newest(), owner);
    try (ChecksummedOutput output =
        ChecksummedOutput.createFramed(directory, name(field), header)) {
      long[] factors = new long[Math.min(WAVE, column.size())];
      for (int done = 0; done < column.size(); done += WAVE) {
        int first = done;
        int count = Math.min(WAVE, column.size() - first);
        work.eachShare(
            count,
            SHARE,
            (from, to) -> {
              float[] vector = new float[field.dimension()];
              for (int i = from; i < to; i++) {
                column.vectors().read(first + i, vector, 0);
                factors[i] = Double.doubleToLongBits(metric.factor(vector, 0, vector.length));
              }
            });
        output.putLongs(factors, 0, count);
      }
      output.finish();
      return output.fileChecksum();
    }
  }

  /** The factor of each ordinal, which is read while the file is open. */
  static IntToDoubleFunction open(BlockFile file, UUID owner) {
    ChecksummedInput input = ChecksummedInput.open(file, FileKind.NORMS, VERSIONS);
    input.header().requireOwner(input.location(), owner);
    long start = input.position();
    RandomInput factors = file.inPlace();
    return ordinal ->
        Double.longBitsToDouble(factors.getLong(start + (long) ordinal * Double.BYTES));
  }
}
