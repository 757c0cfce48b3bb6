package io.vicinal.cluster.job;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import io.vicinal.cluster.peer.Peers;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.cluster.JobResponse.Listing;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * The jobs of all nodes. They are not replicated: the node that runs a job answers for it, so jobs
 * can be watched and cancelled without a majority. Thread safe.
 *
 * @param nodes the names of the cluster's nodes
 */
public record Jobs(LocalJobs local, Supplier<List<String>> nodes, Peers peers) {
  private static final long TIMEOUT_SECONDS = 10;

  /**
   * The body of {@link Kind#JOBS}.
   *
   * @param id of the only job that is wanted; empty for all
   */
  record Query(String id, boolean cancel) {}

  /** Those of all nodes that answer. */
  public Listing list() {
    Map<String, CompletableFuture<Optional<List<JobResponse>>>> answers = new TreeMap<>();
    nodes.get().stream()
        .filter(this::isPeer)
        .forEach(node -> answers.put(node, ask(node, new Query("", false))));
    List<JobResponse> jobs = new ArrayList<>(local.list());
    List<String> unavailable = new ArrayList<>();
    answers.forEach(
        (node, answer) -> answer.join().ifPresentOrElse(jobs::addAll, () -> unavailable.add(node)));
    jobs.sort(Comparator.comparing(job -> Instant.parse(job.createdAt())));
    return new Listing(jobs, unavailable);
  }

  /**
   * The job of an id.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_JOB}, or {@link ErrorCode#UNAVAILABLE} if its
   *     node does not answer
   */
  public JobResponse find(String id) {
    return one(new Query(id, false));
  }

  /** Asks a job to stop, and returns as {@link #find} does. It may still succeed. */
  public JobResponse cancel(String id) {
    return one(new Query(id, true));
  }

  private JobResponse one(Query query) {
    String node = LocalJobs.nodeOf(query.id());
    Optional<List<JobResponse>> answer =
        isPeer(node) ? ask(node, query).join() : Optional.of(select(query));
    if (answer.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          "node '" + node + "', which has job " + query.id() + ", does not answer; try again");
    }
    if (query.id().isEmpty() || answer.get().isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_JOB,
          "no job '"
              + query.id()
              + "'; expected one of the last "
              + LocalJobs.MOST_REMEMBERED
              + " of a node, as 'vicinal jobs list' shows them");
    }
    return answer.get().get(0);
  }

  private boolean isPeer(String node) {
    return !node.equals(local.node()) && nodes.get().contains(node);
  }

  /** Empty if the node does not answer. One of a release without jobs has none. */
  private CompletableFuture<Optional<List<JobResponse>>> ask(String node, Query query) {
    PeerRequest request = new PeerRequest(Kind.JOBS, new UUID(0, 0), PeerJson.encode(query));
    return peers
        .ask(node, request.encode())
        .thenApply(bytes -> Optional.of(PeerJson.decode(bytes, Listing.class).jobs()))
        .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
        .exceptionally(
            e -> PeerRequest.isUnknownKind(e) ? Optional.of(List.of()) : Optional.empty());
  }

  /** Answers the request of another node. */
  public ByteBuffer answer(ByteBuffer body) {
    return PeerJson.encode(new Listing(select(PeerJson.decode(body, Query.class)), List.of()));
  }

  private List<JobResponse> select(Query query) {
    if (query.cancel()) {
      local.cancel(query.id());
    }
    return local.list().stream()
        .filter(job -> query.id().isEmpty() || job.id().equals(query.id()))
        .toList();
  }
}
