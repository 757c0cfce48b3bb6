package io.vicinal.operator;

import java.net.HttpURLConnection;
import org.jspecify.annotations.Nullable;

/** A node refused a request, or could not be asked. */
final class NodeException extends RuntimeException {
  private static final long serialVersionUID = 1;

  private final int status;

  NodeException(String message, @Nullable Throwable cause) {
    super(message, cause);
    this.status = 0;
  }

  /** A refusal with an HTTP status. */
  NodeException(int status, String message) {
    super(message);
    this.status = status;
  }

  boolean isNotFound() {
    return status == HttpURLConnection.HTTP_NOT_FOUND;
  }
}
