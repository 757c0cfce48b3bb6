package io.vicinal.formats.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ColumnDefaultsTest {
  @Test
  void findsTheColumnWhoseDefaultDebeziumSentForANull() throws IOException {
    String value =
        Files.readAllLines(Path.of("src/test/resources/debezium-3.7.1/update.jsonl")).get(1);
    List<String> columns = new ArrayList<>();

    ConnectJson.read(
        value.getBytes(StandardCharsets.UTF_8),
        schema -> columns.addAll(ColumnDefaults.ofWrapper(schema)));

    assertThat(columns).containsExactly("small");
  }

  @Test
  void findsThemInAvroWithAndWithoutAnEnvelope() {
    String row =
        """
        {"type": "record", "name": "Value", "fields": [
          {"name": "id", "type": {"type": "long", "connect.default": 0}, "default": 0},
          {"name": "title", "type": ["null", "string"], "default": null},
          {"name": "pages", "type": [{"type": "int", "connect.default": 5}, "null"]}]}\
        """;
    String envelope =
        """
        {"type": "record", "name": "Envelope", "fields": [{"name": "after", "type": ["null", %s]}]}
        """
            .formatted(row);

    assertThat(List.of(row, envelope))
        .map(text -> ColumnDefaults.of(AvroValues.schema(AvroValues.parser(), text)))
        .containsOnly(List.of("pages"));
  }
}
