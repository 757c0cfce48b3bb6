package io.vicinal.api.internal.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.TextNormalization;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class TextDefaultsTest {
  private static final String NORMALIZATION = "text.body.normalization";
  private static final TextField BODY = TextField.of("body", TextAnalyzer.ENGLISH);
  private static final CollectionSchema PLAIN =
      new CollectionSchema(
          IdType.INT64,
          List.of(VectorField.of("v", 2, Metric.EUCLIDEAN)),
          List.of(new Attribute("body", ScalarType.STRING)));

  /** As an earlier release has stored it. */
  private static final SchemaVersion OLD = SchemaVersion.first(PLAIN.withTextField(BODY));

  private static final SchemaVersion NEW =
      SchemaVersion.first(TextDefaults.addedTo(CollectionSpec.of("notes", OLD.schema())).schema());

  private static Map<String, String> after(SchemaVersion from, SchemaChange... changes) {
    return from.after(List.of(changes)).withTextDefaults(from).schema().layout().properties();
  }

  private static SchemaChange set(String name, String value) {
    return new SchemaChange.SetProperty(name, Optional.of(value));
  }

  @Test
  void aNewIndexAndANewAnalyzerNormalizeUnlessTheySayOtherwise() {
    SchemaChange german = set("text.body.analyzer", "german");

    assertThat(NEW.schema().layout().properties()).containsEntry(NORMALIZATION, "unicode");
    assertThat(after(SchemaVersion.first(PLAIN), german)).containsEntry(NORMALIZATION, "unicode");
    assertThat(after(OLD, german)).containsEntry(NORMALIZATION, "unicode");
    assertThat(after(OLD, german, set(NORMALIZATION, "none"))).containsEntry(NORMALIZATION, "none");
  }

  @Test
  void anIndexOfAnEarlierReleaseKeepsItsTermsThroughOtherChanges() {
    assertThat(after(OLD, set("text.body.k1", "2"))).doesNotContainKey(NORMALIZATION);
    assertThat(after(OLD, new SchemaChange.Rename(List.of("body"), "text")))
        .containsOnlyKeys("text.text.analyzer");
  }

  @Test
  void declaringTheSameIndexAgainChangesNothing() {
    for (SchemaVersion from : List.of(OLD, NEW)) {
      SchemaVersion again = from.continuedAs(from.schema().withTextField(BODY));

      assertThat(again.withTextDefaults(from).isIdenticalTo(from)).isTrue();
    }
  }

  @Test
  void anIndexKeepsAChosenNormalizationUntilAnotherIsNamed() {
    SchemaVersion from =
        SchemaVersion.first(PLAIN.withTextField(BODY.with(TextNormalization.UNACCENT)));
    CollectionSchema german =
        from.schema().withTextField(TextField.of("body", TextAnalyzer.GERMAN));

    assertThat(
            from.continuedAs(german)
                .withTextDefaults(from)
                .schema()
                .textField("body")
                .normalization())
        .contains(TextNormalization.UNACCENT);
  }

  @Test
  void droppingTheAnalyzerLeavesNoSetting() {
    assertThat(after(NEW, new SchemaChange.SetProperty("text.body.analyzer", Optional.empty())))
        .isEmpty();
  }
}
