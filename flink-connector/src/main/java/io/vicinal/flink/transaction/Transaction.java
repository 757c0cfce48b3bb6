package io.vicinal.flink.transaction;

import io.vicinal.api.StagedPart;
import java.util.List;

/**
 * Batches that are committed together.
 *
 * <p>Its number is its place in the chain, followed by six decimal digits that come from its first
 * part. Two jobs that go on from one savepoint thus give their next transactions different numbers,
 * and neither takes the other's for its own.
 *
 * @param writer the id under which the collection knows the sink
 * @param previous the number of the transaction before it, 0 if there is none
 * @param checkpoint the id of the first checkpoint that holds it
 * @param batches at least one, in the order in which they are applied
 */
public record Transaction(
    String writer, long previous, long checkpoint, List<StagedBatch> batches) {
  private static final int FINGERPRINTS = 1_000_000;

  /** Copies the list. */
  public Transaction {
    batches = List.copyOf(batches);
  }

  /** Follows from the state in checkpoints, so the formula is part of their format. */
  long number() {
    long fingerprint = batches.get(0).part().id().getLeastSignificantBits();
    return (previous / FINGERPRINTS + 1) * FINGERPRINTS + Math.floorMod(fingerprint, FINGERPRINTS);
  }

  List<StagedPart> parts() {
    return batches.stream().map(StagedBatch::part).toList();
  }

  long changes() {
    return batches.stream().mapToLong(StagedBatch::changes).sum();
  }

  long firstMillis() {
    return batches.stream().mapToLong(StagedBatch::firstMillis).min().orElseThrow();
  }

  @Override
  public String toString() {
    return "transaction %d follows %d: %d changes in %d staged batches, checkpoint %d"
        .formatted(number(), previous, changes(), batches.size(), checkpoint);
  }
}
