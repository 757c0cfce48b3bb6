package io.vicinal.core.transaction;

import io.vicinal.core.shared.JobFolder;
import io.vicinal.core.shared.SegmentReference;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Holds a shard's part of a staged batch. Immutable.
 *
 * @param header as the first step that staged it here had it
 * @param pieces in the order of their coming: batches of changes, the files of a segment, or none
 */
public record HeldBatch(StagedBatchHeader header, List<StagedPiece> pieces) {
  /** Copies the pieces. */
  public HeldBatch {
    pieces = List.copyOf(pieces);
  }

  /** Whether the pieces are those of a segment. */
  public boolean isSegment() {
    return pieces.stream().anyMatch(piece -> piece.segmentFile().isPresent());
  }

  /** The pieces of a segment that have the bytes of its files. */
  public List<StagedPiece> filePieces() {
    return pieces.stream().filter(piece -> !ForeignRows.isNamedBy(piece.segmentFile())).toList();
  }

  /**
   * The folders of the shared store that it keeps, in the shard with some log. A writer may name
   * any of its parts as an upload, so the role does not matter.
   */
  Stream<JobFolder> folders(UUID group) {
    return Stream.concat(
        Stream.of(new JobFolder(group, header.id())),
        pieces.stream()
            .flatMap(piece -> piece.segmentFile().flatMap(SegmentReference::folderOf).stream()));
  }

  HeldBatch followedBy(HeldBatch more) {
    return new HeldBatch(header, Stream.concat(pieces.stream(), more.pieces.stream()).toList());
  }
}
