package io.vicinal.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.vicinal.api.ErrorCode;
import io.vicinal.protocol.cluster.ClusterResponse;
import io.vicinal.protocol.cluster.ClusterResponse.ShardJson;
import io.vicinal.protocol.cluster.MoveRequest;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.transport.ErrorHeader;
import io.vicinal.protocol.transport.Problem;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;

/**
 * A client that has shards go to other nodes, each time by way of another node, and now and then
 * sends one that is on its way back, or elsewhere. Thread safe.
 */
final class MoveClient {
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final Duration SETTLING = Duration.ofMinutes(10);

  /** A shard that is on its way is sent elsewhere with one call of so many. */
  private static final int REDIRECTED = 12;

  /** Without a majority, on a full disk, or from what a node knew that was behind. */
  private static final Set<ErrorCode> EXPECTED =
      Set.of(
          ErrorCode.UNAVAILABLE,
          ErrorCode.READ_ONLY,
          ErrorCode.UNKNOWN_OUTCOME,
          ErrorCode.INVALID_ARGUMENT);

  private final HttpClient http =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
  private final Random random;

  /** The nodes that it uses; none while it gives no command. */
  private List<ProcessMember> members;

  private int begun;
  private int redirected;

  MoveClient(List<ProcessMember> members, Random random) {
    this.members = members;
    this.random = random;
  }

  /** Gives no more commands from a moment at which a node is to keep replicas; says how many. */
  long suspendWithReplicasOn(String node) {
    return await("a replica on " + node)
        .atMost(SETTLING)
        .until(() -> trySuspend(node), count -> count > 0);
  }

  private synchronized long trySuspend(String node) {
    long replicas =
        shards(any(members)).orElse(List.of()).stream()
            .filter(shard -> wanted(shard).contains(node))
            .count();
    if (replicas > 0) {
      suspend();
    }
    return replicas;
  }

  synchronized void suspend() {
    members = List.of();
  }

  synchronized void resume(List<ProcessMember> living) {
    members = living;
  }

  synchronized void call() {
    if (members.isEmpty()) {
      return;
    }
    ProcessMember asked = any(members);
    shards(asked)
        .map(this::any)
        .filter(shard -> isSettled(shard) || random.nextInt(REDIRECTED) == 0)
        .ifPresent(shard -> move(asked, shard));
  }

  private void move(ProcessMember asked, ShardJson shard) {
    List<String> joining = Objects.requireNonNullElse(shard.joining(), List.of());
    List<String> wanted = wanted(shard);
    String from = any(joining.isEmpty() ? wanted : joining);
    String to =
        any(
            members.stream()
                .map(ProcessMember::toString)
                .filter(node -> !wanted.contains(node))
                .toList());
    byte[] body = Json.write(new MoveRequest(shard.collection(), shard.shard(), from, to));
    if (send(
            HttpRequest.newBuilder(asked.rest("/v1/cluster/moves"))
                .POST(BodyPublishers.ofByteArray(body)),
            RenameClient.renames(shard.collection()))
        .isPresent()) {
      begun++;
      redirected += isSettled(shard) ? 0 : 1;
    }
  }

  /** Requires that every move ends, and that each shard then has all replicas on these nodes. */
  void awaitFullReplication(List<ProcessMember> living) {
    List<String> names = living.stream().map(ProcessMember::toString).toList();
    for (ProcessMember member : living) {
      await("full replication")
          .atMost(SETTLING)
          .pollInterval(Duration.ofMillis(500))
          .untilAsserted(() ->
              assertThat(shards(member).orElse(List.of()))
                  .isNotEmpty()
                  .allMatch(shard -> isSettled(shard) && shard.nodes().size() == Member.REPLICAS)
                  .allMatch(shard -> names.containsAll(shard.nodes())));
    }
  }

  /** Requires that it has moved shards; says how many. */
  synchronized String requireMoves() {
    assertThat(begun).as("moves of shards").isPositive();
    return begun + " moves of shards (" + redirected + " during another)";
  }

  /** The nodes that have a shard when its move ends. */
  private static List<String> wanted(ShardJson shard) {
    List<String> wanted = new ArrayList<>(shard.nodes());
    wanted.addAll(Objects.requireNonNullElse(shard.joining(), List.of()));
    wanted.removeAll(Objects.requireNonNullElse(shard.leaving(), List.of()));
    return wanted;
  }

  private static boolean isSettled(ShardJson shard) {
    return shard.joining() == null && shard.leaving() == null;
  }

  private Optional<List<ShardJson>> shards(ProcessMember asked) {
    return send(HttpRequest.newBuilder(asked.rest("/v1/cluster")), false)
        .map(body -> Json.read(body, ClusterResponse.class, "answer").shards());
  }

  /** The answer; empty where a fault explains that there is none. */
  private Optional<byte[]> send(HttpRequest.Builder request, boolean mayBeRenamed) {
    try {
      HttpResponse<byte[]> response =
          http.send(request.timeout(PATIENCE).build(), BodyHandlers.ofByteArray());
      if (response.statusCode() < 300) {
        return Optional.of(response.body());
      }
      Problem problem = Json.read(response.body(), Problem.class, "problem");
      ErrorCode code = ErrorHeader.parse(problem.code()).orElseThrow();
      if (!mayBeRenamed || code != ErrorCode.UNKNOWN_COLLECTION) {
        assertThat(code).as(problem.detail()).isIn(EXPECTED);
      }
      return Optional.empty();
    } catch (IOException e) {
      // The node is killed, or stands still.
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
