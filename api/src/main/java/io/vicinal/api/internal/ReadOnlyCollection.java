package io.vicinal.api.internal;

import io.vicinal.api.Mutation;
import io.vicinal.api.Snapshot;
import io.vicinal.api.TransactionId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** A collection that refuses writes, and has no snapshots. */
public interface ReadOnlyCollection extends VectorCollection {
  /** The error with which it refuses a change. */
  VicinalException readOnly();

  @Override
  default List<Snapshot> snapshots() {
    return List.of();
  }

  @Override
  default WriteResult write(List<Mutation> mutations) {
    throw readOnly();
  }

  @Override
  default WriteResult commit(TransactionId transaction, List<Mutation> mutations) {
    throw readOnly();
  }

  @Override
  default long lastCommitted(String writer) {
    throw readOnly();
  }

  @Override
  default void flush() {
    throw readOnly();
  }

  @Override
  default Snapshot createSnapshot(String snapshot, Optional<Duration> keepFor) {
    throw readOnly();
  }

  @Override
  default void verifySnapshot(String snapshot) {
    throw readOnly();
  }

  @Override
  default void deleteSnapshot(String snapshot) {
    throw readOnly();
  }
}
