package io.vicinal.langchain4j;

import static dev.langchain4j.store.embedding.filter.MetadataFilterBuilder.metadataKey;

import dev.langchain4j.data.document.Metadata;
import dev.langchain4j.data.segment.TextSegment;
import dev.langchain4j.model.embedding.EmbeddingModel;
import dev.langchain4j.store.embedding.EmbeddingSearchRequest;
import dev.langchain4j.store.embedding.EmbeddingStore;
import io.vicinal.client.RemoteDatabase;
import java.util.List;

/** The example of the page on LangChain4j. */
final class ManualExample {
  private ManualExample() {}

  static String run(String uri, EmbeddingModel model) {
    try (RemoteDatabase database = RemoteDatabase.connect(uri)) {
      EmbeddingStore<TextSegment> store =
          VicinalEmbeddingStore.builder(database, "articles").build();

      List<TextSegment> segments =
          List.of(
              TextSegment.from("How to prime a pump", new Metadata().put("year", 2018)),
              TextSegment.from("How to repair a pump", new Metadata().put("year", 2024)));
      store.addAll(model.embedAll(segments).content(), segments);

      EmbeddingSearchRequest request =
          EmbeddingSearchRequest.builder()
              .queryEmbedding(model.embed("prime a pump").content())
              .filter(metadataKey("year").isGreaterThanOrEqualTo(2020))
              .build();
      return store.search(request).matches().get(0).embedded().text();
    }
  }
}
