package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.upsert;
import static io.vicinal.formats.Recording.message;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Condition;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.testkit.FullRunSource;
import io.vicinal.testkit.Sample;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys and values that Confluent's serializers made: see {@link Recording}. */
class RealSerializersTest {
  private static final Map<String, Object> DEFAULTS =
      Map.of("title", "", "small", 0, "flag", false, "tags", List.of());

  private FakeRegistry registry;

  @BeforeEach
  void start() throws IOException {
    registry = FakeRegistry.start();
    Recording.schemas().forEach(registry::register);
  }

  @AfterEach
  void stop() {
    registry.close();
  }

  private static Map<String, Mutation> changes() {
    VectorRecord plain =
        new VectorRecord(
            Docs.ID,
            Docs.RECORD.vectors(),
            Map.of("words", SparseVector.of(new int[] {0, 9}, new float[] {0.25f, 0.5f})),
            Map.of(
                "title", "Tides", "small", -3, "big", 0L, "flag", true, "tags", List.of("a", "b")));
    Map<String, Object> rich =
        Map.ofEntries(
            Map.entry("at", Instant.parse("2024-03-05T12:30:00.000250Z")),
            Map.entry("day", LocalDate.of(2024, 2, 29)),
            Map.entry("small", 0),
            Map.entry("meta", "{\"a\":[1,2.5,null,\"x\",{\"b\":true}]}"),
            Map.entry("price", -19.99),
            Map.entry("blob", ByteBuffer.wrap(new byte[] {0, -1})),
            Map.entry("counts", List.of((1L << 32) - 1)),
            Map.entry("title", "CLOTH"));
    return Map.of(
        "plain", new Mutation.Upsert(plain),
        "defaults", upsert(DEFAULTS),
        "rich", upsert(rich),
        "unset", upsert(Map.of("big", 0L, "blob", ByteBuffer.allocate(0), "counts", List.of())),
        "imported", upsert(Map.of("meta", "{\"country\":\"NO\",\"zones\":[-1]}")),
        "legacy", upsert(Map.of("small", 0, "title", "café \"noir\"", "price", -1500.0)),
        "avro", upsert(Map.of("meta", "{\"country\":\"NO\"}")),
        "json", upsert(Map.of("meta", "\"text\"")));
  }

  @ParameterizedTest
  @CsvSource({"prefix, false", "header, false", "prefix, true", "header, true"})
  void readsEveryEncodingAndDeletesByItsKeys(String place, boolean text) {
    if (text) {
      Recording.schemasAsText().forEach(registry::register);
    }
    MessageDecoder decoder = decoder();

    assertThat(changes())
        .allSatisfy((name, change) -> {
          Message message = message(name, place);
          assertThat(decoder.decode(message)).as(name).isEqualTo(change);
          assertThat(decoder.decode(withValue(message, null)))
              .isEqualTo(new Mutation.Delete(Docs.ID));
        });
    assertRefused(decoder, message("unsigned", place)).contains("'big': 18446744073709551615");
  }

  @Test
  void asksForTheDescriptorOfAText() {
    for (Map<Object, Object> schema : Recording.schemas()) {
      if ("PROTOBUF".equals(schema.get("schemaType"))) {
        String path = "schemas/guids/" + schema.get("guid");
        registry.answer(path + "?format=serialized", 200, JsonValues.write(schema));
        schema.put("schema", "edition = \"2023\";");
        registry.answer(path, 200, JsonValues.write(schema));
      }
    }

    assertThat(decoder().decode(message("defaults", "header"))).isEqualTo(upsert(DEFAULTS));
  }

  @ParameterizedTest
  @CsvSource("prefix")
  @FullRunSource("header")
  void takesAnEmptyVectorForNone(String place) {
    Mutation patch = decoder("write-mode=patch").decode(message("empty", place));

    VectorRecord fields = new VectorRecord(Docs.ID, Map.of(), Map.of(), DEFAULTS);
    assertThat(patch).isEqualTo(new Mutation.Patch(fields, Set.of(), Condition.NONE));
    assertRefused(decoder(), message("empty", place)).contains("'v'");
  }

  @Test
  void readsJsonWithoutARegistry() {
    for (String place : List.of("prefix", "header")) {
      assertThat(Docs.decoder("key-format=json").decode(message("json", place)))
          .isEqualTo(changes().get("json"));
    }
  }

  @Test
  void takesNoKeyWithASchemaForText() {
    Message tombstone = withValue(message("avro", "header"), null);

    assertThat(Docs.decoder("format=avro-confluent", registry.option()).decode(tombstone))
        .isEqualTo(new Mutation.Delete(Docs.ID));
    assertRefused(Docs.decoder("key-format=string"), tombstone)
        .contains("in the header __key_schema_id", "avro-confluent");
  }

  @Test
  void keepsTheSchemaOfADeadLetter() {
    Message message = message("plain", "header");
    Letter letter = Letter.of(message, Refusal.of("bad"), Letter.Form.WHOLE);

    Message again = new Message("dead", 0, 0, letter.key(), letter.value(), letter.headers());
    assertThat(decoder().decode(again)).isEqualTo(changes().get("plain"));
  }

  @ParameterizedTest
  @CsvSource({
    "3801, a number for a map, field 'words'",
    "1a0161, of another type than the schema's, field 'small'",
    "a00601, beyond the schema, unknown field '#100'",
    "0a7f, cut short, malformed Protobuf of type shop.Plain",
    "1201ff, no UTF-8, malformed Protobuf",
    "0c, the end of no group, malformed Protobuf"
  })
  void refusesAFieldThatDoesNotFit(String hex, String fault, String reason) {
    Message good = message("defaults", "header");
    byte[] value = HexFormat.of().parseHex(HexFormat.of().formatHex(good.value()) + hex);

    assertRefused(decoder(), withValue(good, value)).as(fault).contains(reason);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "01", "0206", "040200ff", "040204", "7f"})
  void refusesIndexesThatNameNoType(String indexes) {
    Message good = message("defaults", "prefix");
    String id = HexFormat.of().formatHex(good.value(), 0, SchemaId.ID_BYTES);

    assertRefused(decoder(), withValue(good, HexFormat.of().parseHex(id + indexes)))
        .containsAnyOf("message indexes that name no type", "malformed Protobuf");
  }

  @Test
  void blamesNothingButTheMessageForAnyDamagedByte() {
    MessageDecoder decoder = decoder();
    Message good = message("rich", "header");
    byte[] value = requireNonNull(good.value());

    for (int bit = 0; bit < value.length * Byte.SIZE; bit += Sample.stride()) {
      byte[] damaged = Arrays.copyOf(value, value.length);
      damaged[bit / Byte.SIZE] ^= (byte) (1 << (bit % Byte.SIZE));
      try {
        assertThat(decoder.decode(withValue(good, damaged)).id()).isEqualTo(Docs.ID);
      } catch (VicinalException e) {
        assertThat(e.category()).isEqualTo(ErrorCategory.USER);
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"PII, title, false", "COUNT, small, true"})
  @FullRunSource({"PII, title, true", "COUNT, small, false"})
  void refusesAnEncryptedFieldOfProtobufByName(String tag, String field, boolean text) {
    for (Map<Object, Object> schema : text ? Recording.schemasAsText() : Recording.schemas()) {
      Map<String, Object> rule = new HashMap<>(Map.of("name", "hide", "type", "ENCRYPT"));
      rule.put("tags", List.of(tag, "SECRET"));
      schema.put("ruleSet", Map.of("domainRules", List.of(rule)));
      registry.register(schema);
    }

    assertRefused(decoder(), message("plain", "prefix"))
        .contains("the rule 'hide' encrypts field '" + field + "';");
    assertThat(decoder().decode(message("avro", "prefix"))).isEqualTo(changes().get("avro"));
  }

  private MessageDecoder decoder(String... options) {
    Stream<String> always =
        Stream.of("format=protobuf-confluent", "key-format=json-confluent", registry.option());
    return Docs.decoder(Stream.concat(always, Stream.of(options)).toArray(String[]::new));
  }

  private static Message withValue(Message message, byte @Nullable [] value) {
    return new Message("docs", 2, 17, message.key(), value, message.headers());
  }
}
