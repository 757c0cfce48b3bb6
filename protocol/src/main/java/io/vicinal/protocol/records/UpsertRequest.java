package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.VectorRecord;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Records to insert or replace over REST: {@code {"records": [{"id": 1, "vectors": …}]}}.
 *
 * @param records as {@link RecordCodec} reads them
 * @param embed for each vector field that they lack, the string column to embed into it
 * @param models for some vector fields, the model that has made the vectors of this write
 */
public record UpsertRequest(
    List<JsonNode> records,
    @Nullable Map<String, String> embed,
    @Nullable Map<String, String> models) {
  /** Refuses a request without records. */
  public UpsertRequest {
    records = Required.elements(records, "records");
  }

  /** The records, read. */
  public List<VectorRecord> decode(RecordCodec codec) {
    return IntStream.range(0, records.size())
        .mapToObj(i -> codec.decode(records.get(i), "records[" + i + "]"))
        .toList();
  }
}
