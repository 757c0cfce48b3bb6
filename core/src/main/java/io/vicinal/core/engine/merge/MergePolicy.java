package io.vicinal.core.engine.merge;

/**
 * Says which segments are merged.
 *
 * @param fanIn so many segments of a size class are merged; those of a class differ in size by less
 *     than this factor. A power of two
 * @param maxRows of a merged segment
 * @param unlike what is merged once no class has enough segments
 */
record MergePolicy(int fanIn, long maxRows, UnlikeSizes unlike) {
  /**
   * Each graph costs a search much, and a merge reuses the largest. A larger one takes too long.
   */
  static final MergePolicy GRAPHS = new MergePolicy(4, 4_000_000, UnlikeSizes.NEVER);

  /**
   * For a caller who asks for a compaction. The caller waits, and another node waits for ten
   * minutes at most, so the result is small.
   */
  static final MergePolicy FEWEST_GRAPHS = GRAPHS.with(new UnlikeSizes(2, 0.05, 500_000));

  /**
   * Without searches, a merge of graphs only takes processors from the load, and {@code auto} may
   * still discard its result. Small graphs are merged, because that is cheap.
   */
  static final MergePolicy UNSEARCHED_GRAPHS =
      new MergePolicy(16, GRAPHS.maxRows(), new UnlikeSizes(GRAPHS.fanIn(), 0, 16_384));

  /** A merge builds the lists anew, so a load rewrites its rows less often. */
  static final MergePolicy LISTS = new MergePolicy(8, 16_000_000, UnlikeSizes.NEVER);

  /** Without searches, merges only have to bound the open files and the lookups of keys. */
  static final MergePolicy UNSEARCHED_LISTS =
      new MergePolicy(64, LISTS.maxRows(), UnlikeSizes.NEVER);

  /**
   * For a shard at rest. The rows of a cell are more alike in a large segment, so a search scans
   * far fewer rows there than in several small segments.
   */
  static final MergePolicy FEWEST_LISTS =
      UNSEARCHED_LISTS.with(new UnlikeSizes(4, 0.5, LISTS.maxRows()));

  /**
   * Says when the smallest segments are merged although their sizes differ.
   *
   * @param leastGrowth the share of its rows by which the largest source must grow. It bounds how
   *     often a row is rewritten
   * @param maxRows of the merged segment
   */
  record UnlikeSizes(int leastSources, double leastGrowth, long maxRows) {
    static final UnlikeSizes NEVER = new UnlikeSizes(Integer.MAX_VALUE, 0, 0);
  }

  /** Why a shard looks for a merge. */
  enum Occasion {
    /** The segments have changed. */
    CHECKPOINT,
    /** The segments have changed while nobody searched, and a merge at rest will follow. */
    LOAD,
    /** The segments have not changed for a while. */
    REST,
    /** A caller has asked for a compaction. */
    REQUEST,
    /** A purge rewrites a segment. */
    PURGE
  }

  static MergePolicy ofGraphs(Occasion occasion) {
    return switch (occasion) {
      case CHECKPOINT, REST, PURGE -> GRAPHS;
      case LOAD -> UNSEARCHED_GRAPHS;
      case REQUEST -> FEWEST_GRAPHS;
    };
  }

  static MergePolicy ofLists(Occasion occasion) {
    return switch (occasion) {
      case CHECKPOINT, REQUEST, PURGE -> LISTS;
      case LOAD -> UNSEARCHED_LISTS;
      case REST -> FEWEST_LISTS;
    };
  }

  /** Whether its merges only speed up searches, although nobody has asked for them. */
  boolean isOptional() {
    return equals(FEWEST_LISTS);
  }

  private MergePolicy with(UnlikeSizes other) {
    return new MergePolicy(fanIn, maxRows, other);
  }
}
