package io.vicinal.arrow.digest;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.arrow.RecordBatches;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.junit.jupiter.api.Test;

/** Digests tell different records apart, and stay the same from release to release. */
final class HashedBatchTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.DOT).asNullable()),
          List.of(new SparseField("s")),
          List.of(
              new Attribute("a", ScalarType.STRING),
              new Attribute("b", ScalarType.STRING),
              new Attribute("n", ScalarType.INT64),
              new Attribute("l", new ListType(ScalarType.STRING))));
  private static final VectorRecord EMPTY = new VectorRecord(RecordId.of(1), Map.of(), Map.of());
  private static final List<VectorRecord> RECORDS =
      List.of(
          EMPTY,
          new VectorRecord(RecordId.of(2), Map.of(), Map.of()),
          VectorRecord.of(EMPTY.id(), "v", DenseVector.of(0, 0)),
          VectorRecord.of(EMPTY.id(), "v", DenseVector.of(0, Float.MIN_VALUE)),
          EMPTY.withSparseVectors(Map.of("s", SparseVector.of(new int[] {1}, new float[] {2}))),
          EMPTY.withSparseVectors(Map.of("s", SparseVector.of(new int[] {2}, new float[] {2}))),
          EMPTY.withAttributes(Map.of("a", "")),
          EMPTY.withAttributes(Map.of("b", "")),
          EMPTY.withAttributes(Map.of("a", "xy", "b", "")),
          EMPTY.withAttributes(Map.of("a", "x", "b", "y")),
          EMPTY.withAttributes(Map.of("n", 0L)),
          EMPTY.withAttributes(Map.of("l", List.of())),
          EMPTY.withAttributes(Map.of("l", List.of("x", "y"))),
          EMPTY.withAttributes(Map.of("l", List.of("y", "x"))));

  @Test
  void tellsSimilarRecordsApart() {
    assertThat(RECORDS).map(record -> digest(List.of(record))).doesNotHaveDuplicates();
  }

  @Test
  void keepsItsEncodingInAnyBatches() {
    assertThat(digest(RECORDS))
        .isEqualTo(RECORDS.stream().mapToLong(record -> digest(List.of(record))).sum())
        .isEqualTo(7775237724040234808L);
  }

  @Test
  void hashesAsXxh64Does() {
    ByteBuffer text =
        StandardCharsets.UTF_8
            .encode("Nobody inspects the spammish repetition")
            .order(ByteOrder.LITTLE_ENDIAN);

    assertThat(Xxh64.hash(text, 0, 0, 0)).isEqualTo(0xEF46DB3751D8E999L);
    assertThat(Xxh64.hash(text, 0, text.limit(), 0)).isEqualTo(0xFBCEA83C8A378BF1L);
    assertThat(Xxh64.hash(text, 3, 11, 7)).isEqualTo(Xxh64.hash(text.getLong(3), 7));
  }

  @Test
  void groupsDifferingRangesUpToALimit() {
    RangeDigests one = new RangeDigests();
    RangeDigests other = new RangeDigests();
    Map.of(0, 2, 1, 50, 2, 3, 3, 1, 4, 9).forEach((range, count) -> one.add(range, count, 7));
    Map.of(0, 1, 1, 50, 5, 1).forEach((range, count) -> other.add(range, count, 7));

    assertThat(one.differingGroups(other, 6)).hasToString("[{0, 2}, {3}, {4}, {5}]");
    assertThat(one.differingGroups(one, 6)).isEmpty();
  }

  private static long digest(List<VectorRecord> records) {
    RecordBatches layout = RecordBatches.of(SCHEMA, Projection.ALL);
    RangeDigests digests = new RangeDigests();
    try (RootAllocator allocator = new RootAllocator();
        VectorSchemaRoot batch = VectorSchemaRoot.create(layout.schema(), allocator)) {
      layout.fill(batch, records);
      digests.add(
          new HashedBatch(SCHEMA, List.of("v", "s", "a", "b", "n", "l"), new TreeMap<>(), batch));
    }
    return IntStream.range(0, RangeDigests.RANGES)
        .mapToLong(range -> (range + 1) * digests.sum(range))
        .sum();
  }
}
