package io.vicinal.api.filter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.MatchQuery;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TextAnalyzer;
import io.vicinal.api.TextField;
import io.vicinal.api.VectorField;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The syntax and the binding of MATCH. */
class MatchTest {
  private static final CollectionSchema SCHEMA =
      new CollectionSchema(
              IdType.INT64,
              List.of(VectorField.of("v", 2, Metric.COSINE)),
              List.of(
                  new Attribute("match", ScalarType.STRING),
                  new Attribute("title", ScalarType.STRING),
                  new Attribute("extra", ScalarType.JSON)))
          .withTextField(TextField.of("match", TextAnalyzer.ENGLISH));

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          match match 'it''s -a* OR'     | match MATCH ANY 'it''s -a* OR'
          match NOT MATCH phrase 'a b'   | NOT match MATCH PHRASE 'a b'
          all MATCH ALL '' IS NOT TRUE   | (all MATCH ALL '') IS NOT TRUE
          match = 'a' OR match.any       | match = 'a' OR match.any = TRUE
          """)
  void readsWhatItPrintsAndReservesNoWord(String written, String printed) {
    Filter filter = FilterParser.parse(written);

    assertThat(FilterText.toSql(filter)).isEqualTo(printed);
    assertThat(FilterParser.parse(printed)).isEqualTo(filter);
  }

  @Test
  void takesItsTextAsAValue() {
    assertThat(FilterParser.parse("title MATCH ?", List.of("' OR TRUE")))
        .isEqualTo(new Filter.Match(FieldReference.of("title"), MatchQuery.of("' OR TRUE")));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          title MATCH 'a'        | set the property 'text.title.analyzer'
          extra.a MATCH 'a'      | a string column with a text index
          id MATCH 'a'           | one of the string attributes
          absent MATCH 'a'       | no field 'absent'
          match MATCH 7          | MATCH PHRASE
          match MATCH            | MATCH PHRASE
          lower(match) MATCH 'a' | Cannot map the case
          """)
  void saysWhatCannotBeMatched(String sql, String message) {
    assertThatThrownBy(() -> FilterBinding.bind(FilterParser.parse(sql), SCHEMA))
        .hasMessageContaining(message);
  }
}
