package io.vicinal.embedding.endpoint;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextScorer;
import java.nio.FloatBuffer;
import java.time.Clock;
import java.util.BitSet;
import java.util.List;

/**
 * Has an endpoint score texts. What may pass, such as an outage, is {@code UNAVAILABLE} or {@code
 * OVERLOADED}, and any other failure is {@code INVALID_CONFIGURATION}. Thread-safe.
 */
public final class RerankClient implements TextScorer {

  private static final String CHECK_API =
      ". Check '%s' and '%s' in %s"
          .formatted(EndpointFile.URL, EndpointFile.API, EndpointFile.NAME);

  private final RerankEndpoint endpoint;
  private final EndpointCalls calls;

  /** Connects at the first call. */
  public RerankClient(RerankEndpoint endpoint, Clock clock) {
    this.endpoint = endpoint;
    this.calls = new EndpointCalls(endpoint.target(), clock);
  }

  @Override
  public float[] score(String query, List<String> texts) {
    Endpoint.Limits limits = endpoint.limits();
    String asked = query.isEmpty() ? " " : Inputs.beginning(query, limits.textBytes());
    FloatBuffer scores = FloatBuffer.allocate(texts.size());
    // Truncation is not reported: unlike a vector, a score is not stored.
    for (List<String> inputs : Inputs.ofRequests(texts, "", limits, truncated -> {})) {
      String request = request(asked, inputs);
      // Some servers echo the texts, with up to six bytes for a character.
      long mostBytes = (1 << 20) + 6L * request.length();
      Reply reply = calls.post(request, mostBytes, limits.timeout());
      if (reply instanceof Refusal refusal) {
        throw wrong(
            "is %d, \"%s\". Check '%s', '%s', '%s' and '%s' in %s"
                .formatted(
                    refusal.status(),
                    refusal.said(),
                    EndpointFile.API,
                    EndpointFile.MODEL,
                    EndpointFile.MAX_TEXTS,
                    EndpointFile.MAX_TEXT_BYTES,
                    EndpointFile.NAME));
      }
      scores.put(scores(EmbeddingsJson.parse(((Reply.Body) reply).bytes()), inputs.size()));
    }
    calls.noteSuccess();
    return scores.array();
  }

  private String request(String query, List<String> inputs) {
    ObjectNode request = JsonNodeFactory.instance.objectNode().put("query", query);
    if (endpoint.api() == RerankEndpoint.Api.TEI) {
      inputs.forEach(request.put("truncate", true).putArray("texts")::add);
    } else {
      inputs.forEach(request.put("model", endpoint.model()).putArray("documents")::add);
    }
    return request.toString();
  }

  /** The scores in the order of the inputs. A response lists the best first. */
  private float[] scores(JsonNode response, int inputs) {
    boolean isTei = endpoint.api() == RerankEndpoint.Api.TEI;
    JsonNode results = isTei ? response : response.path("results");
    if (!results.isArray() || results.size() != inputs) {
      throw wrong(
          "has %s; expected %d scores"
                  .formatted(
                      results.isArray() ? results.size() + " results" : "no list of results",
                      inputs)
              + CHECK_API);
    }
    String key = isTei ? "score" : "relevance_score";
    float[] scores = new float[inputs];
    BitSet seen = new BitSet(inputs);
    for (JsonNode result : results) {
      int index = result.path("index").isInt() ? result.get("index").intValue() : -1;
      if (index < 0 || index >= inputs || seen.get(index)) {
        throw wrong("does not have each 'index' of 0 to %d once".formatted(inputs - 1) + CHECK_API);
      }
      seen.set(index);
      scores[index] = result.path(key).isNumber() ? result.get(key).floatValue() : Float.NaN;
      if (!Float.isFinite(scores[index])) {
        throw wrong("has no finite '%s' at index %d".formatted(key, index) + CHECK_API);
      }
    }
    return scores;
  }

  private VicinalException wrong(String problem) {
    return endpoint.target().failure(ErrorCode.INVALID_CONFIGURATION, "the response " + problem);
  }
}
