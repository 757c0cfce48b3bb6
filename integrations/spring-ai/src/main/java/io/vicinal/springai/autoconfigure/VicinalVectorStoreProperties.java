package io.vicinal.springai.autoconfigure;

import io.vicinal.api.Metric;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.springai.VicinalVectorStore;
import io.vicinal.stores.StoreLayout;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Holds the properties under {@code spring.ai.vectorstore.vicinal}. An unknown property stops the
 * application, because a misspelled name would otherwise select a default.
 *
 * @param uri the address of a node, or of several nodes of one cluster
 * @param apiKey sent with every request; a blank key counts as none
 * @param requestTimeout the limit for one request, if not the client's default
 * @param initializeSchema whether the first write creates the collection
 * @param metric of a new collection; by default, cosine
 */
@ConfigurationProperties(prefix = "spring.ai.vectorstore.vicinal", ignoreUnknownFields = false)
record VicinalVectorStoreProperties(
    @DefaultValue("grpc://127.0.0.1:8741") String uri,
    @Nullable String apiKey,
    @Nullable Duration requestTimeout,
    @DefaultValue(VicinalVectorStore.DEFAULT_COLLECTION) String collectionName,
    boolean initializeSchema,
    @DefaultValue Columns columns,
    @Nullable Metric metric) {

  /** Names the columns that are not metadata. The vector's is needed if there are several. */
  record Columns(@DefaultValue(StoreLayout.TEXT) String text, @Nullable String vector) {}

  ConnectionOptions connection() {
    ConnectionOptions options = ConnectionOptions.of(uri);
    if (apiKey != null && !apiKey.isBlank()) {
      options = options.withApiKey(apiKey);
    }
    return requestTimeout == null ? options : options.withRequestTimeout(requestTimeout);
  }

  /** Leaves out the API key. */
  @Override
  public String toString() {
    return "collection '%s' at %s".formatted(collectionName, uri);
  }
}
