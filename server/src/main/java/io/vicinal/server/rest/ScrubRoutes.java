package io.vicinal.server.rest;

import io.vicinal.cluster.DatabaseStatus;
import io.vicinal.cluster.collection.ReplicaDamage;
import io.vicinal.cluster.scrub.ScrubPass;
import io.vicinal.protocol.cluster.ScrubResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** Shows this node's damaged replicas, and the last pass of its scrub. */
record ScrubRoutes(Supplier<DatabaseStatus> status) {
  List<Route> routes() {
    return List.of(Route.get("/v1/cluster/scrub", this::show));
  }

  /** It names files of any collection. */
  private void show(Exchange exchange) {
    exchange.caller().requireEverything();
    exchange.allowParameters();
    DatabaseStatus node = status.get();
    List<String> damaged = new ArrayList<>();
    List<ReplicaDamage> replicas = node.damagedReplicas();
    replicas.forEach(each ->
        damaged.add(
            "collection '%s', shard %d: %s"
                .formatted(each.collection(), each.shard(), each.problem())));
    node.unopened().forEach(each -> damaged.add(String.valueOf(each.error().getMessage())));
    exchange.answer(
        200,
        new ScrubResponse(
            damaged,
            replicas.stream().filter(ReplicaDamage::withdrawn).count(),
            node.repairs(),
            node.lastScrub().map(ScrubRoutes::document).orElse(null)));
  }

  private static ScrubResponse.Pass document(ScrubPass pass) {
    return new ScrubResponse.Pass(
        pass.endedAt().toString(),
        pass.duration().toMillis(),
        pass.replicas(),
        pass.bytes(),
        pass.damage(),
        pass.unverified(),
        pass.differences().isEmpty() ? null : pass.differences());
  }
}
