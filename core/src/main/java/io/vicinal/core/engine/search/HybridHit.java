package io.vicinal.core.engine.search;

import io.vicinal.api.BranchRank;
import io.vicinal.api.FusedNeighbor;
import io.vicinal.api.RecordId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Holds a row that one or more branches of a hybrid search found. For one thread. */
final class HybridHit {
  /** Ties go to the smaller id. */
  static final Comparator<HybridHit> BEST =
      Comparator.comparingDouble(HybridHit::score).reversed().thenComparing(HybridHit::id);

  private final Hit row;
  private final List<Optional<BranchRank>> branches;
  private double score;

  /** A row that no branch of so many has scored. */
  HybridHit(Hit row, int branches) {
    this.row = row;
    this.branches = new ArrayList<>(Collections.nCopies(branches, Optional.empty()));
  }

  /** Adds what a branch says of the row. */
  void add(int branch, BranchRank place, double part) {
    branches.set(branch, Optional.of(place));
    score += part;
  }

  double score() {
    return score;
  }

  RecordId id() {
    return row.id();
  }

  Optional<Object> group() {
    return row.group();
  }

  /** The record, with the fields that the request asked for. */
  FusedNeighbor read() {
    return new FusedNeighbor(row.read(), score, branches);
  }
}
