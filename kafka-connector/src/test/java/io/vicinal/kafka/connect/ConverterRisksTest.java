package io.vicinal.kafka.connect;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.connect.converters.ByteArrayConverter;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.json.JsonConverter;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConverterRisksTest {
  @Test
  void warnsOfSkippedRecordsUntilNothingCanFailInTheWorker() {
    Map<String, String> properties = new HashMap<>(Map.of("errors.tolerance", "all"));
    assertThat(ConverterRisks.of(properties)).singleElement().asString().contains("dead letter");

    properties.put("key.converter", ByteArrayConverter.class.getName());
    properties.put("value.converter", ByteArrayConverter.class.getName());
    assertThat(ConverterRisks.of(properties)).isEmpty();

    properties.put("transforms", "flatten");
    assertThat(ConverterRisks.of(properties)).hasSize(1);
    properties.put("errors.tolerance", "none");
    assertThat(ConverterRisks.of(properties)).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({
    "errors.deadletterqueue.topic.name, books.dead",
    "errors.log.enable, true",
    "errors.tolerance, none"
  })
  void warnsOfRecordsThatLeaveOnlyTheirOffset(String name, String remedy) {
    Map<String, String> properties = new HashMap<>(Map.of("errors.tolerance", "all"));
    assertThat(ConverterRisks.of(properties))
        .singleElement()
        .asString()
        .contains("only its offset", name);

    properties.put(name, remedy);
    assertThat(ConverterRisks.of(properties)).noneMatch(risk -> risk.contains("only its offset"));
  }

  @Test
  void namesTheSettingThatKeepsANull() {
    Map<String, String> properties =
        new HashMap<>(Map.of("value.converter", JsonConverter.class.getName()));
    assertThat(nullAsRead(Map.of())).isEqualTo(5);
    assertThat(ConverterRisks.of(properties))
        .singleElement()
        .asString()
        .endsWith("set value.converter.replace.null.with.default=false");

    properties.put("value.converter.replace.null.with.default", "false");
    assertThat(nullAsRead(Map.of("replace.null.with.default", "false"))).isNull();
    assertThat(ConverterRisks.of(properties)).isEmpty();

    properties.put("value.converter", "io.confluent.connect.avro.AvroConverter");
    assertThat(ConverterRisks.of(properties))
        .singleElement()
        .asString()
        .endsWith("ignore.default.for.nullables=true");
  }

  private static @Nullable Object nullAsRead(Map<String, String> settings) {
    String message =
        """
        {"schema": {"type": "struct", "fields":
           [{"field": "pages", "type": "int32", "optional": true, "default": 5}]},
         "payload": {"pages": null}}\
        """;
    try (JsonConverter converter = new JsonConverter()) {
      converter.configure(settings, false);
      Struct row = (Struct) converter.toConnectData("books", message.getBytes(UTF_8)).value();
      return row.getWithoutDefault("pages");
    }
  }
}
