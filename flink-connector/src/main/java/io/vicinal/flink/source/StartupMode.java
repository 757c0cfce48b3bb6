package io.vicinal.flink.source;

/** Where a changelog begins in a job that has no state yet. */
public enum StartupMode {
  /** With the records that there are, as inserts. */
  INITIAL,
  /** With what changes from now on. */
  LATEST
}
