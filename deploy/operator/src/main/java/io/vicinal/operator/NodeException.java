package io.vicinal.operator;

import org.jspecify.annotations.Nullable;

/** A node refused a request, or could not be asked. */
final class NodeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  NodeException(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
