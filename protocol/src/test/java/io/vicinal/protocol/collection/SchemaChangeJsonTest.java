package io.vicinal.protocol.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.ElementType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.VectorField;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.TypeNames;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class SchemaChangeJsonTest {
  @Test
  void everyKindOfChangeSurvivesJson() {
    List<String> path = List.of("a.b", "c");
    List<SchemaChange> changes =
        List.of(
            new SchemaChange.Add(
                List.of("s"),
                new Attribute("f", TypeNames.attributeType("list<struct<n: int32>>"))),
            new SchemaChange.Add(VectorField.of("v", 3, Metric.DOT).asNullable()),
            new SchemaChange.Add(new SparseField("w")),
            new SchemaChange.Drop(path),
            new SchemaChange.Rename(path, "d"),
            new SchemaChange.Widen(path, ScalarType.INT64),
            new SchemaChange.WidenVector("v", ElementType.FLOAT64),
            new SchemaChange.MakeNullable(path),
            new SchemaChange.Move(path, Optional.empty()),
            new SchemaChange.Move(path, Optional.of("e")),
            new SchemaChange.SetComment(path, Optional.of("")),
            new SchemaChange.SetComment(path, Optional.empty()),
            new SchemaChange.SetProperty("k", Optional.of("x")),
            new SchemaChange.SetProperty("k", Optional.empty()));

    SchemaUpdate read = Json.read(Json.write(SchemaUpdate.of(changes)), SchemaUpdate.class, "body");

    assertThat(read.changes()).flatMap(SchemaChangeJson::toChanges).isEqualTo(changes);
    assertThat(changes.stream().map(each -> each.getClass().getName()).distinct())
        .hasSameSizeAs(SchemaChange.class.getPermittedSubclasses());
  }
}
