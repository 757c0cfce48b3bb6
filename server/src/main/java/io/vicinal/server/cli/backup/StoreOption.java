package io.vicinal.server.cli.backup;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.cluster.JobResponse;
import io.vicinal.protocol.json.Json;
import io.vicinal.server.cli.connection.NodeClient;
import io.vicinal.server.cli.connection.NodeTarget;
import io.vicinal.server.cli.job.DetachOption;
import io.vicinal.server.cli.job.JobWatch;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The store of backups that a command is about, and the requests to it. */
final class StoreOption {
  @Option(
      names = "--store",
      paramLabel = "NAME",
      description =
          "The backup store: directory, s3, azure or gcs. Default: the first of these that the node"
              + " has.")
  private @Nullable String store;

  /** Lists backups, with their details if the node knows of those. */
  <T> T list(NodeTarget target, String path, Class<T> answer) {
    NodeClient client = target.client().patient();
    try {
      return client.get(with(path, "details=true"), answer);
    } catch (VicinalException e) {
      if (String.valueOf(e.getMessage()).startsWith("unknown query parameter 'details'")) {
        // A node of release 0.1 or 0.2.
        return client.get(at(path), answer);
      }
      throw e;
    }
  }

  /** The path with the store as its query. */
  String at(String path) {
    return store == null ? path : path + "?store=" + NodeTarget.encode(store);
  }

  /** The same for a request that is answered with its job. */
  String detached(String path) {
    return with(path, "wait=false");
  }

  private String with(String path, String parameter) {
    return at(path) + (store == null ? "?" : "&") + parameter;
  }

  /** Runs a job to its end. */
  <T> T post(NodeTarget target, String path, Object body, Class<T> answer) {
    JsonNode result = run(target, path, (client, uri) -> client.post(uri, body, JsonNode.class));
    return Json.readResponse(result, answer);
  }

  /** Starts a job; returns its result, or prints its id instead. */
  <T> Optional<T> post(
      NodeTarget target, DetachOption detach, String path, Object body, Class<T> answer) {
    if (!detach.isWanted()) {
      return Optional.of(post(target, path, body, answer));
    }
    target.print(target.client().post(detached(path), body, JobResponse.class).id());
    return Optional.empty();
  }

  /** Deletes a backup, and says so. */
  void delete(NodeTarget target, String path, String name) {
    run(target, path, (client, uri) -> client.delete(uri, JsonNode.class));
    target.print("deleted " + name);
  }

  private JsonNode run(
      NodeTarget target, String path, BiFunction<NodeClient, String, JsonNode> request) {
    NodeClient client = target.client();
    JobResponse job;
    try {
      job = Json.readResponse(request.apply(client, detached(path)), JobResponse.class);
    } catch (VicinalException e) {
      if (String.valueOf(e.getMessage()).startsWith("unknown query parameter 'wait'")) {
        // A node of release 0.1, which has no jobs.
        return request.apply(client.patient(), at(path));
      }
      throw e;
    }
    return JobWatch.awaitEnd(client, job, NodeTarget.isTerminal() ? target::warn : line -> {})
        .resultOrThrow();
  }
}
