package io.vicinal.springai.autoconfigure;

import io.micrometer.observation.ObservationRegistry;
import io.vicinal.api.VectorDatabase;
import io.vicinal.client.RemoteDatabase;
import io.vicinal.springai.VicinalVectorStore;
import java.util.Optional;
import org.springframework.ai.embedding.BatchingStrategy;
import org.springframework.ai.embedding.EmbeddingModel;
import org.springframework.ai.vectorstore.SpringAIVectorStoreTypes;
import org.springframework.ai.vectorstore.observation.VectorStoreObservationConvention;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;

/**
 * Connects to a node, and provides a {@link VicinalVectorStore} on the application's {@link
 * EmbeddingModel}. An application's own {@link VectorDatabase} or store replaces that bean.
 */
@AutoConfiguration
@ConditionalOnProperty(
    name = SpringAIVectorStoreTypes.TYPE,
    havingValue = "vicinal",
    matchIfMissing = true)
@EnableConfigurationProperties(VicinalVectorStoreProperties.class)
public final class VicinalVectorStoreAutoConfiguration {
  VicinalVectorStoreAutoConfiguration(Environment environment) {
    VicinalVectorStoreProperties.requireKnownNames(environment);
  }

  @Bean
  @ConditionalOnMissingBean(VectorDatabase.class)
  RemoteDatabase vicinalDatabase(VicinalVectorStoreProperties properties) {
    return RemoteDatabase.connect(properties.connection());
  }

  @Bean
  @ConditionalOnMissingBean
  VicinalVectorStore vicinalVectorStore(
      VectorDatabase database,
      EmbeddingModel embeddingModel,
      VicinalVectorStoreProperties properties,
      ObjectProvider<BatchingStrategy> batching,
      ObjectProvider<ObservationRegistry> observations,
      ObjectProvider<VectorStoreObservationConvention> convention) {
    VicinalVectorStore.Builder builder =
        VicinalVectorStore.builder(database, embeddingModel)
            .collectionName(properties.collectionName())
            .initializeSchema(properties.initializeSchema())
            .textColumn(properties.columns().text());
    Optional.ofNullable(properties.columns().vector()).ifPresent(builder::vectorColumn);
    Optional.ofNullable(properties.metric()).ifPresent(builder::metric);
    batching.ifAvailable(builder::batchingStrategy);
    observations.ifUnique(builder::observationRegistry);
    convention.ifAvailable(builder::customObservationConvention);
    return builder.build();
  }
}
