package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.TypeText;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A large value that PostgreSQL did not log is never stored as a null, or its row dropped. */
class DoubtfulNullsTest {
  private static final CollectionSchema SCHEMA =
      Docs.SCHEMA.withAttributes(List.of(new Attribute("scores", TypeText.parse("list<float64>"))));
  private static final Map<String, byte[]> KEY_CHANGE =
      Map.of("__debezium.oldkey", Docs.utf8("Struct{id=6}"));
  private static final Mutation ROW = Docs.upsert(Map.of());

  @ParameterizedTest
  @ValueSource(strings = {"words", "scores"})
  void refusesANullOfAnUpdateUntilTheOptionVouchesForIt(String column) {
    String row = "{'v': [1, 2.5], '" + column + "': null}";
    Map<Message, String> formats =
        Map.of(
            message("{'op': 'u', 'after': " + row + "}", Map.of()), "format=debezium-json",
            message("{'op': 'c', 'after': " + row + "}", KEY_CHANGE), "format=debezium-json",
            message(row, KEY_CHANGE), "format=json",
            message(row, from("postgresql")), "format=json",
            message(row.replace("}", ", '__op': 'u'}"), Map.of()), "format=json",
            message(row.replace("}", ", '__op': 'c'}"), KEY_CHANGE), "format=json");

    formats.forEach((message, format) -> {
      assertRefused(decoder(format), message)
          .contains("null in '" + column + "'", "'replica-identity' to be 'full'");
      assertThat(decoder(format, "replica-identity=full").decode(message)).isEqualTo(ROW);
    });
  }

  @Test
  void believesANullThatCanBeNothingElse() {
    String row = "{'v': [1, 2.5], 'scores': null}";
    assertThat(
            List.of(
                message(row, Map.of()),
                message(row, from("mysql")),
                message(row.replace("}", ", '__op': 'c'}"), from("postgresql")),
                message("{'v': [1, 2.5], 'tags': null, 'counts': null}", from("postgresql"))))
        .map(decoder()::decode)
        .containsOnly(ROW);

    assertThat(
            List.of(
                message("{'op': 'c', 'after': " + row + "}", Map.of()),
                message("{'op': 'u', 'before': " + row + ", 'after': " + row + "}", Map.of()),
                message("{'op': 'c', 'after': " + row + "}", KEY_CHANGE)))
        .as("an update has shown that the table logs all")
        .map(decoder("format=debezium-json")::decode)
        .containsOnly(ROW);
  }

  @Test
  void refusesAFlattenedKeyChangeWithAPlaceholder() {
    String row = "{'v': [1, 2.5], 'title': '__debezium_unavailable_value'}";

    assertRefused(decoder(), message(row, KEY_CHANGE)).startsWith("a new row with Debezium's");
    assertThat(decoder().decode(message(row, from("postgresql"))))
        .isEqualTo(new Mutation.Patch(Docs.RECORD));
  }

  @ParameterizedTest
  @ValueSource(strings = {"title", "dropped"})
  void aPlaceholderShowsThatARowIsDebeziums(String field) {
    String row = "{'v': [1, 2.5], 'words': null, '" + field + "': '__debezium_unavailable_value'}";

    assertRefused(decoder("ignore-fields=dropped"), message(row, Map.of()))
        .contains("null in 'words'");
  }

  private static Map<String, byte[]> from(String connector) {
    return Map.of("__debezium.context.connectorName", Docs.utf8(connector));
  }

  private static Message message(String value, Map<String, byte[]> headers) {
    return new Message("docs", 2, 17, Docs.utf8("7"), Docs.utf8(value), headers);
  }

  private static MessageDecoder decoder(String... options) {
    return MessageFormat.of(Docs.options(options)).decoder(SCHEMA);
  }
}
