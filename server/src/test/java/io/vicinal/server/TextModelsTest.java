package io.vicinal.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.testkit.BuiltInFolder;
import io.vicinal.testkit.ExactDatabase;
import io.vicinal.testkit.MockEndpoint;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares with the first component that sentence-transformers' encode_query gives. */
class TextModelsTest {
  private final Map<String, UUID> uuids = new HashMap<>();

  @Test
  void promptsQueriesByTheModelsAtTheRootOfAVolume(@TempDir Path volume) throws IOException {
    Files.createDirectory(volume.resolve("lost+found"));
    Files.createFile(volume.resolve(".DS_Store"));
    BuiltInFolder.create(volume.resolve("plain"));
    Files.write(volume.resolve("plain/onnx/model_unused.onnx"), new byte[2 << 20]);
    BuiltInFolder.create(volume.resolve("..data/prompted")).addPrompts();
    Files.createSymbolicLink(volume.resolve("prompted"), Path.of("..data/prompted"));

    try (TextModels models = new TextModels(this::uuidOf)) {
      models.loadAll(volume);

      assertThat(TextModels.estimateMemory(volume) >> 20).isEqualTo(173);
      assertFirstComponent(models, "moved@a859f33462e5", 0.05740f);
      assertFirstComponent(models, "prompted@f629118785d7", 0.05740f);
      assertFirstComponent(models, "plain@f629118785d7", 0.03324f);
    }
  }

  @Test
  void asksOnlyAnEndpointOfItsOwnDirectoryAndOnlyOnce(@TempDir Path volume) throws IOException {
    List<TextQuery> queries = Collections.nCopies(20, new TextQuery("tides"));
    try (MockEndpoint endpoint = MockEndpoint.start();
        TextModels models = new TextModels(this::uuidOf)) {
      Path folder = endpoint.folder(volume.resolve("hosted"));
      models.loadAll(volume);
      assertThat(TextModels.estimateMemory(volume)).isZero();
      CollectionSchema schema = BuiltInFolder.schema(3, "hosted@0c2d64809310");

      for (String foreign : List.of(endpoint.url(), folder.toString())) {
        assertThatThrownBy(() -> models.embed(BuiltInFolder.schema(3, foreign), "v", queries))
            .hasMessageContainingAll("lacks the model", "hosted@0c2d64809310");
      }
      endpoint.thenResponds(503, "{'error': 'loading'}", Map.of());
      assertThatThrownBy(() -> models.embed(schema, "v", queries))
          .hasMessageContaining("responded with 503, \"loading\"");
      assertThat(models.embed(schema, "v", queries))
          .hasSize(20)
          .containsOnly(DenseVector.of(MockEndpoint.vector("tides")));
      assertThat(endpoint.requests()).hasSize(2);
    }
  }

  @Test
  void aRetriedWriteSendsOnlyTheTextsThatWereNotEmbedded(@TempDir Path volume) throws IOException {
    try (MockEndpoint endpoint = MockEndpoint.start();
        TextModels models = new TextModels(this::uuidOf);
        VectorDatabase database = new ExactDatabase()) {
      endpoint.folder(volume.resolve("hosted"));
      models.loadAll(volume);
      CollectionSchema schema = BuiltInFolder.schema(3, "hosted@0c2d64809310");
      VectorCollection books = database.createCollection(CollectionSpec.of("books", schema));
      VectorCollection other = database.createCollection(CollectionSpec.of("other", schema));

      assertThat(models.of(database, books, "v").calls().apply(List.of("a"))).hasSize(1);
      assertThat(models.of(database, books, "v").calls().apply(List.of("a", "b")))
          .containsExactly(MockEndpoint.vector("a"), MockEndpoint.vector("b"));
      assertThat(models.of(database, other, "v").calls().apply(List.of("a"))).hasSize(1);

      assertThat(endpoint.inputs()).containsExactly(List.of("a"), List.of("b"), List.of("a"));

      uuids.put("books", UUID.randomUUID());
      assertThat(models.of(database, books, "v").calls().apply(List.of("a"))).hasSize(1);
      assertThat(endpoint.inputs()).as("after the collection was recreated").hasSize(4);
    }
  }

  private Optional<UUID> uuidOf(String collection) {
    return Optional.of(uuids.computeIfAbsent(collection, any -> UUID.randomUUID()));
  }

  private static void assertFirstComponent(TextModels models, String name, float expected) {
    List<TextQuery> query = List.of(new TextQuery("A man is eating food."));
    assertThat(models.embed(BuiltInFolder.schema(384, name), "v", query).get(0).toArray()[0])
        .as(name)
        .isCloseTo(expected, within(2e-5f));
  }
}
