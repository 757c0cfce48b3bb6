package io.vicinal.server.access;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.core.access.ApiKey;
import io.vicinal.server.audit.AuditLog;
import io.vicinal.server.audit.Refusal;
import io.vicinal.server.flight.call.CallPermit;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;

/** What one request has shown to a gate. By default it has no rate limit and is not logged. */
@FunctionalInterface
interface Credential {
  /**
   * The key as it is now; empty where none is asked for.
   *
   * @throws VicinalException {@link ErrorCode#UNAUTHENTICATED} once it is revoked or has expired
   */
  Optional<ApiKey> key();

  /** See {@link CallPermit#reserveBatch}. */
  default long reserveBatch(long longestWait) {
    return 0;
  }

  /** See {@link CallPermit#refundBatch}. */
  default void refundBatch() {}

  /** Counts and logs a refusal of the request. */
  default void refused(Refusal reason, VicinalException error) {}

  /** See {@link AuditLog#administered}. */
  default void administered(String outcome, Supplier<JsonNode> body) {}

  /** See {@link AuditLog#deleted}. */
  default void deleted(String outcome, String collection, OptionalLong count) {}
}
