package io.vicinal.api.internal.search;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Rerank;
import io.vicinal.api.VicinalException;
import java.util.Optional;

/** Keeps an engine from ignoring the reranking of a request, which a node takes off beforehand. */
public final class RerankGuard {

  private RerankGuard() {}

  /** Throws {@link ErrorCode#INVALID_ARGUMENT} if a request still asks for reranking. */
  public static void requireAbsent(Optional<Rerank> rerank) {
    if (rerank.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("only a node reranks by the model '%s'; search without it, and score the hits with"
                  + " a Reranker of the module embedding")
              .formatted(rerank.get().model()));
    }
  }
}
