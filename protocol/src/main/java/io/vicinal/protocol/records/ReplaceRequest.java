package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.Mutation;
import io.vicinal.protocol.json.Required;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.IntStream;

/**
 * The new chunks of a document over REST: {@code {"document": "m-7", "chunks": [{"id": ["m-7", 0],
 * …}]}}.
 *
 * @param document its id, which is that of a chunk without the number
 * @param chunks as {@link RecordCodec} reads them; none removes the document
 */
public record ReplaceRequest(JsonNode document, List<JsonNode> chunks) {
  /** Refuses a request that lacks a key, and chunks that are null. */
  public ReplaceRequest {
    document = Required.present(document, "document");
    chunks = Required.elements(chunks, "chunks");
  }

  Mutation.Replace decode(
      RecordCodec codec, CollectionSchema schema, OptionalLong version, String place) {
    DocumentKey key = DocumentKey.of(schema);
    return new Mutation.Replace(
        key.chunk(IdCodec.decodeDocument(schema, document, place), 0),
        IntStream.range(0, chunks.size())
            .mapToObj(i -> codec.decode(chunks.get(i), place + ", chunks[" + i + "]"))
            .toList(),
        version);
  }
}
