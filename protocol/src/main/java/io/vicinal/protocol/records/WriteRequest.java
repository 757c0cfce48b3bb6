package io.vicinal.protocol.records;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.transaction.TransactionReference;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Changes to make over REST, all or none of them: {@code {"changes": [{"upsert": {"id": 1, …}},
 * {"delete": 2}]}}.
 *
 * @param changes in the order in which they are made
 * @param transaction which one they are, if they are to be made only once
 * @param embed for each vector field that they lack, the string column to embed into it
 * @param models for some vector fields, the model that has made the vectors of this write
 */
public record WriteRequest(
    List<ChangeJson> changes,
    @Nullable TransactionReference transaction,
    @Nullable Map<String, String> embed,
    @Nullable Map<String, String> models) {
  /** Refuses a request without changes, and changes that are null. */
  public WriteRequest {
    changes = Required.elements(changes, "changes");
  }

  /** The changes, read. */
  public List<Mutation> decode(CollectionSchema schema) {
    RecordCodec codec = new RecordCodec(schema);
    return IntStream.range(0, changes.size())
        .mapToObj(i -> changes.get(i).decode(codec, schema, "changes[" + i + "]"))
        .toList();
  }
}
