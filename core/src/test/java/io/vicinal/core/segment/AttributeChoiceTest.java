package io.vicinal.core.segment;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.rows.Rows;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.junit.jupiter.api.Test;

class AttributeChoiceTest {
  private static final int ROWS = AttributeChoice.LEAST_ROWS;

  @Test
  void takesShortValuesThatFiltersCompare() {
    CollectionSchema schema =
        schema(
            List.of(
                new Attribute("prose", ScalarType.STRING),
                new Attribute("doc", ScalarType.JSON),
                new Attribute("blob", ScalarType.BINARY),
                new Attribute("empty", ScalarType.INT32),
                new Attribute("tags", new ListType(ScalarType.STRING)),
                new Attribute("n", ScalarType.INT64),
                new Attribute("name", ScalarType.STRING)));
    Map<String, Object> values =
        Map.of(
            "prose", "x".repeat(65),
            "doc", "1",
            "blob", ByteBuffer.allocate(1).asReadOnlyBuffer(),
            "tags", List.of("a", "b", "c"),
            "n", 1L,
            "name", "x".repeat(64));

    assertThat(chosen(schema, values, ROWS, 0)).containsExactly("n", "tags", "name");
    assertThat(chosen(schema, values, ROWS - 1, 0)).isEmpty();
  }

  @Test
  void takesThePartitionKeyAndThenAsManyAsTheSizeOfTheSegmentAllows() {
    List<String> names = IntStream.range(0, 40).mapToObj(i -> "a" + i).toList();
    CollectionSchema schema =
        schema(names.stream().map(name -> new Attribute(name, ScalarType.INT64)).toList())
            .withPartitionKey("a39");
    Map<String, Object> values = names.stream().collect(Collectors.toMap(name -> name, name -> 1L));

    // Each weighs 128 KiB.
    assertThat(chosen(schema, values, ROWS, 0)).hasSize(32).startsWith("a39", "a0");
    assertThat(chosen(schema, values, ROWS, 35 << 20)).hasSize(35);
  }

  private static CollectionSchema schema(List<Attribute> attributes) {
    return new CollectionSchema(
        IdType.INT64, List.of(VectorField.of("v", 1, Metric.DOT)), attributes);
  }

  private static List<String> chosen(
      CollectionSchema schema, Map<String, Object> values, int count, long segmentBytes) {
    VectorRecord record = new VectorRecord(RecordId.of(1), Map.of("v", DenseVector.of(1)), values);
    try (BufferAllocator allocator = new RootAllocator()) {
      Rows rows = SegmentFixture.rows(schema, Collections.nCopies(count, record), 1500, allocator);
      List<IndexedField> fields = AttributeChoice.of(schema, rows, segmentBytes);
      rows.release();
      return fields.stream().map(field -> field.reference().name()).toList();
    }
  }
}
