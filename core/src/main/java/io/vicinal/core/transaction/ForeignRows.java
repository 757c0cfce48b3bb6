package io.vicinal.core.transaction;

import io.vicinal.core.io.StorageDirectory;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Optional;

/**
 * Encodes which rows of a staged segment belong to other shards. A segment that was built before a
 * split is staged whole on each shard that owns some of its rows. A piece before the files marks
 * the other rows: bit {@code r % 8} of byte {@code r / 8} is set for row {@code r}.
 */
public final class ForeignRows {
  /** Stands in place of a file's name. It is no legal name, so no upload can bring it. */
  private static final Optional<String> NAME = Optional.of(".foreign-rows");

  private ForeignRows() {}

  /** Returns the step that marks some rows. */
  public static Step.Stage step(StagedBatchHeader header, BitSet rows) {
    return new Step.Stage(header, NAME, ByteBuffer.wrap(rows.toByteArray()));
  }

  /** Whether the step or piece with this {@link StagedPiece#segmentFile} marks rows. */
  public static boolean isNamedBy(Optional<String> segmentFile) {
    return segmentFile.equals(NAME);
  }

  /** Reads the marked rows of a staged segment, which are none if the shard owns all rows. */
  public static BitSet read(HeldBatch segment, StorageDirectory directory) {
    return segment.pieces().stream()
        .filter(piece -> isNamedBy(piece.segmentFile()))
        .findFirst()
        .map(piece -> BitSet.valueOf(piece.read(directory)))
        .orElseGet(BitSet::new);
  }
}
