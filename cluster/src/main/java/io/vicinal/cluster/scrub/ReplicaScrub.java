package io.vicinal.cluster.scrub;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.raft.LogEvidence;
import io.vicinal.cluster.raft.ReplicatedLogs;
import io.vicinal.cluster.raft.StoredLog;
import io.vicinal.cluster.replica.LocalShard;
import io.vicinal.core.engine.collection.CollectionEngine;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Verifies the files of replicas while they are in use.
 *
 * @param pace is told the bytes of each read, and may wait
 */
record ReplicaScrub(ReplicatedLogs logs, LongConsumer pace) {
  private static final int ATTEMPTS = 5;

  /**
   * Returns damage that does not keep a replica from working, and tells the replica.
   *
   * @throws VicinalException for any other damage, which the replica then knows too
   */
  Optional<VicinalException> verify(LocalShard shard) {
    CollectionEngine engine = shard.engine();
    try {
      Optional<VicinalException> damage =
          confirmed(() -> engine.snapshots().scrub(pace))
              .or(() ->
                  confirmed(
                      () -> inLog(shard.group(), shard::highWaterMark, engine::durableSequence)));
      engine.damage().recordLatent(damage);
      return damage;
    } catch (VicinalException e) {
      // It may have been closed for damage that a read has found.
      engine.damage().requireNone();
      throw e;
    }
  }

  /** Returns damage to a log of which no other file says how far it goes. */
  Optional<VicinalException> verifyLog(UUID group) {
    return confirmed(() -> inLog(group, OptionalLong::empty, () -> Long.MAX_VALUE));
  }

  private Optional<VicinalException> inLog(
      UUID group, Supplier<OptionalLong> highWaterMark, LongSupplier durable) {
    try {
      // The mark trails the log, and the manifest is ahead of its beginning.
      OptionalLong mark = highWaterMark.get();
      Optional<StoredLog> stored = logs.inspect(group, pace);
      if (stored.isPresent()) {
        StoredLog log = stored.get();
        log.requireSound();
        new LogEvidence(0, mark).requireComplete(log.location(), 0, log.last());
        new LogEvidence(durable.getAsLong(), OptionalLong.empty())
            .requireComplete(log.location(), log.first(), log.last());
      }
      return Optional.empty();
    } catch (VicinalException e) {
      return Optional.of(e);
    }
  }

  /** Files change under the reader, so a fault counts once it is found twice in a row. */
  private static Optional<VicinalException> confirmed(Supplier<Optional<VicinalException>> search) {
    Optional<VicinalException> found = search.get();
    for (int attempt = 1; found.isPresent(); attempt++) {
      VicinalException former = found.get();
      found = search.get();
      boolean isSame =
          found.filter(each -> Objects.equals(each.getMessage(), former.getMessage())).isPresent();
      if (isSame || (found.isPresent() && attempt == ATTEMPTS)) {
        if (found.get().code() == ErrorCode.DAMAGED_FILE) {
          return found;
        }
        throw found.get();
      }
    }
    return found;
  }
}
