package io.vicinal.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.ChunkDigest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Changes of a collection of chunks that would stop its writers, or outdate its vectors. */
class ChunkingChangesTest {
  private static final CollectionSchema SCHEMA =
      Chunking.of("body", "v")
          .withOffsets("from", "to")
          .chunks(
              CollectionSchema.ofTable(
                  List.of(
                      new Attribute("doc", ScalarType.INT64),
                      new Attribute("body", ScalarType.STRING),
                      VectorField.of("v", 1, Metric.EUCLIDEAN)),
                  List.of("doc")),
              "chunk");

  private final EmbeddedDatabase database;
  private final VectorCollection chunks;

  ChunkingChangesTest(@TempDir Path folder) {
    database = EmbeddedDatabase.open(folder, DatabaseOptions.DEFAULT);
    chunks = database.createCollection(CollectionSpec.of("chunks", SCHEMA));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void goesOnWithoutADroppedOffsetButNotWithoutItsText() {
    assertThat(Chunking.in(alter(new SchemaChange.Drop(List.of("from")))).flatMap(Chunking::start))
        .isEmpty();
    assertThatThrownBy(() -> alter(new SchemaChange.Drop(List.of("body"))))
        .hasMessageContainingAll("Cannot drop column 'body'", "'chunking.text'");
  }

  @ParameterizedTest
  @CsvSource({"chunking.tokens,5", "chunking.token,64", "chunking.vector,nope"})
  void refusesAWrongSetting(String name, String value) {
    assertThatThrownBy(() -> alter(new SchemaChange.SetProperty(name, Optional.of(value))))
        .hasMessageContainingAll("'" + name + "'", value);
  }

  @Test
  void patchesTheTextOfAChunkOnlyWithItsVector() {
    VectorRecord chunk = VectorRecord.of(RecordId.of("[1,0]"), "v", DenseVector.of(1));
    chunks.upsert(List.of(chunk));
    VectorRecord both = chunk.withAttributes(Map.of("body", "new"));

    assertThatThrownBy(() -> chunks.write(List.of(new Mutation.Patch(both.only(Set.of("body"))))))
        .hasMessageContainingAll("'body' of chunk", "whole document");
    assertThat(chunks.write(List.of(new Mutation.Patch(both))).upserted()).isEqualTo(1);
  }

  @Test
  void upsertsAnEditedTextOnlyWithAnotherVector() {
    long digest = new ChunkDigest(SCHEMA.vectorField("v"), "model").of("old", new float[] {1});
    BiFunction<String, Float, List<VectorRecord>> row =
        (text, component) ->
            List.of(
                VectorRecord.of(RecordId.of("[1,0]"), "v", DenseVector.of(component))
                    .withAttributes(Map.of("body", text, Chunking.DIGEST, digest)));
    database.collection("chunks").upsert(row.apply("old", 1f));
    alter(new SchemaChange.SetProperty(EmbeddingModel.property("v"), Optional.of("model")));
    VectorCollection named = database.collection("chunks");

    assertThatThrownBy(() -> named.upsert(row.apply("new", 1f)))
        .hasMessageContainingAll("text of chunk", "'v'", "whole document");
    assertThat(named.upsert(row.apply("old", 1f)).upserted()).isEqualTo(1);
    assertThat(named.upsert(row.apply("new", 2f)).upserted()).isEqualTo(1);
  }

  private CollectionSchema alter(SchemaChange change) {
    return database.updateSchema("chunks", List.of(change)).schema();
  }
}
