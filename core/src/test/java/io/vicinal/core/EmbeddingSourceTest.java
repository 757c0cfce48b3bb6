package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.SourceProperties;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the engine, which has no model, does to keep vectors with their texts. */
class EmbeddingSourceTest {
  private static final DenseVector VECTOR = DenseVector.of(1, 2);
  private static final VectorField FIELD = VectorField.of("v", 2, Metric.DOT).asNullable();
  private static final CollectionSchema PLAIN =
      new CollectionSchema(
          IdType.INT64, List.of(FIELD), List.of(new Attribute("title", ScalarType.STRING)));

  @Test
  void refusesATextWithoutItsVector(@TempDir Path folder) {
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      VectorCollection films =
          database.createCollection(
              CollectionSpec.of("films", new EmbeddingSource("v", "title", "m").applyTo(PLAIN)));
      List<VectorRecord> valid =
          List.of(film(1, "Up", Map.of("v", VECTOR)), film(2, " ", Map.of()));
      films.upsert(valid);
      VectorRecord text = film(1, "Heat", Map.of());

      for (Mutation change :
          List.of(
              new Mutation.Upsert(text),
              new Mutation.Patch(text),
              new Mutation.Merge(text),
              new Mutation.Patch(film(1, "", Map.of())))) {
        assertThatThrownBy(() -> films.write(List.of(change)))
            .hasMessageContainingAll("'title' of record 1 without 'v'", "model 'm'");
      }
      assertThat(both(films)).isEqualTo(valid);
    }
  }

  @Test
  void removesTheModeWithTheSource() {
    Map<String, String> lenient =
        Map.of("vicinal.embedding.v.source", "title", "vicinal.embedding.v.mode", "lenient");
    CollectionSchema declared = PLAIN.withLayout(PLAIN.layout().withProperties(lenient));

    assertThat(SourceProperties.removeAll(declared).layout().properties()).isEmpty();
  }

  @Test
  void clearsAVectorThatTheWriterOfANewTextDoesNotKnow(@TempDir Path folder) {
    List<VectorRecord> expected =
        List.of(film(1, "Heat", Map.of()), film(2, "Up", Map.of("w", VECTOR)));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      VectorCollection earlier = database.createCollection(CollectionSpec.of("films", PLAIN));
      VectorCollection later =
          database.alterCollection(
              "films",
              schema ->
                  new EmbeddingSource("w", "title", "m")
                      .applyTo(schema.withColumns(List.of(FIELD.named("w")))));
      later.upsert(List.of(film(1, "Up", Map.of("w", VECTOR)), film(2, "Up", Map.of("w", VECTOR))));
      later.flush();

      earlier.write(
          List.of(
              new Mutation.Patch(film(1, "Up", Map.of())),
              new Mutation.Patch(film(1, "Heat", Map.of())),
              new Mutation.Merge(film(2, "Up", Map.of()))));

      assertThat(both(later)).isEqualTo(expected);
    }
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      assertThat(both(database.collection("films"))).isEqualTo(expected);
      assertThat(EmbeddingSource.allIn(database.collection("films").schema()))
          .containsExactly(new EmbeddingSource("w", "title", "m"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"title", "wikipedia"})
  void ignoresAUsersOwnNoteOfASource(String note, @TempDir Path folder) {
    Map<String, String> properties = Map.of("embedding.v.source", note, "embedding.v.model", "m");
    CollectionSchema noted = PLAIN.withLayout(PLAIN.layout().withProperties(properties));
    try (EmbeddedDatabase database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT)) {
      VectorCollection films = database.createCollection(CollectionSpec.of("films", noted));
      films.upsert(List.of(film(1, "Up", Map.of())));

      assertThat(EmbeddingSource.allIn(films.schema())).isEmpty();
      assertThat(films.schema().layout().properties()).isEqualTo(properties);
    }
  }

  private static List<VectorRecord> both(VectorCollection films) {
    return films.get(List.of(RecordId.of(1), RecordId.of(2)), Projection.ALL);
  }

  private static VectorRecord film(long id, String title, Map<String, DenseVector> vectors) {
    return new VectorRecord(RecordId.of(id), vectors, Map.of("title", title));
  }
}
