package io.vicinal.cluster.shared.replica;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Chooses the files of shared segments that a node keeps on its disk.
 *
 * @param evictions the local files that do not fit
 * @param fetches the evicted files that fit, the most useful first
 */
record CachePlan<T>(List<T> evictions, List<T> fetches) {
  /** What the plan knows of a file. */
  interface Candidate {
    long bytes();

    boolean isLocal();

    /** Whether it is worth a download, if it is not local. */
    boolean isWanted();

    /** A search reads much of an index, and few rows. */
    boolean isIndex();

    boolean isSearched();

    /** False if only snapshots have the file. */
    boolean isPresent();
  }

  /** Among equals the local file wins, so that none is fetched only to evict another. */
  private static final Comparator<Candidate> MOST_USEFUL_FIRST =
      Comparator.comparing(Candidate::isPresent)
          .thenComparing(Candidate::isSearched)
          .thenComparing(Candidate::isIndex)
          .thenComparing(Candidate::isLocal)
          .reversed()
          .thenComparingLong(Candidate::bytes);

  /** Keeps each file, from the most useful on, that still fits into so many bytes. */
  static <T extends Candidate> CachePlan<T> of(List<T> files, long limit) {
    List<T> evictions = new ArrayList<>();
    List<T> fetches = new ArrayList<>();
    long room = limit;
    for (T file : files.stream().sorted(MOST_USEFUL_FIRST).toList()) {
      boolean isKept = file.bytes() <= room && (file.isLocal() || file.isWanted());
      room -= isKept ? file.bytes() : 0;
      if (isKept != file.isLocal()) {
        (isKept ? fetches : evictions).add(file);
      }
    }
    return new CachePlan<>(evictions, fetches);
  }
}
