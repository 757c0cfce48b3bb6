package io.vicinal.protocol.json;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Metric;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadReport;
import io.vicinal.api.SearchExplanation.Way;
import io.vicinal.api.VectorField;
import io.vicinal.protocol.collection.CollectionJson.VectorFieldJson;
import io.vicinal.protocol.search.ExplanationJson.PlanJson;
import io.vicinal.protocol.search.ReadReportJson;
import io.vicinal.protocol.transport.ProtocolVersion;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ResponseTest {
  private static final String FIELD =
      "{'dimension': 2, 'metric': 'dot', 'index': 'spann', 'quantization': 'rq1', 'storage':"
          + " 'shared', 'precision': 'float8', 'elementType': 'int4', 'future': {'a': [1]}}";

  @Test
  void takesDefaultsForTheSettingsOfALaterRelease() {
    assertThat(read(FIELD, VectorFieldJson.class).toField("v"))
        .isEqualTo(VectorField.of("v", 2, Metric.DOT));
  }

  @Test
  void refusesTheSameInARequest() {
    assertThatThrownBy(() -> Json.readRequest(bytes(FIELD), VectorFieldJson.class, "field"))
        .hasMessageContaining("'future'");
  }

  @Test
  void asksForAnUpgradeWhereItCannotDoWithoutAValue() {
    assertThatThrownBy(() -> read(FIELD.replace("dot", "hamming"), VectorFieldJson.class))
        .hasMessageContainingAll("at metric: 'hamming'", "upgrade this client");
  }

  @Test
  void readsAnUnknownWayOfSearching() {
    assertThat(read("{'way': 'list_scan', 'costs': []}", PlanJson.class).way())
        .isEqualTo(Way.OTHER);
  }

  @Test
  void keepsAShardMissingWhoseOutcomeIsUnknown() {
    String json =
        "{'consistency': 'session', 'missing': [1], 'shards': [{'shard': 0, 'outcome': 'hedged'},"
            + " {'shard': 1, 'outcome': 'shed'}]}";

    ReadReport report = read(json, ReadReportJson.class).toReport();

    assertThat(report.missing()).containsExactly(1);
    assertThat(report.level()).isEqualTo(ReadLevel.ANY);
  }

  @ParameterizedTest
  @CsvSource({
    ",,FIRST",
    "1,,FIRST",
    "three,,FIRST",
    ",current,SCHEMA_IDS",
    "2,,SCHEMA_IDS",
    "3,,EXTENSIBLE",
    "3,current,EXTENSIBLE",
    "41,,EXTENSIBLE"
  })
  void answersInTheNewestVersionThatBothSidesKnow(
      String header, String schemaHeader, ProtocolVersion expected) {
    assertThat(ProtocolVersion.of(header, schemaHeader)).isEqualTo(expected);
  }

  private static <T> T read(String json, Class<T> type) {
    return Json.readResponse(bytes(json), type);
  }

  private static byte[] bytes(String json) {
    return json.replace('\'', '"').getBytes(UTF_8);
  }
}
