package io.vicinal.cluster.rebalance;

import io.vicinal.cluster.collection.CollectionLifecycle;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.replica.ShardContext;
import io.vicinal.core.engine.FutureValue;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks all nodes for their free space and the sizes of their shards. Thread safe. */
public record DiskSurvey(
    CollectionLifecycle lifecycle, ShardContext context, Supplier<DiskUse> ownDisk) {
  private static final Logger logger = LoggerFactory.getLogger(DiskSurvey.class);

  private static final int ANSWER_SECONDS = 5;

  /** What the nodes say that answer in time. */
  DiskRoom askAll() {
    String self = context.membership().node();
    ByteBuffer request =
        new PeerRequest(
                PeerRequest.Kind.DISK_USE, lifecycle.metadata().cluster(), ByteBuffer.allocate(0))
            .encode();
    Map<String, CompletableFuture<Optional<DiskUse>>> asked = new HashMap<>();
    context.nodes().names().stream()
        .filter(node -> !node.equals(self))
        .forEach(node -> asked.put(node, ask(node, request.duplicate())));
    Map<String, DiskUse> answers = new HashMap<>(Map.of(self, ownDisk.get()));
    asked.forEach(
        (node, answer) -> FutureValue.of(answer).ifPresent(use -> answers.put(node, use)));
    return new DiskRoom(answers);
  }

  private CompletableFuture<Optional<DiskUse>> ask(String node, ByteBuffer request) {
    return lifecycle
        .peers()
        .ask(node, request)
        .thenApply(answer -> Optional.of(DiskUse.decode(answer, node)))
        .orTimeout(ANSWER_SECONDS, TimeUnit.SECONDS)
        .exceptionally(failure -> {
          logger.debug("node {} does not tell its disk use", node, failure);
          return Optional.empty();
        });
  }
}
