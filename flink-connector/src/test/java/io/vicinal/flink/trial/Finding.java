package io.vicinal.flink.trial;

/** Something that a sink which is exactly once never lets happen, and where it did. */
record Finding(Kind kind, String detail) {
  enum Kind {
    /** The last scan is not what the whole topic leaves. */
    WRONG_END,
    /** A scan shows an older state of a key than one before it. */
    WENT_BACK,
    /** A scan shows a record that one before it saw deleted. */
    ROSE_AGAIN,
    /** A scan is not what the first so many changes of a partition leave. */
    NO_PREFIX,
    /** The transactions are not as many as the store counts, or have not each change once. */
    WRONG_TRANSACTIONS
  }
}
