package io.vicinal.springai.autoconfigure;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.Metric;
import io.vicinal.api.VicinalException;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.springai.VicinalVectorStore;
import io.vicinal.stores.StoreLayout;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.bind.UnboundConfigurationPropertiesException;
import org.springframework.boot.context.properties.bind.handler.NoUnboundElementsBindHandler;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.UnboundElementsSourceFilter;
import org.springframework.core.env.Environment;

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
@ConfigurationProperties(VicinalVectorStoreProperties.PREFIX)
record VicinalVectorStoreProperties(
    @DefaultValue("grpc://127.0.0.1:8741") String uri,
    @Nullable String apiKey,
    @Nullable Duration requestTimeout,
    @DefaultValue(VicinalVectorStore.DEFAULT_COLLECTION) String collectionName,
    boolean initializeSchema,
    @DefaultValue Columns columns,
    @Nullable Metric metric) {

  static final String PREFIX = "spring.ai.vectorstore.vicinal";

  /** Names the columns that are not metadata. The vector's is needed if there are several. */
  record Columns(@DefaultValue(StoreLayout.TEXT) String text, @Nullable String vector) {}

  /** Spring Boot's own check would print an unknown property's value, which may be the API key. */
  static void requireKnownNames(Environment environment) {
    BindHandler strict =
        new NoUnboundElementsBindHandler(BindHandler.DEFAULT, new UnboundElementsSourceFilter());
    try {
      Binder.get(environment).bind(PREFIX, Bindable.of(VicinalVectorStoreProperties.class), strict);
    } catch (BindException e) {
      if (!(e.getCause() instanceof UnboundConfigurationPropertiesException unknown)) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot start with the unknown properties %s; correct their names or remove them"
              .formatted(
                  unknown.getUnboundProperties().stream()
                      .map(ConfigurationProperty::getName)
                      .toList()));
    }
  }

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
