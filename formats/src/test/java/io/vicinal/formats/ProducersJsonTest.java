package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.decoder;
import static io.vicinal.formats.Docs.json;
import static io.vicinal.formats.Docs.upsert;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Condition;
import io.vicinal.api.Mutation;
import io.vicinal.api.SparseVector;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** JSON as producers send it: it is read as it was meant, or refused with the option to set. */
class ProducersJsonTest {
  private static Message with(String fields) {
    return json("7", "{'v': [1, 2.5], " + fields + "}");
  }

  @Test
  void matchesNamesWithoutRegardToCaseWhereThatIsUnambiguous() {
    MessageDecoder decoder = decoder("unknown-fields=ignore");
    assertThat(decoder.decode(json(null, "{'ID': 7, 'V': [1, 2.5], 'Title': 'a'}")))
        .isEqualTo(upsert(Map.of("title", "a")));
    assertThat(decoder.decode(with("'Title': 'a', 'title': 'b'")))
        .isEqualTo(upsert(Map.of("title", "b")));
    assertRefused(decoder, with("'Title': 'a', 'TITLE': 'b'")).contains("[TITLE, Title]");
  }

  @Test
  void followsPathsIntoObjectsAndArrays() {
    String[] options = {"rename.data[0].embedding=v", "rename.doc.name=title", "id-field=doc.no"};
    String value = "{'data': [{'embedding': [1, 2.5]}], 'doc': {'no': 7, 'name': 'a'%s}}";
    assertThat(decoder(options).decode(json(null, value.formatted(""))))
        .isEqualTo(upsert(Map.of("title", "a")));
    assertRefused(decoder(options), json(null, value.formatted(", 'year': 1")))
        .contains("unknown field 'doc.year'");
  }

  @Test
  void takesAnObjectWholeAndAValueInIt() {
    assertThat(decoder("rename.meta.t=title").decode(with("'meta': {'t': 'a', 'n': 1}")))
        .isEqualTo(upsert(Map.of("title", "a", "meta", "{\"t\":\"a\",\"n\":1}")));
  }

  @Test
  void skipsAByteOrderMarkAndTheIdOfAJsonSchema() {
    assertThat(decoder().decode(json("7", "\ufeff{'v': [1, 2.5]}"))).isEqualTo(upsert(Map.of()));
    assertThat(decoder().decode(json("7", "\0\0\0\0\3{'v': [1, 2.5]}")))
        .isEqualTo(upsert(Map.of()));
  }

  @Test
  void readsNumbersAndBooleansInStrings() {
    assertThat(
            decoder().decode(with("'big': '9007199254740993', 'price': '-1.5e2', 'flag': 'True'")))
        .isEqualTo(upsert(Map.of("big", 9007199254740993L, "price", -150.0, "flag", true)));
    assertRefused(decoder(), with("'small': '007'")).contains("'007'", "int32");
    assertRefused(decoder(), with("'small': '1.5'")).contains("'1.5'", "int32");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "'2025-07-01 09:15:00+00:00' | 2025-07-01T09:15:00Z",
        "'2025-07-01T10:15:00.25+0100' | 2025-07-01T09:15:00.25Z",
        "'2025-07-01 04:15:00-05' | 2025-07-01T09:15:00Z",
        "'2025-07-01 14:45:00 +05:30' | 2025-07-01T09:15:00Z",
        "'2025-07-01 11:15:00' | 2025-07-01T09:15:00Z",
        "'2025-07-01 09:15:00 UTC' | 2025-07-01T09:15:00Z",
        "'2025-07-01T11:15+02:00[Europe/Paris]' | 2025-07-01T09:15:00Z",
        "'2025-07-01T09:15:00,5z' | 2025-07-01T09:15:00.5Z",
        "'Tue, 01 Jul 2025 09:15:00 GMT' | 2025-07-01T09:15:00Z",
        "'2025-07-01' | 2025-06-30T22:00:00Z",
        "9223372036825200000 | 9999-12-31T23:59:59.999999Z",
        "1751361300.125 | 2025-07-01T09:15:00.125Z",
        "'1751361300' | 2025-07-01T09:15:00Z",
        "-0.5 | 1969-12-31T23:59:59.5Z",
        "'infinity' | 9999-12-31T23:59:59.999999Z"
      })
  void readsTimestampsOfEveryCommonForm(String written, Instant meant) {
    assertThat(
            decoder("timestamp-unit=seconds", "time-zone=Europe/Oslo")
                .decode(with("'at': " + written)))
        .isEqualTo(upsert(Map.of("at", meant)));
  }

  @ParameterizedTest
  @CsvSource({
    "1751361300000, seconds, millis",
    "1751361300, millis, seconds",
    "1751361300000000000, micros, nanos"
  })
  void refusesACountInTheWrongUnitAndNamesTheRightOne(long count, String given, String right) {
    assertRefused(decoder("timestamp-unit=" + given), with("'at': " + count))
        .contains("'timestamp-unit.at' to be '" + right + "'");
    assertThat(decoder("timestamp-unit=" + right).decode(with("'at': " + count)))
        .isEqualTo(upsert(Map.of("at", Instant.parse("2025-07-01T09:15:00Z"))));
  }

  @Test
  void refusesSecondsAsDaysAndATimeWithoutAZone() {
    assertThat(decoder().decode(with("'day': 20270")))
        .isEqualTo(upsert(Map.of("day", LocalDate.of(2025, 7, 1))));
    assertThat(decoder().decode(with("'day': -2147472692")))
        .as("Debezium's infinity")
        .isEqualTo(upsert(Map.of("day", LocalDate.of(9999, 12, 31))));
    assertThat(List.of("1751328000", "1751328000000", "'1751328000000000'"))
        .map(midnight -> decoder().decode(with("'day': " + midnight)))
        .containsOnly(Docs.upsert(Map.of("day", LocalDate.of(2025, 7, 1))));
    assertRefused(decoder(), with("'day': 1751361300")).contains("days since 1970", "seconds");
    assertRefused(decoder(), with("'at': '2025-07-01 11:15:00'")).contains("'time-zone'");
  }

  @Test
  void keepsJsonbAsJson() {
    Mutation meant = upsert(Map.of("meta", "{\"a\":1}"));
    String schema =
        "{'type': 'struct', 'fields': [{'field': 'meta', 'type': 'string',"
            + " 'name': 'io.debezium.data.Json'}]}";
    String row = "'v': [1, 2.5], 'meta': '{\\'a\\':1}'";
    assertThat(decoder().decode(json("7", "{'schema': " + schema + ", 'payload': {" + row + "}}")))
        .isEqualTo(meant);
    assertThat(decoder().decode(json("7", "{" + row + ", '__deleted': 'false'}"))).isEqualTo(meant);
  }

  @Test
  void asksWhetherDigitsAreHexadecimal() {
    MessageDecoder decoder = decoder();
    Message digits = with("'blob': 'beef'");
    Mutation asBase64 = upsert(Map.of("blob", ByteBuffer.wrap(Base64.getDecoder().decode("beef"))));
    assertRefused(decoder, digits).contains("'binary-encoding'");
    assertThat(decoder("binary-encoding=hex").decode(digits))
        .isEqualTo(upsert(Map.of("blob", ByteBuffer.wrap(new byte[] {(byte) 0xbe, (byte) 0xef}))));
    assertThat(decoder("binary-encoding=base64").decode(digits)).isEqualTo(asBase64);
    assertRefused(decoder, with("'blob': 'DEADBEEF'")).contains("'binary-encoding'");
    assertThat(decoder.decode(with("'blob': 'AAAAAAAA'")))
        .isEqualTo(upsert(Map.of("blob", ByteBuffer.allocate(6))));
  }

  @Test
  void readsVectorsOfBigEndianBytes() {
    String bytes =
        Base64.getEncoder()
            .encodeToString(ByteBuffer.allocate(8).putFloat(1).putFloat(2.5f).array());
    assertThat(decoder("byte-order=big-endian").decode(json("7", "{'v': '" + bytes + "'}")))
        .isEqualTo(upsert(Map.of()));
  }

  @Test
  void readsASparseVectorAsAMap() {
    SparseVector words = SparseVector.of(new int[] {4, 90}, new float[] {2, 0.5f});
    assertThat(decoder().decode(with("'words': {'90': 0.5, '4': 2}")))
        .isEqualTo(new Mutation.Upsert(Docs.RECORD.withSparseVectors(Map.of("words", words))));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'size': 99, 'indices': [4, 90], 'values': ['2', 0.5]}",
        "[[90, 0.5], [4, 2]]",
        "'{4:2,90:0.5}/99'"
      })
  void readsSparseVectorsOfSparkAndPgvector(String written) {
    SparseVector words = SparseVector.of(new int[] {4, 90}, new float[] {2, 0.5f});
    assertThat(decoder().decode(with("'words': " + written)))
        .isEqualTo(new Mutation.Upsert(Docs.RECORD.withSparseVectors(Map.of("words", words))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"['1', '2.50']", "'{1,2.5}'", "' [1, 2.5] '", "'\\\\x0000803f00002040'"})
  void readsVectorsInStrings(String vector) {
    assertThat(decoder().decode(json("7", "{'v': " + vector + "}"))).isEqualTo(upsert(Map.of()));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'20250701'",
        "'2025/07/01'",
        "'20270'",
        "'2025-07-01 00:00:00'",
        "'2025-06-30T22:00:00Z'"
      })
  void readsDatesOfEveryCommonForm(String written) {
    assertThat(decoder("time-zone=Europe/Oslo").decode(with("'day': " + written)))
        .isEqualTo(upsert(Map.of("day", LocalDate.of(2025, 7, 1))));
  }

  @Test
  void refusesATimeThatWouldChange() {
    MessageDecoder decoder = decoder("time-zone=Europe/Oslo");
    assertRefused(decoder, with("'day': '2025-07-01T09:15:00Z'")).contains("midnight");
    assertRefused(decoder, with("'at': '2025-03-30 02:30:00'")).contains("skipped", "Europe/Oslo");
  }

  @Test
  void refusesACountThatContradictsTheUnitOfItsSchema() {
    String wrapped =
        "{'schema': {'type': 'struct', 'fields': [{'field': 'at', 'type': 'int64',"
            + " 'name': 'org.apache.kafka.connect.data.Timestamp'}]},"
            + " 'payload': {'v': [1, 2.5], 'at': %s}}";
    assertRefused(decoder(), json("7", wrapped.formatted(1751361300L))).contains("like seconds");
    assertRefused(decoder(), json("7", wrapped.formatted(1751361300000000L)))
        .contains("like micros");
    assertThat(decoder().decode(json("7", wrapped.formatted(1728000000L))))
        .as("a birthday")
        .isEqualTo(upsert(Map.of("at", Instant.parse("1970-01-21T00:00:00Z"))));
  }

  @Test
  void readsWhatPythonWritesForNumbersThatAreNotFinite() {
    assertThat(decoder().decode(with("'price': NaN, 'single': '-inf', 'meta': [Infinity]")))
        .isEqualTo(
            upsert(
                Map.of(
                    "price",
                    Double.NaN,
                    "single",
                    Float.NEGATIVE_INFINITY,
                    "meta",
                    "[\"Infinity\"]")));
    assertRefused(decoder(), json("7", "{'v': [1, NaN]}")).contains("NaN");
    assertRefused(decoder("json-strings=parse"), with("'meta': '[NaN]'")).contains("'[NaN]'");
  }

  @Test
  void followsAPathInAnyLetterCaseAndIntoJsonb() {
    assertThat(decoder("rename.doc.name=title").decode(with("'DOC': '{\\'Name\\': \\'a\\'}'")))
        .isEqualTo(upsert(Map.of("title", "a")));
    assertThat(decoder("rename.doc.name=title", "write-mode=patch").decode(with("'doc': null")))
        .isEqualTo(new Mutation.Patch(Docs.RECORD, Set.of("title"), Condition.NONE));
  }

  @Test
  void readsUtf16BehindItsMark() {
    byte[] value = "{\"v\": [1, 2.5], \"title\": \"Öl\"}".getBytes(StandardCharsets.UTF_16);
    assertThat(decoder().decode(Docs.message(Docs.utf8("7"), value)))
        .isEqualTo(upsert(Map.of("title", "Öl")));
  }

  @Test
  void readsHexadecimalThatCannotBeBase64WithoutBeingTold() {
    String digest = "9e107d9d372bb6826bd81d3542a419d6";
    assertThat(decoder().decode(with("'blob': '" + digest + "'")))
        .isEqualTo(upsert(Map.of("blob", ByteBuffer.wrap(HexFormat.of().parseHex(digest)))));
  }
}
