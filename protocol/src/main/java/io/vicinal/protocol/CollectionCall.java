package io.vicinal.protocol;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.search.ReadOptionsJson;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The body of a Flight action that has a REST route too: the route's body, with the keys {@code
 * collection} and {@code read} for what REST has in the URL.
 *
 * @param collection its name
 * @param read how it is read; by the defaults if absent
 * @param document the other keys
 */
public record CollectionCall<T>(String collection, @Nullable ReadOptionsJson read, T document) {
  private static final List<String> OWN_KEYS = List.of("collection", "read");

  private record Target(String collection, @Nullable ReadOptionsJson read) {
    Target {
      collection = Required.present(collection, "collection");
    }
  }

  /** Reads what a client sent. */
  public static <T> CollectionCall<T> parse(byte[] body, Class<T> type) {
    JsonNode json = Json.readRequest(body, JsonNode.class, "body");
    if (!(json instanceof ObjectNode keys)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "body: " + Json.show(json) + "; expected a JSON object");
    }
    Target target =
        Json.read(
            keys.objectNode().<ObjectNode>setAll(keys).retain(OWN_KEYS), Target.class, "body");
    return new CollectionCall<>(
        target.collection(), target.read(), Json.read(keys.remove(OWN_KEYS), type, "body"));
  }

  /** The inverse of {@link #parse}. */
  public byte[] encode() {
    ObjectNode keys = (ObjectNode) Json.writeTree(new Target(collection, read));
    return Json.write(keys.setAll((ObjectNode) Json.writeTree(document)));
  }

  /** The collection, with the read options. */
  public VectorCollection collectionIn(Function<String, VectorCollection> collections) {
    VectorCollection found = collections.apply(collection);
    return read == null ? found : found.reading(read.toOptions());
  }
}
