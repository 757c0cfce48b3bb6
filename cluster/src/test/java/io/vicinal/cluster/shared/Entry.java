package io.vicinal.cluster.shared;

import java.util.Set;

/** An entry of the modelled log. A job and its segment are named by the position of its Begin. */
sealed interface Entry {
  record Upsert(int key, int value) implements Entry {}

  record BulkLoad(int key, int value) implements Entry {}

  /** Adds one to the value, so it must read the former row. */
  record Patch(int key) implements Entry {}

  record Delete(int key) implements Entry {}

  /** The first entry of a term. */
  record Election() implements Entry {}

  record Begin() implements Entry {}

  /** Publishes the rows that were written after a position, and the version that they complete. */
  record PublishFlush(int job, int after, Bucket.Version version) implements Entry {}

  record PublishMerge(int job, Set<Integer> inputs) implements Entry {}

  /** Frees the segments that were retired up to a position. */
  record Release(int upTo) implements Entry {}

  /** Says that the store has the pointer of a version. */
  record Announce(int version) implements Entry {}

  record KeepSnapshot() implements Entry {}

  record ForgetOldestSnapshot() implements Entry {}
}
