package io.vicinal.server.audit;

import io.vicinal.server.logging.Redaction;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What is known of a request before its body is read.
 *
 * @param kind how it counts for the audit log and the rate limit
 * @param method of HTTP or Flight, as in {@code POST} or {@code DO_ACTION}
 * @param target the path, or the type of a Flight action; otherwise empty
 * @param id by which client and node know it
 * @param client its IP address, which only a logged request needs
 * @param authorization the header of that name, if it has one
 */
public record ClientRequest(
    Kind kind,
    String method,
    String target,
    String id,
    Supplier<String> client,
    @Nullable String authorization) {
  /** How a request counts. */
  public enum Kind {
    /** It only reads, so it is no administration, whichever role it takes. */
    READ,
    /** It is administration if it takes the role admin. */
    COMMAND,
    /** The client sends batches of writes, which the rate limit counts in its place. */
    WRITE_STREAM,
    /** The same with batches of queries. */
    SEARCH_STREAM
  }

  /** Method and target. */
  String action() {
    return Redaction.of(target.isEmpty() ? method : method + " " + target, authorization);
  }

  /** Without the key. */
  @Override
  public String toString() {
    return method + " " + id;
  }
}
