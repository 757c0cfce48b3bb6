package io.vicinal.flink.source;

import org.apache.flink.api.connector.source.SourceEvent;

/** What readers and the enumerator tell each other about a split, in turns. */
sealed interface SplitEvent extends SourceEvent {
  /** From a reader: every row up to a position is emitted. */
  record Reached(int part, String position) implements SplitEvent {}

  /** To that reader: the next range ends at a position. */
  record GoOn(int part, String position) implements SplitEvent {}
}
