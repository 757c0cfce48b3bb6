package io.vicinal.flink.connection;

import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.client.RemoteCollection;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.client.Retries;
import io.vicinal.client.RetryPolicy;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.json.Json;
import java.io.Serializable;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The collection that a job reads or writes.
 *
 * @param uri {@code grpc://host:port}
 * @param apiKey sent with every request, if there is one
 * @param collection its name
 * @param absent what to create if there is none of that name, as a JSON document
 */
public record Target(
    String uri, @Nullable String apiKey, String collection, @Nullable String absent)
    implements Serializable {
  /**
   * A target with a legal address.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} for another
   */
  public static Target of(
      String uri, @Nullable String apiKey, String collection, @Nullable CollectionSpec absent) {
    ConnectionOptions.of(uri);
    String document = absent == null ? null : Json.writeString(CollectionJson.of(absent));
    return new Target(uri, apiKey, collection, document);
  }

  /** How the node is reached. The client tries nothing again: see {@link Retries}. */
  public ConnectionOptions connection(Duration requestTimeout, int maxInFlight) {
    ConnectionOptions options =
        ConnectionOptions.of(uri)
            .withRetry(RetryPolicy.NONE)
            .withRequestTimeout(requestTimeout)
            .withMaxInFlight(maxInFlight);
    return apiKey == null ? options : options.withApiKey(apiKey);
  }

  /** The same, which is never created. */
  public Target existing() {
    return new Target(uri, apiKey, collection, null);
  }

  /** Whether a collection or an alias has a name. Nodes of earlier releases list no aliases. */
  public static boolean exists(RemoteDatabase database, String name) {
    if (database.collectionNames().contains(name)) {
      return true;
    }
    try {
      return name.indexOf('@') < 0 && database.collection(name).name().equals(name);
    } catch (VicinalException e) {
      return switch (e.code()) {
        // The latter two are for a name that the key may not see, or that nothing can have.
        case UNKNOWN_COLLECTION, FORBIDDEN, INVALID_ARGUMENT -> false;
        default -> throw e;
      };
    }
  }

  /** The collection, which is created first if it is to be. */
  RemoteCollection openIn(RemoteDatabase database) {
    if (absent == null || exists(database, collection)) {
      return database.collection(collection);
    }
    byte[] document = absent.getBytes(StandardCharsets.UTF_8);
    try {
      return database.createCollection(
          Json.read(document, CollectionJson.class, "collection").toSpec());
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.COLLECTION_EXISTS) {
        throw e;
      }
      // Another subtask was faster.
      return database.collection(collection);
    }
  }

  @Override
  public String toString() {
    return "collection '" + collection + "' at " + uri;
  }
}
