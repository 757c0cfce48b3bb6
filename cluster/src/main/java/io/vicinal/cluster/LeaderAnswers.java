package io.vicinal.cluster;

import io.vicinal.api.WriteResult;
import io.vicinal.cluster.cut.CutAnswers;
import io.vicinal.cluster.entry.WriteOutcomes;
import io.vicinal.cluster.log.Applied;
import io.vicinal.cluster.log.ReplicatedLog;
import io.vicinal.cluster.peer.CutStep;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.core.engine.BatchOutcome;
import io.vicinal.core.engine.CollectionEngine;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Does for a shard what only the node can that leads its log. Thread safe. */
record LeaderAnswers(
    ReplicatedLog log, CollectionEngine engine, WriteGathering writes, CutAnswers cuts) {
  CompletableFuture<Applied> answer(PeerRequest request) {
    return switch (request.kind()) {
      case SUBMIT -> {
        // What an entry about a snapshot has to seal keeps those behind it waiting.
        engine.checkpoint();
        yield log.submit(request.body());
      }
      case WRITE, WRITE_CONDITIONALLY, COMMIT ->
          cuts.admit(
              () ->
                  writes
                      .write(request.body(), request.kind() == Kind.WRITE_CONDITIONALLY)
                      .thenApply(LeaderAnswers::applied));
      case CUT -> cuts.answer(CutStep.decode(request.body()));
      case STEP -> cuts.admitStep(request.body(), writes::step);
      case READ ->
          (request.body().hasRemaining() ? log.committedAsLeader() : log.confirm())
              .thenApply(Shard::read);
      case OFFER_STATE,
          READ_STATE,
          END_OFFER,
          INTRODUCE,
          VERSIONS,
          DATA_KEYS,
          READ_SHARD,
          PREPARE_SHARD,
          DISCARD_PREPARED,
          HAS_LOG ->
          throw new IllegalArgumentException(request.kind() + " is not for a log");
    };
  }

  private static Applied applied(WriteResult result) {
    return new Applied(
        result.sequenceNumber(), WriteOutcomes.encode(List.of(BatchOutcome.of(result))));
  }
}
