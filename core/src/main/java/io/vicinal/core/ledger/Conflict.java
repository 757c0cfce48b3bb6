package io.vicinal.core.ledger;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Optional;

/**
 * Why something that is in a log was refused when its turn came, on every replica alike.
 *
 * @param code of the error
 * @param message for whoever submitted it
 */
public record Conflict(ErrorCode code, String message) {
  static Optional<Conflict> of(ErrorCode code, String message) {
    return Optional.of(new Conflict(code, message));
  }

  /** The error that says so. */
  public VicinalException error() {
    return new VicinalException(code, message);
  }
}
