package io.vicinal.cluster.job;

import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.cluster.peer.PeerJson;
import io.vicinal.cluster.peer.PeerRequest;
import io.vicinal.cluster.peer.PeerRequest.Kind;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Checks that all other nodes have an embedding model. Once a field has that model, a node without
 * it would refuse every write of the text. Thread safe.
 */
public record ModelPreflight(Jobs jobs) {
  private static final long TIMEOUT_SECONDS = 10;

  /** The answer to {@link Kind#MODELS}. */
  record Models(List<String> names) {}

  /**
   * Asks each other node.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if one lacks the model; {@link
   *     ErrorCode#UNAVAILABLE} if one does not answer
   */
  public void require(EmbeddingModel model) {
    for (String node : jobs.nodes().get()) {
      if (!node.equals(jobs.local().node()) && modelsOf(node).stream().noneMatch(model::isNamed)) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            ("Cannot change the model: node '%s' lacks '%s'; put its folder into that node's"
                    + " directory embedding.models, and restart the node")
                .formatted(node, model.name()));
      }
    }
  }

  private List<String> modelsOf(String node) {
    PeerRequest request = new PeerRequest(Kind.MODELS, new UUID(0, 0), ByteBuffer.allocate(0));
    try {
      return jobs.peers()
          .ask(node, request.encode())
          .thenApply(bytes -> PeerJson.decode(bytes, Models.class).names())
          .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      String failure = "Cannot change the model: node '" + node + "' ";
      throw PeerRequest.isUnknownKind(e)
          ? new VicinalException(
              ErrorCode.INVALID_ARGUMENT, failure + "runs a release before 0.4.0; upgrade it", e)
          : new VicinalException(
              ErrorCode.UNAVAILABLE,
              failure + "does not say which models it has; try again when it is up",
              e);
    }
  }

  /** Answers the request of another node. */
  public ByteBuffer answer() {
    return PeerJson.encode(
        new Models(
            jobs.local()
                .models()
                .orElseThrow(
                    () -> new VicinalException(ErrorCode.UNAVAILABLE, "the node is starting"))));
  }
}
