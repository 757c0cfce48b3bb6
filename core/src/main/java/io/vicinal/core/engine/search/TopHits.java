package io.vicinal.core.engine.search;

import java.util.ArrayList;
import java.util.List;

/** Keeps the nearest hits of one query. For one thread at a time. */
final class TopHits {
  /** Of the heap: a hit, its id, and its place in lists. */
  static final long HIT_BYTES = 112;

  private final int wanted;
  private List<Hit> nearest = List.of();

  TopHits(int wanted) {
    this.wanted = wanted;
  }

  /** Nearest first. */
  List<Hit> list() {
    return nearest;
  }

  /** Whether enough hits are nearer than a distance: the best bound so far. */
  boolean excludes(float distance) {
    return nearest.size() == wanted && nearest.get(wanted - 1).distance() < distance;
  }

  /** The distance beyond which it {@link #excludes} hits. */
  float farthest() {
    return nearest.size() == wanted ? nearest.get(wanted - 1).distance() : Float.POSITIVE_INFINITY;
  }

  /** Merges sorted hits in; returns the bytes by which this has grown. */
  long add(List<Hit> sorted) {
    int before = nearest.size();
    if (before == 0 && sorted.size() <= wanted) {
      nearest = sorted;
    } else if (!sorted.isEmpty() && !excludes(sorted.get(0).distance())) {
      nearest = merged(sorted);
    }
    return HIT_BYTES * (nearest.size() - before);
  }

  private List<Hit> merged(List<Hit> others) {
    int size = Math.min(wanted, nearest.size() + others.size());
    List<Hit> merged = new ArrayList<>(size);
    int own = 0;
    int other = 0;
    while (merged.size() < size) {
      boolean isOwn =
          other == others.size()
              || (own < nearest.size()
                  && Hit.NEAREST.compare(nearest.get(own), others.get(other)) <= 0);
      merged.add(isOwn ? nearest.get(own++) : others.get(other++));
    }
    return merged;
  }
}
