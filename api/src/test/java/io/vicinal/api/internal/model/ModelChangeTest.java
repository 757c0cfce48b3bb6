package io.vicinal.api.internal.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorField;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ModelChangeTest {
  @Test
  void onlyAFieldThatExistedCanChangeItsModel() {
    CollectionSchema plain =
        CollectionSchema.ofTable(
            List.of(
                new Attribute("id", ScalarType.INT64, false), VectorField.of("v", 3, Metric.DOT)),
            List.of("id"));
    CollectionSchema announced = named(plain, "small");
    SchemaChange add = new SchemaChange.Add(VectorField.of("w", 3, Metric.DOT).asNullable());
    CollectionSchema added = named(SchemaChange.applyAll(announced, List.of(add)), "large");

    assertThat(ModelChange.changedField(announced, added)).isEmpty();
    assertThat(ModelChange.changedField(added, named(added, "small"))).contains("w");
  }

  private static CollectionSchema named(CollectionSchema schema, String model) {
    return SchemaChange.applyAll(
        schema, List.of(new SchemaChange.SetProperty("embedding.w.model", Optional.of(model))));
  }
}
