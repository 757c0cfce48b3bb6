package io.vicinal.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The command of a DoPut whose changes bring text in place of vectors: {@code {"collection":
 * "manuals", "documents": true}} or {@code {"collection": "films", "embed": {"plot": "summary"}}}.
 * A path stands for a command with the first two keys.
 *
 * @param collection its name
 * @param writer as {@link WriterName} writes it; none if absent
 * @param documents true if the rows are whole documents, which the node splits into chunks
 * @param embed for each vector field that the rows lack, the string column to embed into it
 * @param models for some vector fields, the model that has made the vectors of this write
 */
public record PutCommand(
    String collection,
    @Nullable String writer,
    @Nullable Boolean documents,
    @Nullable Map<String, String> embed,
    @Nullable Map<String, String> models) {
  /** Refuses a request without a collection. */
  public PutCommand {
    collection = Required.present(collection, "collection");
  }

  /** The command in a descriptor; empty for a {@link StageCommand}. */
  public static Optional<PutCommand> parse(byte[] json) {
    JsonNode keys = Json.readRequest(json, JsonNode.class, "command");
    return !keys.has("stage") && (keys.has("documents") || keys.has("embed") || keys.has("models"))
        ? Optional.of(Json.read(keys, PutCommand.class, "command"))
        : Optional.empty();
  }
}
