package io.vicinal.formats;

import static io.vicinal.formats.Docs.ID;
import static io.vicinal.formats.Docs.RECORD;
import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.decoder;
import static io.vicinal.formats.Docs.json;
import static io.vicinal.formats.Docs.upsert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.Mutation;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorRecord;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class JsonMessagesTest {
  private final MessageDecoder decoder = decoder();

  @Test
  void readsEveryKindOfField() {
    String value =
        """
        {'v': [1, 2.5], 'words': {'indices': [30, 7], 'values': [0.5, 2]}, 'flag': true,
         'small': -3, 'big': 9007199254740993, 'single': 'NaN', 'price': 0.1, 'title': 'Öl',
         'day': '2026-11-24', 'at': '2026-11-24T13:00:00.000001999+01:00', 'blob': 'AQI=',
         'meta': {'a': [1, 0.10000000000000000001], 'b': null}, 'tags': ['x', 'y'],
         'counts': [9007199254740993]}\
        """;

    VectorRecord record = ((Mutation.Upsert) decoder.decode(json("7", value))).record();

    assertThat(record.only(Set.of("v"))).isEqualTo(RECORD);
    assertThat(record.sparseVectors())
        .containsEntry("words", SparseVector.of(new int[] {7, 30}, new float[] {2, 0.5f}));
    assertThat(record.attributes())
        .containsEntry("flag", true)
        .containsEntry("small", -3)
        .containsEntry("big", 9007199254740993L)
        .containsEntry("single", Float.NaN)
        .containsEntry("price", 0.1)
        .containsEntry("title", "Öl")
        .containsEntry("day", LocalDate.of(2026, 11, 24))
        .containsEntry("at", Instant.parse("2026-11-24T12:00:00.000001Z"))
        .containsEntry("blob", ByteBuffer.wrap(new byte[] {1, 2}))
        .containsEntry("meta", "{\"a\":[1, 0.10000000000000000001],\"b\":null}")
        .containsEntry("tags", List.of("x", "y"))
        .containsEntry("counts", List.of(9007199254740993L));
  }

  @ParameterizedTest
  @ValueSource(strings = {"[1e0, 25e-1]", "'[1,2.5]'", "'AACAPwAAIEA='", "'WzEsMi41MF0='"})
  void readsVectorsAsNumbersTextAndBytes(String vector) {
    assertThat(decoder.decode(json("7", "{'v': " + vector + "}"))).isEqualTo(upsert(Map.of()));
  }

  @Test
  void keepsAStringInAJsonAttributeAString() {
    assertThat(decoder.decode(json("7", "{'v': [1, 2.5], 'meta': '12'}")))
        .isEqualTo(upsert(Map.of("meta", "\"12\"")));
  }

  @Test
  void leavesNullsOutAndMakesNoZerosOfThem() {
    String value = "{'v': [1, 2.5], 'small': null, 'flag': null, 'title': null, 'words': null}";

    assertThat(decoder.decode(json("7", value))).isEqualTo(upsert(Map.of()));
  }

  @Test
  void patchesWhatIsNamedAndRemovesWhatIsNull() {
    VectorRecord changes = new VectorRecord(ID, Map.of(), Map.of("small", 1));

    assertThat(decoder("write-mode=patch").decode(json("7", "{'small': 1, 'title': null}")))
        .isEqualTo(new Mutation.Patch(changes, Set.of("title"), Condition.NONE));
  }

  @Test
  void mergesWhatIsNamedIfItHasTheRequiredVector() {
    MessageDecoder merges = decoder("write-mode=merge");
    VectorRecord changes = ((Mutation.Upsert) upsert(Map.of())).record();

    assertThat(merges.decode(json("7", "{'v': [1, 2.5], 'title': null}")))
        .isEqualTo(new Mutation.Merge(changes, Set.of("title"), Condition.NONE));
    assertRefused(merges, json("7", "{'small': 1}")).contains("required columns [v]");
  }

  @Test
  void aDeleteAmongMergesClearsWhatTheOptionSays() {
    Message tombstone = json("7", null);
    VectorRecord nothing = new VectorRecord(ID, Map.of(), Map.of());

    assertRefused(decoder("write-mode=merge"), tombstone).contains("delete-clears");
    assertThat(decoder("write-mode=merge", "delete-clears=*").decode(tombstone))
        .isEqualTo(new Mutation.Delete(ID));
    assertThat(decoder("write-mode=merge", "delete-clears=title, small").decode(tombstone))
        .isEqualTo(new Mutation.Patch(nothing, Set.of("title", "small"), Condition.NONE));
    assertThatThrownBy(() -> decoder("write-mode=merge", "delete-clears=v"))
        .hasMessageContaining("nullable columns");
    assertThatThrownBy(() -> decoder("delete-clears=title"))
        .hasMessageContaining("write-mode=merge");
  }

  @Test
  void aDeleteHasTheVersionOfItsRowIfTheCollectionRemembersDeletes() {
    CollectionSchema versioned = Docs.SCHEMA.withVersionField("big");
    CollectionSchema remembering = versioned.withTombstoneRetention(Duration.ofDays(1));
    MessageFormat flat = MessageFormat.of(Docs.options("rename.rev=big"));
    MessageDecoder events =
        MessageFormat.of(Docs.options("format=debezium-json", "tombstones=ignore"))
            .decoder(remembering);
    assertThatThrownBy(
            () -> MessageFormat.of(Docs.options("format=debezium-json")).decoder(remembering))
        .hasMessageContainingAll("tombstones", "compacted");
    Message flagged = json("7", "{'rev': 3, '__deleted': true}");

    assertThat(flat.decoder(remembering).decode(flagged)).isEqualTo(Mutation.Delete.at(ID, 3));
    assertThat(flat.decoder(versioned).decode(flagged)).isEqualTo(new Mutation.Delete(ID));
    assertThat(events.decode(json("7", "{'op': 'd', 'before': {'big': 3}}")))
        .isEqualTo(Mutation.Delete.at(ID, 3));
    for (String unlogged : List.of("null", "{'big': null}", "{'big': 0}")) {
      assertThat(events.decode(json("7", "{'op': 'd', 'before': " + unlogged + "}")))
          .isEqualTo(new Mutation.Delete(ID));
    }
  }

  @Test
  void deletesTheKeyOfATombstone() {
    assertThat(decoder.decode(json("7", null))).isEqualTo(new Mutation.Delete(ID));
    assertThat(decoder("id-field=doc").decode(json("7", null))).isEqualTo(new Mutation.Delete(ID));
    assertRefused(decoder, json(null, null)).startsWith("a tombstone without a key");
  }

  @Test
  void findsTheIdInTheKeyOrAFieldAndNeverMakesOneUp() {
    Mutation expected = upsert(Map.of());
    byte[] int64 = ByteBuffer.allocate(Long.BYTES).putLong(7).array();

    assertThat(decoder.decode(json(null, "{'id': 7, 'v': [1, 2.5]}"))).isEqualTo(expected);
    assertThat(decoder("id-field=doc").decode(json("tenant", "{'doc': 7, 'v': [1, 2.5]}")))
        .isEqualTo(expected);
    assertThat(decoder("key-format=json").decode(json("{'doc': 7}", "{'doc': 7, 'v': [1, 2.5]}")))
        .isEqualTo(expected);
    assertThat(decoder("key-format=int64").decode(Docs.message(int64, null)).id()).isEqualTo(ID);
    assertRefused(decoder, json(null, "{'v': [1, 2]}")).startsWith("no key and no value in field");
    assertRefused(decoder("id-field=doc"), json("7", "{'v': [1, 2]}")).contains("field 'doc'");
    assertRefused(decoder, json("7", "{'id': 8, 'v': [1, 2]}")).contains("7 as in the key");
    assertRefused(decoder, json("07", null)).startsWith("the key: '07'; expected an int64");
    assertRefused(decoder("key-format=json"), json("{'a': 1, 'b': 2}", null)).contains("one field");
  }

  @Test
  void renamesFieldsAndIgnoresUnknownOnesIfAsked() {
    MessageDecoder renaming =
        decoder("rename.embedding=v", "rename.name=title", "unknown-fields=ignore");
    String value = "{'embedding': [1, 2.5], 'name': 'a', 'title': 'b', 'other': [null]}";

    assertThat(renaming.decode(json("7", value))).isEqualTo(upsert(Map.of("title", "a")));
  }

  @Test
  void takesANumberAsTimestampInTheUnitThatIsNamed() {
    assertThat(decoder("timestamp-unit=millis").decode(json("7", "{'v': [1, 2.5], 'at': 1500}")))
        .isEqualTo(upsert(Map.of("at", Instant.ofEpochMilli(1500))));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          ""                             | an empty text
          null                           | the value: null; expected an object
          [1]                            | the value: [1]; expected an object
          {'v': [1, 2]                   | malformed JSON at byte 12
          {'v': [1, 2]} {}               | more than one JSON value
          {'v': [1, 2], 'v': [1, 2]}     | Duplicate field 'v'
          {}                             | has no vector in field 'v'
          {'v': null}                    | has no vector in field 'v'
          {'v': [1, 2, 3]}               | dimension 3; expected 2
          {'v': [1, null]}               | field 'v': component 1 is null; expected a number
          {'v': [1, 1e39]}               | component 1 is Infinity
          {'v': 'AQI='}                  | little-endian float32 bytes
          {'v': [1, 2], 'titel': 'a'}    | unknown field 'titel' with 'a'; expected one of [at,
          {'small': 2147483648}          | field 'small': 2147483648; expected a whole number
          {'big': 1.5}                   | field 'big': 1.5; expected a whole number
          {'big': 1e999999999}           | field 'big': 1E+999999999; expected a whole number
          {'big': 1e9999999999}          | malformed JSON
          {'single': 1e39}               | field 'single': 1E+39; expected a number within float32
          {'flag': 2}                    | field 'flag': 2; expected true or false
          {'at': 1500}                   | 'timestamp-unit'
          {'at': '2026-11-24T12:00:00'}  | the option 'time-zone'
          {'counts': [1, null]}          | field 'counts': element 1: null; expected a whole
          {'title': '\\ud800'}           | well-formed Unicode
          {'words': {'indices': [1]}}    | 'indices' and 'values'
          """)
  void refusesAndSaysWhereAndWhy(String value, String reason) {
    assertRefused(decoder, json("7", value)).contains(reason);
  }

  @Test
  void refusesNestingAndMassesOfValuesInFewWords() {
    assertRefused(decoder, json("7", "{'meta': " + "[".repeat(100_000))).contains("depth");
    assertRefused(decoder, json("7", "{'meta':".repeat(100_000))).contains("depth");
    assertRefused(decoder, json("7", "{'tags': [" + "{},".repeat(600_000) + "{}]}"))
        .contains("too many values");
    assertRefused(decoder, json("7", "{'small': '" + "a".repeat(100_000) + "'}"))
        .hasSizeLessThan(200);
  }

  @Test
  void takesValuesThatSomebodyElseHasRead() {
    Map<String, Object> value =
        Map.of(
            "v",
            List.of(1.0, 2.5),
            "big",
            (short) 3,
            "blob",
            new byte[] {1},
            "meta",
            Map.of("at", List.of(Instant.EPOCH)));

    assertThat(decoder.change(7, value))
        .isEqualTo(
            upsert(
                Map.of(
                    "big",
                    3L,
                    "blob",
                    ByteBuffer.wrap(new byte[] {1}),
                    "meta",
                    "{\"at\":[\"1970-01-01T00:00:00Z\"]}")));
  }

  @Test
  void anAliasFillsItsColumnBesideTheNameAndAfterTheOptions() {
    ColumnAliases aliases = () -> Map.of(List.of(), Map.of("vec", "v", "gone", "title"));
    MessageDecoder decoder =
        MessageFormat.of(Docs.options("delete-field=gone"))
            .decoder(Docs.SCHEMA, KeyEvidence.inMemory(), aliases);

    assertThat(List.of("'VEC': [1, 2.5]", "'vec': [1, 2.5], 'v': [1.0, 2.5], 'gone': false"))
        .map(fields -> decoder.decode(json("7", "{" + fields + "}")))
        .containsOnly(Docs.upsert(Map.of()));
    assertThat(decoder.decode(json("7", "{'gone': true}"))).isInstanceOf(Mutation.Delete.class);
  }

  @Test
  void aPathAndTheGuardOfLargeValuesFollowAnAlias() {
    ColumnAliases aliases = () -> Map.of(List.of(), Map.of("vec", "v", "labels", "tags"));
    Function<String, MessageDecoder> decoders =
        option ->
            MessageFormat.of(Docs.options(option))
                .decoder(Docs.SCHEMA, KeyEvidence.inMemory(), aliases);

    assertThat(
            decoders
                .apply("rename.tags[0]=title")
                .decode(json("7", "{'v': [1, 2.5], 'labels': ['x']}")))
        .isEqualTo(Docs.upsert(Map.of("title", "x", "tags", List.of("x"))));
    assertRefused(
            decoders.apply("format=debezium-json"),
            json("7", "{'op': 'u', 'after': {'vec': null}}"))
        .contains("null in 'vec'", "REPLICA IDENTITY FULL");
  }

  @Test
  void aRenamedColumnAlsoTakesItsOwnNameOnRequest() {
    MessageDecoder decoder = decoder("rename.old=title", "rename.title=title");

    assertThat(List.of("'old': 'x'", "'title': 'x'", "'old': null, 'title': 'x'"))
        .map(fields -> decoder.decode(json("7", "{'v': [1, 2.5], %s}".formatted(fields))))
        .containsOnly(Docs.upsert(Map.of("title", "x")));
    assertRefused(decoder, json("7", "{'v': [1, 2.5], 'old': 'x', 'title': 'y'}"))
        .contains("field 'title': another field has a different value", "ignore-fields");
  }
}
