package io.vicinal.spark.neighbors;

import io.vicinal.core.hnsw.StreamingScan;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/** A query of a scan, with the nearest targets that have passed by. For one thread. */
final class ScannedQuery implements StreamingScan.Query {
  private static final Comparator<Candidate> NEAREST_FIRST =
      (a, b) -> Float.compare(a.distance(), b.distance());
  private static final Comparator<Candidate> FARTHEST_FIRST = NEAREST_FIRST.reversed();

  private final UnsafeRow row;
  private final float[] vector;
  private final int k;
  private final TargetRows targets;
  private final PriorityQueue<Candidate> nearest = new PriorityQueue<>(FARTHEST_FIRST);
  private float farthest;

  /** A target, and how far it is. */
  record Candidate(float distance, InternalRow target) {}

  ScannedQuery(UnsafeRow row, float[] vector, NearestSpec spec, TargetRows targets) {
    this.row = row;
    this.vector = vector;
    this.k = spec.k();
    this.targets = targets;
    this.farthest = spec.maxDistance();
  }

  UnsafeRow row() {
    return row;
  }

  @Override
  public float[] vector() {
    return vector;
  }

  @Override
  public float farthest() {
    return farthest;
  }

  @Override
  public void offer(int place, float distance) {
    boolean full = nearest.size() == k;
    boolean wanted = full ? distance < farthest : distance <= farthest;
    InternalRow target = wanted ? targets.passing(place, row) : null;
    if (target == null) {
      return;
    }
    if (full) {
      nearest.remove();
    }
    nearest.add(new Candidate(distance, target));
    if (nearest.size() == k) {
      farthest = nearest.element().distance();
    }
  }

  /** The neighbours, nearest first. */
  List<Candidate> neighbors() {
    List<Candidate> sorted = new ArrayList<>(nearest);
    sorted.sort(NEAREST_FIRST);
    return sorted;
  }
}
