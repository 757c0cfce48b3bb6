package io.vicinal.server.cli.read;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.protocol.json.Json;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TextTableTest {
  @ParameterizedTest
  @CsvSource({
    "'\"NULL\"', '\"NULL\"'",
    "null, NULL",
    "1E-8, 0.00000001",
    "1E+300, 1E+300",
    "1E-300, 1E-300"
  })
  void aCellTellsValuesApart(String json, String cell) {
    String facet = "{\"values\": [{\"value\": " + json + ", \"count\": 7}]}";

    assertThat(TextTable.ofFacet(Json.read(facet, JsonNode.class, "facet")).get(1).split(" +"))
        .containsExactly(cell, "7");
  }
}
