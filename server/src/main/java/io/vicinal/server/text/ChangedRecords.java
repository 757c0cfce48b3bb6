package io.vicinal.server.text;

import io.vicinal.api.Mutation;
import io.vicinal.api.VectorRecord;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Reads and replaces the records in a change of any kind. */
final class ChangedRecords {
  private ChangedRecords() {}

  /** The records that a change writes, whole or in part. */
  static Stream<VectorRecord> of(Mutation change) {
    if (change instanceof Mutation.Upsert upsert) {
      return Stream.of(upsert.record());
    }
    if (change instanceof Mutation.Replace replace) {
      return replace.chunks().stream();
    }
    return change instanceof Mutation.Partial patch ? Stream.of(patch.changes()) : Stream.empty();
  }

  /** The change with what a function makes of each of its records. */
  static Mutation map(Mutation change, UnaryOperator<VectorRecord> edit) {
    if (change instanceof Mutation.Upsert upsert) {
      return new Mutation.Upsert(edit.apply(upsert.record()), upsert.condition());
    }
    if (change instanceof Mutation.Replace replace) {
      return replace.with(replace.chunks().stream().map(edit).toList());
    }
    return change instanceof Mutation.Partial patch
        ? patch.with(edit.apply(patch.changes()), patch.removed())
        : change;
  }
}
