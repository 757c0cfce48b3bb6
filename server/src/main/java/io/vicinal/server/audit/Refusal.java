package io.vicinal.server.audit;

import java.util.Locale;

/** Why a request was denied access. */
public enum Refusal {
  /** It has no bearer token. */
  NO_KEY,
  /** Its key was never made, or was revoked. */
  UNKNOWN_KEY,
  /** Its key has expired, or the overlap of a rotation is over. */
  EXPIRED_KEY,
  /** Its key lacks the role or the collection. */
  FORBIDDEN,
  /** Its key is over the rate limit. */
  RATE_LIMITED,
  /** A page of another site sent it. */
  FOREIGN_ORIGIN;

  /** As logs and metrics have it. */
  public String label() {
    return name().toLowerCase(Locale.ROOT);
  }
}
