package io.vicinal.embedding.endpoint;

/** Stands for an endpoint's response to one request: its body, or its refusal. */
sealed interface Reply permits Reply.Body, Refusal {

  /** That of a response with the status 200. */
  @SuppressWarnings("ArrayRecordComponent") // Never compared, and passed on without a copy.
  record Body(byte[] bytes) implements Reply {}
}
