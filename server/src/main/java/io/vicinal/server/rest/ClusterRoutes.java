package io.vicinal.server.rest;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.ClusterAdmin;
import io.vicinal.cluster.peer.Feature;
import io.vicinal.cluster.raft.LogMember;
import io.vicinal.core.access.ApiKey;
import io.vicinal.core.access.Role;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.MoveRequest;
import io.vicinal.protocol.cluster.MovesResponse;
import io.vicinal.protocol.cluster.NewNode;
import io.vicinal.protocol.cluster.NodeReference;
import io.vicinal.protocol.cluster.ReplicasRequest;
import io.vicinal.protocol.cluster.SplitRequest;
import io.vicinal.protocol.cluster.VersionsResponse;
import io.vicinal.server.config.MemberList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;

/** The nodes that work together, and which of them have which shards. */
final class ClusterRoutes {
  private static final String CLUSTER = "/v1/cluster";
  private static final String NODES = CLUSTER + "/nodes";
  private static final String PARAMETER = "node";
  private static final String NODE = NODES + "/{" + PARAMETER + "}";

  private final Function<ReadLevel, ClusterResponse> status;
  private final Supplier<ClusterAdmin> changes;

  ClusterRoutes(Function<ReadLevel, ClusterResponse> status, Supplier<ClusterAdmin> changes) {
    this.status = status;
    this.changes = changes;
  }

  List<Route> routes() {
    return List.of(
        Route.get(CLUSTER, this::show),
        Route.post(CLUSTER + "/moves", this::move),
        Route.post(CLUSTER + "/balance", this::balance),
        Route.post(CLUSTER + "/splits", this::split),
        Route.post(CLUSTER + "/replicas", this::setReplicas),
        Route.post(CLUSTER + "/finalize-upgrade", this::finalizeUpgrade),
        Route.post(NODES, this::add),
        Route.delete(NODE, this::remove),
        Route.post(NODE + "/drain", this::drain),
        Route.post(NODE + "/undrain", this::undrain),
        Route.post(NODE + "/maintenance", this::beginMaintenance),
        Route.delete(NODE + "/maintenance", this::endMaintenance));
  }

  /** It names all collections, as the metrics do. */
  private void show(Exchange exchange) {
    exchange.caller().require(Role.READ, ApiKey.ALL);
    exchange.answer(200, status.apply(Consistency.ofCluster(exchange)));
  }

  private void move(Exchange exchange) {
    exchange.allowParameters();
    exchange.caller().requireEverything();
    MoveRequest wanted = exchange.body(MoveRequest.class);
    changes(exchange)
        .moveShard(
            wanted.collection(),
            wanted.shard(),
            Optional.ofNullable(wanted.from()),
            Optional.ofNullable(wanted.to()));
    exchange.answer(202, wanted);
  }

  private void balance(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(202, new MovesResponse(changes(exchange).balance()));
  }

  private void setReplicas(Exchange exchange) {
    exchange.allowParameters();
    ClusterAdmin cluster = changes(exchange);
    ReplicasRequest wanted = exchange.body(ReplicasRequest.class);
    exchange.answer(
        202, new MovesResponse(cluster.setReplicas(wanted.collection(), wanted.replicas())));
  }

  private void split(Exchange exchange) {
    exchange.allowParameters();
    ClusterAdmin cluster = changes(exchange);
    SplitRequest wanted = exchange.body(SplitRequest.class);
    cluster.split(wanted.collection(), wanted.shards());
    exchange.answer(200, wanted);
  }

  private void finalizeUpgrade(Exchange exchange) {
    exchange.allowParameters();
    changes(exchange).finalizeUpgrade();
    // The status of a standalone node has no versions.
    exchange.answer(
        200,
        Objects.requireNonNullElse(
            status.apply(ReadLevel.ANY).versions(),
            new VersionsResponse(Feature.NEWEST_VERSION, Map.of())));
  }

  private void add(Exchange exchange) {
    exchange.allowParameters();
    exchange.caller().requireEverything();
    NewNode wanted = exchange.body(NewNode.class);
    List<LogMember> members =
        MemberList.parse(wanted.name() + "=" + wanted.address())
            .filter(all -> all.size() == 1)
            .orElseThrow(() ->
                new VicinalException(
                    ErrorCode.INVALID_ARGUMENT,
                    "node '"
                        + wanted.name()
                        + "' at '"
                        + wanted.address()
                        + "'; expected a name, and an address as in db4:8742"));
    changes(exchange).addNode(members.get(0));
    exchange.answer(201, new NodeReference(wanted.name()));
  }

  private void remove(Exchange exchange) {
    exchange.allowParameters();
    String node = exchange.pathParameter(PARAMETER);
    changes(exchange).removeNode(node);
    exchange.answer(200, new NodeReference(node));
  }

  private void drain(Exchange exchange) {
    exchange.allowParameters();
    exchange.answer(
        202, new MovesResponse(changes(exchange).drain(exchange.pathParameter(PARAMETER))));
  }

  private void beginMaintenance(Exchange exchange) {
    exchange.allowParameters();
    String node = exchange.pathParameter(PARAMETER);
    changes(exchange).beginMaintenance(node);
    exchange.answer(200, new NodeReference(node));
  }

  private void endMaintenance(Exchange exchange) {
    exchange.allowParameters();
    String node = exchange.pathParameter(PARAMETER);
    changes(exchange).endMaintenance(node);
    exchange.answer(200, new NodeReference(node));
  }

  private void undrain(Exchange exchange) {
    exchange.allowParameters();
    String node = exchange.pathParameter(PARAMETER);
    changes(exchange).undrain(node);
    exchange.answer(200, new NodeReference(node));
  }

  private ClusterAdmin changes(Exchange exchange) {
    exchange.caller().requireEverything();
    return changes.get();
  }
}
