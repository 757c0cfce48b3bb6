package io.vicinal.flink.functions;

/** What is known of the safety of one call's vectors if they vary; see {@link RetractionCheck}. */
enum EndpointUse {
  /** Nothing: an endpoint is refused. */
  UNCHECKED,
  /** Flink has analyzed the updates, but nobody the conditions: an endpoint is refused. */
  ANALYZED,
  /** Flink has analyzed the updates, and a sink checks the conditions on the way to it. */
  CHECKED,
  /** No retraction reaches the call, or the user answers for the conditions. */
  SAFE
}
