package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Projection;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A request for a uniform sample of ids: {@code {"size": 100, "filter": "year > 2000"}}.
 *
 * @param size at most so many ids
 * @param filter a condition in SQL; none if absent
 */
public record SampleRequest(Integer size, @Nullable String filter) {
  private static final int MAX_SIZE = 10_000;

  /** Refuses a size that is absent or out of range. */
  public SampleRequest {
    if (Required.present(size, "size") < 1 || size > MAX_SIZE) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "size is " + size + "; expected 1 to " + MAX_SIZE);
    }
  }

  /** The scan of all ids that the sample is drawn from. */
  public ScanRequest toScan() {
    ScanRequest ids = ScanRequest.ALL.returning(Projection.ID_ONLY);
    return filter == null ? ids : ids.where(FilterParser.parse(filter));
  }

  /**
   * The sample.
   *
   * @param count the records that it was drawn from
   */
  public record Answer(long count, List<JsonNode> ids) {}
}
