package io.vicinal.core.engine.admission;

import static io.vicinal.testkit.Refusal.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.DatabaseOptions;
import io.vicinal.core.EmbeddedDatabase;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PlaceholderValidatorTest {
  private static final String UNCHANGED = PlaceholderProperty.DEBEZIUM;
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
          List.of(
              new Attribute("body", ScalarType.STRING),
              new Attribute("extra", ScalarType.JSON),
              new Attribute("tags", new ListType(ScalarType.STRING)),
              new Attribute(
                  "labels", new AttributeType.Map(ScalarType.STRING, ScalarType.STRING, true))));

  private EmbeddedDatabase database;

  @BeforeEach
  void open(@TempDir Path directory) {
    database = EmbeddedDatabase.open(directory, DatabaseOptions.DEFAULT);
    database.createCollection(CollectionSpec.of("manuals", SCHEMA));
  }

  @AfterEach
  void close() {
    database.close();
  }

  @Test
  void refusesTheNamedPlaceholderInAnyAttributeAndKeepsTheRecord() {
    VectorCollection manuals = withProperties(Map.of(PlaceholderProperty.NAME, UNCHANGED));
    VectorRecord stored = record(7, "body", "See " + UNCHANGED);
    manuals.upsert(List.of(stored));

    Map.<String, Object>of(
            "extra",
            '"' + UNCHANGED + '"',
            "body",
            UNCHANGED,
            "tags",
            List.of("a", UNCHANGED),
            "labels",
            Map.of("a", UNCHANGED))
        .forEach((column, value) -> {
          VectorRecord row = record(7, column, value);
          for (Mutation change : List.of(new Mutation.Upsert(row), new Mutation.Patch(row))) {
            Mutation sound = new Mutation.Upsert(record(6, "tags", List.of("b")));
            assertRefused(
                ErrorCode.INVALID_RECORD,
                () -> manuals.write(List.of(sound, change)),
                "record 7",
                "'" + column + "'",
                "REPLICA IDENTITY FULL");
            assertRefused(
                ErrorCode.INVALID_RECORD,
                () -> validateAsBatch(manuals.schema(), List.of(sound, change)),
                "record 7",
                "'" + column + "'");
          }
        });

    assertThat(read(manuals)).containsExactly(stored);
  }

  @Test
  void storesThePlaceholderOnceThePropertyIsUnset() {
    VectorRecord row = record(7, "body", "n/a");
    VectorCollection strict = withProperties(Map.of(PlaceholderProperty.NAME, "n/a"));
    assertRefused(ErrorCode.INVALID_RECORD, () -> strict.upsert(List.of(row)), "unset");

    VectorCollection manuals = withProperties(Map.of());
    manuals.upsert(List.of(record(6, "body", UNCHANGED), row));

    assertThat(read(manuals)).containsExactly(record(6, "body", UNCHANGED), row);
  }

  /** As a node checks what comes in Arrow's columns, and was never a record. */
  private static void validateAsBatch(CollectionSchema schema, List<Mutation> changes) {
    try (RootAllocator allocator = new RootAllocator();
        VectorSchemaRoot batch = WriteBatches.of(schema).encode(changes, allocator)) {
      new BatchValidator(schema).validate(batch);
    }
  }

  private VectorCollection withProperties(Map<String, String> properties) {
    return database.alterCollection(
        "manuals", schema -> schema.withLayout(schema.layout().withProperties(properties)));
  }

  private static List<VectorRecord> read(VectorCollection manuals) {
    return manuals.get(List.of(RecordId.of(6), RecordId.of(7)), Projection.ALL);
  }

  private static VectorRecord record(long id, String column, Object value) {
    return new VectorRecord(
        RecordId.of(id), Map.of("v", DenseVector.of(1, 2)), Map.of(column, value));
  }
}
