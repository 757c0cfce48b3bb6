package io.vicinal.formats;

import static io.vicinal.formats.Docs.ID;
import static io.vicinal.formats.Docs.RECORD;
import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.json;
import static io.vicinal.formats.Docs.upsert;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Condition;
import io.vicinal.api.Mutation;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorRecord;
import io.vicinal.formats.mapping.UnavailableValue;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.Date;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

class DebeziumEnvelopesTest {
  private static final String KEY = "{'doc_id': 7}";
  private static final String TOAST = "__debezium_unavailable_value";

  private final MessageDecoder decoder = Docs.decoder("format=debezium-json");

  @ParameterizedTest
  @ValueSource(strings = {"c", "r", "u"})
  void writesTheRowAfterAnEvent(String op) {
    assertThat(decoder.decode(event(op, "'v': [1, 2.5], 'meta': '{ }', 'title': null")))
        .isEqualTo(upsert(Map.of("meta", "{ }")));
  }

  @Test
  void deletesByTheKeyOrByTheRowBefore() {
    String delete = "{'op': 'd', 'before': {'id': 7, 'big': 0}, 'after': null}";

    assertThat(List.of(json(KEY, delete), json(null, delete), json(KEY, null)))
        .extracting(decoder::decode)
        .containsOnly(new Mutation.Delete(ID));
  }

  @Test
  void takesNoIdFromAColumnThatADeleteWouldLack() {
    assertRefused(Docs.decoder("format=debezium-json", "id-field=big"), event("c", "'big': 3"))
        .startsWith("the key has ['doc_id'], and no field 'big'");
  }

  @Test
  void refusesWhatIsNoChangeOfOneRow() {
    String moved = "{'op': 'u', 'before': {'id': 6}, 'after': {'id': 7, 'v': [1, 2]}}";

    assertRefused(decoder, json(KEY, "{'op': 'm'}")).startsWith("field 'op': 'm'; expected");
    assertRefused(decoder, json(KEY, "{'v': [1, 2]}")).startsWith("field 'op': null; expected");
    assertRefused(decoder, json(KEY, "{'op': 'c'}")).startsWith("field 'after': null; expected");
    assertRefused(decoder, json(null, moved)).startsWith("an update of the id to 7");
  }

  @Test
  void takesUnitsAndScalesFromTheSchemaOfTheWrapper() {
    String key = "{'schema': {'type': 'struct', 'fields': []}, 'payload': " + KEY + "}";
    String value =
        """
        {'schema': {'type': 'struct', 'fields': [{'field': 'after', 'type': 'struct', 'fields': [
           {'field': 'v', 'type': 'array', 'items': {'type': 'double'},
            'name': 'io.debezium.data.DoubleVector'},
           {'field': 'day', 'type': 'int32', 'name': 'io.debezium.time.Date'},
           {'field': 'at', 'type': 'int64', 'name': 'io.debezium.time.MicroTimestamp'},
           {'field': 'price', 'type': 'bytes', 'name': 'org.apache.kafka.connect.data.Decimal',
            'parameters': {'scale': '2'}},
           {'field': 'single', 'type': 'struct', 'name': 'io.debezium.data.VariableScaleDecimal',
            'fields': [{'field': 'value', 'type': 'bytes'}]}]}]},
         'payload': {'op': 'c', 'after': {'doc_id': 7, 'v': [1, 2.5], 'day': 1, 'at': 1500000,
           'price': 'BNI=', 'single': {'scale': 1, 'value': 'Dw=='}}}}\
        """;

    assertThat(decoder.decode(json(key, value)))
        .isEqualTo(
            upsert(
                Map.of(
                    "day",
                    LocalDate.of(1970, 1, 2),
                    "at",
                    Instant.ofEpochMilli(1500),
                    "price",
                    12.34,
                    "single",
                    1.5f)));
  }

  @Test
  void guessesNoUnitWithoutTheWrapper() {
    assertRefused(decoder, event("c", "'v': [1, 2], 'at': 1500000")).contains("'timestamp-unit'");
  }

  @Test
  void knowsTheDatesOfKafkaConnect() {
    Instant midnight = Instant.parse("1969-12-31T00:00:00Z");

    assertThat(NamedTypes.plain("org.apache.kafka.connect.data.Date", Date.from(midnight)))
        .isEqualTo(LocalDate.of(1969, 12, 31));
    assertThat(NamedTypes.plain("org.apache.kafka.connect.data.Timestamp", Date.from(midnight)))
        .isEqualTo(midnight);
  }

  @ParameterizedTest
  @ValueSource(strings = {"[[5, 0.5]]", "[{'key': 5, 'value': 0.5}]"})
  void readsPgvectorsSparseVectors(String components) {
    String row = "'v': [1, 2.5], 'words': {'dimensions': 9, 'vector': " + components + "}";
    SparseVector words = SparseVector.of(new int[] {5}, new float[] {0.5f});

    assertThat(decoder.decode(event("c", row)))
        .isEqualTo(new Mutation.Upsert(RECORD.withSparseVectors(Map.of("words", words))));
  }

  static Stream<String> placeholders() {
    String base64 = Base64.getEncoder().encodeToString(TOAST.getBytes(StandardCharsets.UTF_8));
    List<Integer> numbers = TOAST.chars().boxed().toList();
    return Stream.of(
        "'title': '" + TOAST + "'",
        "'v': '" + TOAST + "'",
        "'v': " + numbers,
        "'blob': '" + base64 + "'",
        "'tags': ['" + TOAST + "']",
        "'counts': " + numbers,
        "'meta': {'" + TOAST + "': '" + TOAST + "'}");
  }

  @ParameterizedTest
  @MethodSource("placeholders")
  void leavesAValueAloneThatAnUpdateLacks(String column) {
    String row = column + ", 'small': 1, 'big': null";
    VectorRecord changes = new VectorRecord(ID, Map.of(), Map.of("small", 1));

    assertThat(decoder.decode(event("u", row)))
        .isEqualTo(new Mutation.Patch(changes, Set.of("big"), Condition.NONE));
    assertRefused(decoder, event("c", row)).startsWith("a new row with Debezium's placeholder");
  }

  @Test
  void believesANullForASparseVectorIfTheRowBeforeIsThere() {
    String row = "{'doc_id': 7, 'v': [1, 2.5], 'words': null}";
    String update = "{'op': 'u', 'before': %s, 'after': %s}".formatted(row, row);

    assertThat(decoder.decode(json(KEY, update))).isEqualTo(upsert(Map.of()));
  }

  @Test
  void knowsThePlaceholderInArraysOfDaysAndTimestamps() {
    UnavailableValue unavailable = new UnavailableValue("ab");

    assertThat(unavailable.is(List.of(LocalDate.ofEpochDay('a'), LocalDate.ofEpochDay('b'))))
        .isTrue();
    assertThat(unavailable.is(List.of(Instant.ofEpochMilli('a'), Instant.ofEpochMilli('b'))))
        .isTrue();
    assertThat(unavailable.is(List.of(Instant.ofEpochMilli('a'), Instant.EPOCH))).isFalse();
  }

  @Test
  void mindsNoPlaceholderInAColumnThatIsIgnored() {
    MessageDecoder ignoring = Docs.decoder("format=debezium-json", "unknown-fields=ignore");

    assertThat(ignoring.decode(event("u", "'v': [1, 2.5], 'body': '" + TOAST + "'")))
        .isEqualTo(upsert(Map.of()));
  }

  private static Message event(String op, String columns) {
    return json(
        KEY,
        "{'before': null, 'after': {'doc_id': 7, %s}, 'source': {'lsn': 1}, 'op': '%s'}"
            .formatted(columns, op));
  }
}
