package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Records to remove: {@code {"ids": [1, 2]}} or {@code {"filter": "year < 1950"}}.
 *
 * @param ids absent ones change nothing
 * @param filter a condition in SQL, in place of ids
 */
public record DeleteRequest(@Nullable List<JsonNode> ids, @Nullable String filter) {
  /** Refuses none and both, ids that are null, and an empty filter. */
  public DeleteRequest {
    if ((ids == null) == (filter == null)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "expected exactly one of the keys 'ids' and 'filter'");
    }
    ids = ids == null ? null : Required.nodes(ids, "ids");
    filter = filter == null ? null : Required.filter(filter);
  }

  /** Removes them. */
  public WriteResult applyTo(VectorCollection collection) {
    return filter != null
        ? collection.deleteWhere(FilterParser.parse(filter))
        : collection.delete(new IdCodec(collection.schema()).decode(Objects.requireNonNull(ids)));
  }
}
