package io.vicinal.kafka.embed;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.kafka.options.EmbedOptions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class EmbeddingTest {
  @Test
  void namesTheModelOfALenientSourceOnlyIfAnOptionEmbedsIt() {
    String model = EmbeddingSource.BUILT_IN_MODEL;
    CollectionSchema plain =
        new CollectionSchema(
            IdType.STRING,
            List.of(VectorField.of("v", 384, Metric.DOT)),
            List.of(new Attribute("title", ScalarType.STRING)));
    Map<String, String> properties =
        Map.of(
            "embedding.v.model",
            model,
            "vicinal.embedding.v.source",
            "title",
            "vicinal.embedding.v.mode",
            "lenient");
    CollectionSchema schema = plain.withLayout(plain.layout().withProperties(properties));
    EmbedOptions options = new EmbedOptions(Map.of("v", "title"), model, 1, Optional.empty());

    try (Embedding with = new Embedding(options, () -> {});
        Embedding without = new Embedding(EmbedOptions.NONE, () -> {})) {
      assertThat(with.models(schema)).isEqualTo(Map.of("v", model));
      assertThat(without.models(schema)).isEmpty();
    }
  }
}
