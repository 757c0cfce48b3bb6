package io.vicinal.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Quantization.Scheme;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StorageTest {
  @Test
  void isAutoUnlessTheFieldSaysOtherwise() {
    VectorField field = VectorField.of("v", 3, Metric.COSINE);
    assertThat(field.storage()).isEqualTo(Storage.AUTO);
    assertThat(field.with(Storage.MAPPED).storage()).isEqualTo(Storage.MAPPED);
    assertThat(field.with(Storage.MAPPED)).isNotEqualTo(field);
    assertThat(field.with(Storage.MAPPED).with(Storage.AUTO)).isEqualTo(field);
  }

  @Test
  void memoryAndAutoAreEqualButNotIdentical() {
    VectorField auto = VectorField.of("v", 3, Metric.COSINE);
    VectorField memory = auto.with(Storage.MEMORY);
    assertThat(schema(memory)).isEqualTo(schema(auto)).hasSameHashCodeAs(schema(auto));
    assertThat(schema(memory).isIdenticalTo(schema(auto))).isFalse();
    assertThat(schema(memory).isIdenticalTo(schema(memory))).isTrue();
    assertThat(memory)
        .isNotIn(
            VectorField.of("w", 3, Metric.COSINE),
            VectorField.of("v", 4, Metric.COSINE),
            VectorField.of("v", 3, Metric.DOT),
            auto.withSearchDefaults(7, Optional.empty()),
            auto.with(Quantization.of(Scheme.SQ8)),
            auto.with(Storage.MAPPED),
            auto.withRecallTarget(0.9),
            auto.with(ElementType.FLOAT64),
            auto.with(IndexType.IVF),
            auto.with(Precision.FLOAT16),
            auto.asNullable());
    assertThat(VectorField.class.getRecordComponents()).as("that equals compares").hasSize(11);
  }

  private static CollectionSchema schema(VectorField field) {
    return new CollectionSchema(IdType.INT64, List.of(field), List.of());
  }

  @Test
  void staysWhenTheQuantizationChanges() {
    Quantization codes = Quantization.of(Scheme.SQ8);
    VectorField field = VectorField.of("v", 3, Metric.DOT).with(Storage.MAPPED).with(codes);
    assertThat(field.storage()).isEqualTo(Storage.MAPPED);
    assertThat(field.quantization()).isEqualTo(codes);
  }

  @Test
  void suitsFieldsThatHaveNoCodes() {
    VectorField field =
        VectorField.of("v", 5000, Metric.MANHATTAN)
            .with(Quantization.of(Scheme.NONE))
            .with(Storage.MAPPED);
    assertThat(field.storage()).isEqualTo(Storage.MAPPED);
  }

  @Test
  void statisticsAreSummedByField() {
    Map<String, FieldStatistics> some = new LinkedHashMap<>();
    some.put("v", new FieldStatistics(new IndexMemory(1, 2, 3), 0, 0));
    some.put("u", new FieldStatistics(new IndexMemory(4, 0, 5), 100, 0.5));
    FieldStatistics more = new FieldStatistics(new IndexMemory(10, 20, 30), 300, 0.9);
    assertThat(CollectionStatistics.sum(some, Map.of("u", more)))
        .containsExactly(
            Map.entry("v", new FieldStatistics(new IndexMemory(1, 2, 3), 0, 0)),
            Map.entry("u", new FieldStatistics(new IndexMemory(14, 20, 35), 400, 0.8)));
    assertThat(new IndexMemory(1, 2, 3).total()).isEqualTo(6);
  }
}
