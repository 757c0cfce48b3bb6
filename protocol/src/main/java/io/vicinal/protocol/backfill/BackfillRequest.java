package io.vicinal.protocol.backfill;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Required;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the backfill of a vector field: {@code {"field": "v2"}}.
 *
 * @param field a vector field with a source
 * @param rate the most records per second, in place of the default pacing. The collection keeps it
 * @param estimate true to change nothing, and to answer with a {@link BackfillEstimate}
 */
public record BackfillRequest(String field, @Nullable Long rate, @Nullable Boolean estimate) {
  /** Refuses a request without a field, or with a rate below 1. */
  public BackfillRequest {
    field = Required.present(field, "field");
    if (rate != null && rate < 1) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "rate is " + rate + "; expected 1 or more records per second");
    }
  }

  /** Whether it asks only for the estimate. */
  public boolean wantsEstimate() {
    return Boolean.TRUE.equals(estimate);
  }
}
