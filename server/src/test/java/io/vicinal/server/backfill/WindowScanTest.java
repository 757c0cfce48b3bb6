package io.vicinal.server.backfill;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.testkit.ExactDatabase;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

final class WindowScanTest {
  @Test
  void windowsContinueAScanUntilItEndsOrExpires() {
    CollectionSchema schema =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.INT64, false),
                new Attribute("text", ScalarType.STRING),
                VectorField.of("w", 2, Metric.COSINE).asNullable()),
            List.of("id"));
    AtomicLong now = new AtomicLong();
    try (VectorDatabase database = new ExactDatabase()) {
      VectorCollection collection = database.createCollection(CollectionSpec.of("texts", schema));
      for (int id = 0; id < 20; id++) {
        collection.upsert(
            List.of(
                new VectorRecord(
                    RecordId.of(id), Map.of(), Map.of("text", id + "x".repeat(1 << 19)))));
      }
      MissingVectors missing =
          new MissingVectors(collection, new EmbeddingSource("w", "text", "m"));
      try (WindowScan scan = new WindowScan(missing, new RefusedTexts(), now::incrementAndGet)) {
        assertThat(scan.next().idsByText.values()).hasSize(16);
        scan.closeIfExpired();
        assertThat(scan.next().idsByText.values()).hasSize(4);
        assertThat(scan.next().idsByText.values()).hasSize(16);
        now.addAndGet(100);
        scan.closeIfExpired();
        assertThat(scan.next().idsByText.values()).hasSize(16);
      }
    }
  }
}
