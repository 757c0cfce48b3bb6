package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.protocol.json.Required;
import java.util.List;

/** A request for dense vectors as a binary matrix: {@code {"field": "plot", "ids": [1, 2]}}. */
public record VectorsRequest(String field, List<JsonNode> ids) {
  /** Refuses a request without field or ids, and ids that are null. */
  public VectorsRequest {
    field = Required.present(field, "field");
    ids = Required.nodes(ids, "ids");
  }
}
