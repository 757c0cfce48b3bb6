package io.vicinal.core.index;

/** Names the newest layout of index files that every reader of a segment understands. */
public enum IndexRevision {
  /** The layout of format version 16 and earlier. */
  INITIAL,

  /** From format version 17 on, the lists of an inverted file are divided into cells. */
  CELLS
}
