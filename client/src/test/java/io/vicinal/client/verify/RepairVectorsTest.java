package io.vicinal.client.verify;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class RepairVectorsTest {
  private static final CollectionSchema CHUNKS =
      new EmbeddingSource("v", "body", "model")
          .applyTo(
              Chunking.withDigests(
                  Chunking.of("body", "v")
                      .chunks(
                          CollectionSchema.ofTable(
                              List.of(
                                  new Attribute("doc", ScalarType.STRING),
                                  new Attribute("body", ScalarType.STRING),
                                  VectorField.of("v", 2, Metric.EUCLIDEAN).asNullable()),
                              List.of("doc")),
                          "chunk")));

  @Test
  void embedsAMovedTextWhoseDigestDoesNotFit() {
    assertThat(embeddedAfterAMove(CHUNKS)).containsExactly("moved");
  }

  @Test
  void needsNoFittingDigestAfterAChangeOfModel() {
    SchemaChange succession =
        new SchemaChange.SetProperty(
            ColumnProperties.replaces("v"), Optional.of(FieldSuccession.DROPPED));

    assertThat(embeddedAfterAMove(SchemaChange.applyAll(CHUNKS, List.of(succession)))).isEmpty();
  }

  private static List<String> embeddedAfterAMove(CollectionSchema schema) {
    VectorRecord stored =
        new VectorRecord(
            RecordId.of(0),
            Map.of("v", DenseVector.of(1, 2)),
            Map.of("body", "moved", Chunking.DIGEST, 7L));
    VectorRecord row = new VectorRecord(RecordId.of(1), Map.of(), Map.of("body", "moved"));
    ComparedColumns columns =
        new ComparedColumns(List.of("body"), new TreeMap<>(Map.of("v", "body")));
    List<String> embedded = new ArrayList<>();
    RepairVectors.Embedder recording =
        (field, texts) -> {
          embedded.addAll(texts);
          return List.of();
        };
    new RepairVectors(schema, columns, recording).embed(List.of(row), Map.of(stored.id(), stored));
    return embedded;
  }
}
