package io.vicinal.api;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/**
 * Transactions in two phases, on a collection of a node or of a cluster: any number of processes
 * stage parts, and one of them commits these together. Thread safe.
 *
 * <p>A staged part is as durable as a write, and invisible. Staging that fails gives no receipt, so
 * it can be repeated whatever the error. A part that nobody commits or discards is discarded when
 * its time is over.
 */
public interface Staging {
  /** The longest that a part can be asked to be kept. */
  Duration MAX_KEEP = Duration.ofDays(7);

  /** The most parts that a collection holds. It decides what entries do: part of the format. */
  int MAX_PARTS = 16_384;

  /**
   * The most bytes of changes in a commit, segments aside. Of a part that only deletes, the ids
   * count. Part of the format, too.
   */
  long MAX_CHANGE_BYTES = 512L << 20;

  /**
   * Takes the id of a writer over, and fences whoever had it: their commits are refused from now
   * on, as is {@link VectorCollection#commit} under this id. Afterwards {@link
   * VectorCollection#lastCommitted} says where to go on. Staged parts stay.
   *
   * @throws VicinalException {@link ErrorCode#TOO_LARGE} if it is one writer too many; {@link
   *     ErrorCode#CONDITION_FAILED} if an admin has deleted the writer
   */
  WriterClaim claim(String writer);

  /**
   * Stages upserts, patches, merges and deletes.
   *
   * @param keepFor at least so long it can be committed; a second to {@link #MAX_KEEP}
   * @throws VicinalException as {@link VectorCollection#write} does; {@link
   *     ErrorCode#INVALID_ARGUMENT} for a condition; {@link ErrorCode#TOO_LARGE} beyond {@link
   *     #MAX_PARTS}
   */
  StagedPart stage(List<Mutation> mutations, Duration keepFor);

  /**
   * Uploads, verifies and stages a sealed segment. Its commit upserts the records without indexing
   * them again.
   *
   * @param directory with the files of a segment, whose records are all of one shard, or were
   *     before a split
   * @param keepFor as for {@link #stage}
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if it is damaged or does not fit
   *     the collection
   */
  StagedPart stageSegment(Path directory, Duration keepFor);

  /**
   * Applies parts in the order given, all or none: no search, scan or read by ids sees some of
   * their changes without the others. After an unknown outcome, repeat the call.
   *
   * @param number as in {@link TransactionId}. If the writer has come so far before, this is a
   *     replay, which changes no record and discards those of the parts that are still staged
   * @throws VicinalException {@link ErrorCode#WRITER_REPLACED} if the claim is not the latest;
   *     {@link ErrorCode#CONDITION_FAILED} if a part is not staged any more; {@link
   *     ErrorCode#TOO_LARGE} beyond {@link #MAX_CHANGE_BYTES}
   */
  WriteResult commit(WriterClaim claim, long number, List<StagedPart> parts, CommitMode mode);

  /**
   * Commits the parts, all or none, with {@linkplain TransactionId#properties properties}.
   *
   * @throws VicinalException as a commit without properties does; also if properties are given,
   *     unless the collection {@linkplain VectorCollection#keepsCommitProperties keeps them}
   */
  default WriteResult commit(
      WriterClaim claim,
      long number,
      List<StagedPart> parts,
      CommitMode mode,
      Map<String, String> properties) {
    if (!properties.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot commit the properties " + properties.keySet() + " here; commit without them");
    }
    return commit(claim, number, parts, mode);
  }

  /** Frees the space of parts. Those that were committed or discarded before do not matter. */
  void discard(List<StagedPart> parts);

  /** The same, but what it stages has an owner. */
  Staging ownedBy(PartOwner owner);

  /**
   * The parts of an owner that are neither committed nor discarded, in no order. They are to be
   * discarded, never committed: one whose staging is under way, or broke off, is not whole.
   */
  List<StagedPart> partsOf(PartOwner owner);
}
