package io.vicinal.core.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.testkit.SchemaGenerator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FilterExtensionsTest {
  private static final CollectionSchema SCHEMA = SchemaGenerator.everything(IdType.INT64);

  @Test
  void findsOnlyWhatTheEarlierReleaseRejects() {
    assertThat(in("a_timestamp > TIMESTAMP '2026-01-31' AND a_json.s LIKE '%a'")).isEmpty();
    assertThat(in("id = 1 OR NOT a_json.at > TIMESTAMP '2026-01-31'"))
        .containsExactly("a TIMESTAMP in json");
    assertThat(in("id IN (1, DECIMAL '2') AND ARRAY_CONTAINS(a_json, DECIMAL '2')"))
        .containsExactly("a DECIMAL literal", "a DECIMAL literal");
    assertThat(in("a_json.s NOT ILIKE 'a' AND a_json.b IS NOT TRUE"))
        .containsExactly("ILIKE, lower or upper", "IS TRUE or IS FALSE");
    assertThat(in("a_string NOT MATCH 'a'")).containsExactly("MATCH");
  }

  private static Stream<String> in(String sql) {
    return FilterExtensions.in(FilterParser.parse(sql), SCHEMA);
  }
}
