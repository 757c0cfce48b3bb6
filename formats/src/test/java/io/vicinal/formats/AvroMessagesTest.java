package io.vicinal.formats;

import static io.vicinal.formats.AvroWriting.FLOATS;
import static io.vicinal.formats.AvroWriting.bytes;
import static io.vicinal.formats.AvroWriting.recordType;
import static io.vicinal.formats.AvroWriting.row;
import static io.vicinal.formats.AvroWriting.schema;
import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.upsert;
import static io.vicinal.formats.Docs.utf8;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

class AvroMessagesTest {
  private static final List<Float> VECTOR = List.of(1f, 2.5f);
  private static final Schema WIDE =
      schema(
          "v: " + FLOATS,
          "flag: 'boolean'",
          "small: ['null', 'long']",
          "big: 'long'",
          "single: 'double'",
          "price: {'type': 'bytes', 'logicalType': 'decimal', 'precision': 9, 'scale': 2}",
          "title: {'type': 'enum', 'name': 'Kind', 'symbols': ['A', 'B']}",
          "day: {'type': 'int', 'logicalType': 'date'}",
          "at: {'type': 'long', 'logicalType': 'timestamp-micros'}",
          "blob: 'bytes'",
          "meta: {'type': 'map', 'values': " + FLOATS + "}",
          "tags: {'type': 'array', 'items': 'string'}");

  @Test
  void readsEveryKindOfField() {
    Map<String, Object> expected =
        Map.ofEntries(
            Map.entry("flag", true),
            Map.entry("small", -3),
            Map.entry("big", Long.MIN_VALUE),
            Map.entry("single", 0.1f),
            Map.entry("price", -2.55),
            Map.entry("title", "B"),
            Map.entry("day", LocalDate.of(1969, 12, 31)),
            Map.entry("at", Instant.parse("1970-01-01T00:00:01.000001Z")),
            Map.entry("blob", ByteBuffer.wrap(hex("0102"))),
            Map.entry("meta", "{\"a\":[1.0,2.5]}"),
            Map.entry("tags", List.of("Öl", "")));

    assertThat(decode(wide())).isEqualTo(upsert(expected));
  }

  static Stream<GenericRecord> vectors() {
    Schema fixed = schema("v: {'type': 'fixed', 'name': 'Two', 'size': 8}");
    byte[] littleEndian = hex("0000803f00002040");
    return Stream.of(
        row(schema("v: ['null', {'type': 'array', 'items': ['null', 'float']}]"), VECTOR),
        row(schema("v: {'type': 'array', 'items': 'double'}"), List.of(1.0, 2.5)),
        row(schema("v: {'type': 'array', 'items': ['int', 'float']}"), List.of(1, 2.5f)),
        row(schema("v: 'bytes'"), ByteBuffer.wrap(littleEndian)),
        row(fixed, new GenericData.Fixed(fixed.getField("v").schema(), littleEndian)));
  }

  @ParameterizedTest
  @MethodSource("vectors")
  void readsVectorsAsArraysAndAsBytes(GenericRecord record) {
    assertThat(decode(record)).isEqualTo(upsert(Map.of()));
  }

  @ParameterizedTest
  @CsvSource({
    "timestamp-millis, 1500",
    "local-timestamp-micros, 1500000",
    "timestamp-nanos, 1500000999"
  })
  void knowsTheUnitOfATimestamp(String type, long count) {
    Schema schema = schema("v: " + FLOATS, "at: {'type': 'long', 'logicalType': '" + type + "'}");

    assertThat(decode(row(schema, VECTOR, count)))
        .isEqualTo(upsert(Map.of("at", Instant.ofEpochMilli(1500))));
  }

  @Test
  void readsAUuidOfSixteenBytesAsItsText() {
    Schema schema =
        schema(
            "v: " + FLOATS,
            "title: {'type': 'fixed', 'name': 'Uuid', 'size': 16, 'logicalType': 'uuid'}");
    byte[] uuid = hex("00112233445566778899aabbccddeeff");

    assertThat(
            decode(
                row(
                    schema,
                    VECTOR,
                    new GenericData.Fixed(schema.getField("title").schema(), uuid))))
        .isEqualTo(upsert(Map.of("title", "00112233-4455-6677-8899-aabbccddeeff")));
  }

  @Test
  void makesNoZerosOfNulls() {
    Schema schema =
        schema("v: {'type': 'array', 'items': ['null', 'float']}", "small: ['null', 'int']");

    assertThat(decode(row(schema, VECTOR, null))).isEqualTo(upsert(Map.of()));
    assertRefused(decoder(schema), message(bytes(row(schema, Arrays.asList(1f, null), 1))))
        .isEqualTo("field 'v': component 1 is null; expected a number");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'string'                             | feffffff0f           | a length of 2147483647
          'bytes'                              | 01                   | a length of -1
          'string'                             | 04c328               | 0xc3 at byte 0 of a text
          'long'                               | ffffffffffffffffff02 | more than 64 bits
          'int'                                | 8080808010           | 2147483648; expected an int
          'int'                                | 0202                 | 1 bytes more
          'boolean'                            | 02                   | choice 2; expected 0..1
          ['null', 'int']                      | 04                   | choice 2; expected 0..1
          {'type': 'array', 'items': 'float'}  | feffffff0f           | a length of 2147483647
          {'type': 'array', 'items': 'null'}   | feffffffffffffff7f00 | a length of
          {'type': 'map', 'values': 'null'}    | ffffffffffffffffff0100 | a length of
          """)
  void refusesWhatClaimsMoreThanIsThere(String type, String bytes, String reason) {
    assertRefused(decoder(schema("x: " + type)), message(hex(bytes))).contains(reason);
  }

  @Test
  void refusesNestingAndMassesOfValues() {
    byte[] ones = new byte[1_000_000];
    Arrays.fill(ones, (byte) 2);
    Schema nulls =
        schema(
            "x: {'type': 'array', 'items': {'type': 'array', 'items': "
                + recordType("Empty")
                + "}}");
    // Each two bytes claim 63 records that take none.
    byte[] claims = hex("c0b802" + "7e00".repeat(20_000) + "00".repeat(64));

    assertRefused(decoder(schema("next: ['null', 'Doc']")), message(ones))
        .contains("too deep")
        .hasSizeLessThan(200);
    assertRefused(decoder(nulls), message(claims)).contains("too many values");
  }

  @Test
  void refusesEveryMessageThatIsCutShort() {
    byte[] whole = bytes(wide());
    MessageDecoder decoder = decoder(WIDE);

    for (int length = 0; length < whole.length; length++) {
      assertRefused(decoder, message(Arrays.copyOf(whole, length))).contains("malformed Avro");
    }
  }

  @Test
  void decodesOrBlamesTheMessageWhateverByteIsDamaged() {
    byte[] whole = bytes(wide());
    MessageDecoder decoder = decoder(WIDE);

    for (int bit = 0; bit < whole.length * Byte.SIZE; bit++) {
      byte[] damaged = whole.clone();
      damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      try {
        assertThat(decoder.decode(message(damaged)).id()).isEqualTo(Docs.ID);
      } catch (VicinalException e) {
        assertThat(e.category()).as("bit %d", bit).isEqualTo(ErrorCategory.USER);
      }
    }
  }

  private static GenericRecord wide() {
    return row(
        WIDE,
        VECTOR,
        true,
        -3L,
        Long.MIN_VALUE,
        0.1,
        ByteBuffer.wrap(hex("ff01")),
        new GenericData.EnumSymbol(WIDE.getField("title").schema(), "B"),
        -1,
        1_000_001L,
        ByteBuffer.wrap(hex("0102")),
        Map.of("a", VECTOR),
        List.of("Öl", ""));
  }

  private static Mutation decode(GenericRecord record) {
    return decoder(record.getSchema()).decode(message(bytes(record)));
  }

  private static MessageDecoder decoder(Schema schema) {
    return Docs.decoder("format=avro", "avro-schema=" + schema);
  }

  private static Message message(byte[] value) {
    return Docs.message(utf8("7"), value);
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }
}
