package io.vicinal.protocol.transport;

/** Names the header with a warning about a request that succeeded. Older clients ignore it. */
public final class WarningHeader {
  /** Its value is a sentence for people. */
  public static final String NAME = "x-vicinal-warning";

  /** The key that takes its place in the result of a write over Flight. */
  public static final String KEY = "warning";

  private WarningHeader() {}
}
