package io.vicinal.core.engine;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;

/** Tells the remaining users of a collection why it was closed. */
public enum CloseReason {
  /** Its database was closed: it is there again when that is opened. */
  CLOSED(ErrorCode.UNAVAILABLE, "is closed"),
  /** Another has taken its place, and its name. */
  REPLACED(ErrorCode.UNAVAILABLE, "was altered or restored just now; try again"),
  /** Other nodes have it now. */
  MOVED(ErrorCode.UNAVAILABLE, "has moved to other nodes just now; try again"),
  /** Its records are in more shards now. */
  SPLIT(ErrorCode.SHARD_FROZEN, "was split just now; try again"),

  /** It is gone for ever. */
  DROPPED(ErrorCode.UNKNOWN_COLLECTION, "was dropped");

  private final ErrorCode code;
  private final String text;

  CloseReason(ErrorCode code, String text) {
    this.code = code;
    this.text = text;
  }

  /**
   * A new error for a call that comes too late.
   *
   * @param what has ended, as in "collection 'points'"
   */
  public VicinalException error(String what) {
    return new VicinalException(code, what + " " + text);
  }
}
