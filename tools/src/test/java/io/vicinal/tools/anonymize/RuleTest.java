package io.vicinal.tools.anonymize;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ScalarType;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class RuleTest {
  private static final List<String> COLUMNS = List.of("card", "doc", "dc:title");

  @ParameterizedTest
  @ValueSource(strings = {"card:lats4", "doc.card:lats4"})
  void aMistypedSuffixOfAMaskIsNamedWithTheRightOne(String text) {
    assertThatThrownBy(() -> applyToNoValue(Rule.mask(text)))
        .hasMessageStartingWith("--mask " + text + ": ':lats4' is not ':lastN', as in card:last4");
  }

  @Test
  void aMistypedNameIsNotBlamedOnTheSuffix() {
    assertThatThrownBy(() -> applyToNoValue(Rule.mask("cart:last4")))
        .hasMessage("--mask cart:last4: no column 'cart'; did you mean 'card'?");
    assertThatThrownBy(() -> applyToNoValue(Rule.drop("card:x"))).hasMessageNotContaining("lastN");
  }

  @Test
  void aColumnMayHaveAColon() {
    assertThat(ValuePath.of(Rule.mask("dc:title"), COLUMNS).first().name()).isEqualTo("dc:title");
  }

  private static void applyToNoValue(Rule rule) {
    NestedRewrite rewrite = new NestedRewrite(rule);
    Rewrite unused = rewrite.of(ScalarType.JSON, ValuePath.of(rule, COLUMNS).rest());
    rewrite.requireMatched();
  }
}
