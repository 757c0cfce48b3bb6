package io.vicinal.cluster.split;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.collection.OpenCollection;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.core.engine.FutureValue;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Asks every replica to take part in a split, and needs a majority of each shard's. */
record MajorityQuorum(SplitParticipant here, String self, Peers peers) implements SplitQuorum {
  private static final Logger logger = LoggerFactory.getLogger(MajorityQuorum.class);

  @Override
  public Optional<String> divide(OpenCollection collection, UUID split, Supplier<long[]> freeze) {
    List<String> nodes = replicas(collection).stream().flatMap(List::stream).distinct().toList();
    List<String> ready = askAll(nodes, SplitParticipant.preparation(split), collection);
    List<String> divided =
        askAll(ready, SplitParticipant.division(split, freeze.get()), collection);
    return Optional.of(divided.get(0));
  }

  private static List<List<String>> replicas(OpenCollection collection) {
    return collection.homes().stream().map(home -> home.nodes().replicas()).toList();
  }

  private CompletableFuture<?> ask(String node, PeerRequest request) {
    return node.equals(self)
        ? CompletableFuture.runAsync(() -> here.answer(request), Runnable::run)
        : peers.ask(node, request.encode());
  }

  /**
   * The nodes that did what was asked. A minority may be unavailable; any other failure is thrown.
   */
  private List<String> askAll(List<String> nodes, PeerRequest request, OpenCollection collection) {
    Map<String, CompletableFuture<?>> answers = new TreeMap<>();
    // This node last, since it answers on this thread.
    nodes.stream()
        .sorted(Comparator.comparing(self::equals))
        .forEachOrdered(node -> answers.put(node, ask(node, request)));
    List<String> done = new ArrayList<>();
    answers.forEach((node, answer) -> {
      try {
        FutureValue.of(answer);
        done.add(node);
      } catch (VicinalException e) {
        if (!isUnavailable(e)) {
          throw new VicinalException(e.code(), "node '" + node + "': " + e.getMessage(), e);
        }
        logger.info("node {} takes no part in split {}: {}", node, request.group(), e.getMessage());
      }
    });
    replicas(collection).forEach(ofShard -> requireMajority(ofShard, done));
    return done;
  }

  private static boolean isUnavailable(VicinalException failure) {
    return failure.code() == ErrorCode.UNAVAILABLE || failure.code() == ErrorCode.UNKNOWN_OUTCOME;
  }

  private static void requireMajority(List<String> replicas, List<String> done) {
    List<String> some = replicas.stream().filter(done::contains).toList();
    if (2 * some.size() <= replicas.size()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "only " + some + " of the nodes " + replicas + " took part; expected more than half");
    }
  }
}
