package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.Projection;
import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Records to read over REST: {@code {"ids": [1, 2], "fields": ["title"]}}.
 *
 * @param ids absent ones are left out of the answer
 * @param fields what is returned beside the id; everything if absent
 */
public record GetRequest(List<JsonNode> ids, @Nullable Projection fields) {
  /** Refuses a request without ids, and ids that are null. */
  public GetRequest {
    ids = Required.nodes(ids, "ids");
  }

  /** What is returned beside the id. */
  public Projection projection() {
    return fields == null ? Projection.ALL : fields;
  }
}
