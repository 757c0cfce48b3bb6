package io.vicinal.embedding.endpoint;

import java.net.URI;

/** Describes a reranking model behind an endpoint, as an {@link EndpointFile} does. */
public record RerankEndpoint(
    URI url, KeySource key, String model, Api api, Endpoint.Limits limits) {

  /** The shapes of requests that servers take. */
  public enum Api {
    /** That of Cohere, which Jina, vLLM and llama.cpp share. */
    COHERE,
    /** That of Hugging Face's Text Embeddings Inference. */
    TEI
  }

  EndpointTarget target() {
    return new EndpointTarget(url, key, model, "rerank");
  }
}
