package io.vicinal.spark.neighbors;

import io.vicinal.core.hnsw.StreamingScan;
import org.apache.spark.sql.catalyst.InternalRow;
import org.apache.spark.sql.catalyst.expressions.UnsafeRow;

/** A query of a scan, with the nearest targets that have passed by. For one thread. */
final class ScannedQuery implements StreamingScan.Query {
  private final UnsafeRow row;
  private final float[] vector;
  private final TargetRows targets;
  private final NearestTargets nearest;
  private float farthest;

  ScannedQuery(UnsafeRow row, float[] vector, NearestSpec spec, TargetRows targets) {
    this.row = row;
    this.vector = vector;
    this.nearest = new NearestTargets(spec.k());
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
    boolean wanted = nearest.isFull() ? distance < farthest : distance <= farthest;
    InternalRow target = wanted ? targets.passing(place, row) : null;
    if (target != null) {
      nearest.add(distance, target);
      if (nearest.isFull()) {
        farthest = nearest.distance(0);
      }
    }
  }

  /** The neighbours, nearest first; asked for once, after the last target. */
  NearestTargets neighbors() {
    nearest.sort();
    return nearest;
  }
}
