package io.vicinal.formats;

import static io.vicinal.formats.AvroWriting.FLOATS;
import static io.vicinal.formats.AvroWriting.framed;
import static io.vicinal.formats.AvroWriting.recordType;
import static io.vicinal.formats.AvroWriting.row;
import static io.vicinal.formats.AvroWriting.schema;
import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.upsert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.ErrorCategory;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.value.JsonValues;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericRecord;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SchemaRegistryTest {
  private static final List<Float> VECTOR = List.of(1f, 2.5f);
  private static final Schema FIRST = schema("v: " + FLOATS, "big: 'int'");
  private static final Message MESSAGE = message(1, row(FIRST, VECTOR, 3));
  private static final Mutation CHANGE = upsert(Map.of("big", 3L));

  private FakeRegistry registry;

  @BeforeEach
  void start() throws IOException {
    registry = FakeRegistry.start();
    registry.register(1, FIRST);
  }

  @AfterEach
  void stop() {
    registry.close();
  }

  @Test
  void followsSchemasAsTheyEvolveAndAsksForEachOnce() {
    Schema second = schema("title: 'string'", "big: 'long'", "v: " + FLOATS);
    registry.register(2, second);
    MessageDecoder decoder = decoder();

    for (int i = 0; i < 3; i++) {
      assertThat(decoder.decode(MESSAGE)).isEqualTo(CHANGE);
      assertThat(decoder.decode(message(2, row(second, "a", 1L << 40, VECTOR))))
          .isEqualTo(upsert(Map.of("title", "a", "big", 1L << 40)));
    }
    assertThat(registry.authorizations()).containsExactly("null", "null");
  }

  /** In a named context, Confluent's registry finds an id only under a subject that has it. */
  @Test
  void findsAnIdOfAnotherSubjectInTheContextOfTheUrl() {
    String path = "contexts/.eu/schemas/ids/12";
    registry.answer(path + "?subject=docs-value", 404, "{\"error_code\": 40403}");
    registry.answer(path, 200, JsonValues.write(Map.of("schema", FIRST.toString())));
    MessageDecoder decoder =
        Docs.decoder("format=avro-confluent", registry.option() + "/contexts/.eu");

    assertThat(decoder.decode(message(12, row(FIRST, VECTOR, 3)))).isEqualTo(CHANGE);
  }

  /** Ids repeat across the contexts of a registry; the other schema would swap two fields. */
  @Test
  void asksWithTheSubjectAndTakesNamesThatAvroWouldRefuse() {
    Schema written = schema("v: " + FLOATS, "small: 'int'", "big: 'int'");
    registry.register(2, schema("v: " + FLOATS, "big: 'int'", "small: 'int'"));
    String text = written.toString().replaceFirst("\\{", "{\"namespace\":\"shop-eu.public\",");
    registry.answer(
        "schemas/ids/2?subject=docs-value", 200, JsonValues.write(Map.of("schema", text)));

    assertThat(decoder().decode(message(2, row(written, VECTOR, 1, 2))))
        .isEqualTo(upsert(Map.of("small", 1, "big", 2L)));
  }

  @Test
  void refusesOrIgnoresAFieldThatTheCollectionLacks() {
    Schema second = schema("v: " + FLOATS, "extra: 'string'", "big: 'int'");
    registry.register(2, second);
    Message message = message(2, row(second, VECTOR, "a", 3));

    assertRefused(decoder(), message).startsWith("unknown field 'extra'");
    assertThat(decoder("unknown-fields=ignore").decode(message)).isEqualTo(CHANGE);
  }

  @Test
  void fetchesTheSchemasThatOneRefersTo() {
    String meta = recordType("Meta", "n: 'int'");
    String doc = recordType("Doc", "v: " + FLOATS, "meta: 'Meta'");
    registry.answer(
        "subjects/a%2Fb/versions/3",
        200, JsonValues.write(Map.of("schema", meta.replace('\'', '"'))));
    registry.answer(
        "schemas/ids/2",
        200,
        JsonValues.write(
            Map.of(
                "schema",
                doc.replace('\'', '"'),
                "references",
                List.of(Map.of("name", "Meta", "subject", "a/b", "version", 3)))));
    Schema whole = schema("v: " + FLOATS, "meta: " + meta);
    GenericRecord record = row(whole, VECTOR, row(whole.getField("meta").schema(), 5));

    assertThat(decoder().decode(message(2, record))).isEqualTo(upsert(Map.of("meta", "{\"n\":5}")));
  }

  @Test
  void looksForAReferenceInTheContextOfItsSchema() {
    Schema whole = schema("v: " + FLOATS, "big: 'int'");
    String other = schema("v: " + FLOATS, "small: 'int'").toString();
    registry.register(Map.of("subject", "row", "version", 1, "schema", other));
    registry.register(Map.of("subject", ":.eu:row", "version", 1, "schema", whole.toString()));
    registry.register(
        Map.of(
            "id",
            2,
            "subject",
            ":.eu:docs-value",
            "schema",
            "\"" + whole.getFullName() + "\"",
            "references",
            List.of(Map.of("name", "Row", "subject", "row", "version", 1))));

    assertThat(decoder().decode(message(2, row(whole, VECTOR, 3)))).isEqualTo(CHANGE);
  }

  @Test
  void sendsItsCredentials() {
    decoder("registry-user=me", "registry-password=secret").decode(MESSAGE);
    decoder("registry-token=abc").decode(MESSAGE);

    assertThat(registry.authorizations()).containsExactly("Basic bWU6c2VjcmV0", "Bearer abc");
  }

  @Test
  void blamesAMessageWithoutASchemaThatCanBeRead() {
    registry.answer("schemas/ids/3", 200, "{\"schema\": \"\", \"schemaType\": \"XML\"}");
    MessageDecoder decoder = decoder();

    assertRefused(decoder, Docs.json("7", "{'v': [1, 2]}")).contains("Confluent's wire format");
    assertRefused(decoder, message(2, row(FIRST, VECTOR, 3))).startsWith("schema 2: unknown to");
    assertRefused(decoder, message(3, row(FIRST, VECTOR, 3))).contains("'XML'; expected AVRO");
  }

  @ParameterizedTest
  @CsvSource({
    "500, {}",
    "429, slow down",
    "401, {\"error_code\": 401}",
    "404, {\"error_code\": 404}",
    "200, <html>"
  })
  void blamesNoMessageForTheRegistryAndAsksAgain(int status, String body) {
    registry.answer("schemas/ids/1", status, body);
    MessageDecoder decoder = decoder();

    assertUnavailable(decoder, "answers " + status);
    registry.register(1, FIRST);
    assertThat(decoder.decode(MESSAGE)).isEqualTo(CHANGE);
  }

  @Test
  void needsNoRegistryForASchemaThatItKnows() {
    MessageDecoder knowing = decoder();
    MessageDecoder fresh = decoder();
    knowing.decode(MESSAGE);

    registry.close();

    assertThat(knowing.decode(MESSAGE)).isEqualTo(CHANGE);
    assertUnavailable(fresh, "does not answer");
  }

  @Test
  void readsDebeziumsKeysAndEnvelopes() {
    Schema key = schema("doc_id: 'long'");
    String rowType =
        recordType(
            "Value",
            "doc_id: 'long'",
            "v: {'type': 'array', 'items': 'double'}",
            "at: {'type': 'long', 'connect.name': 'io.debezium.time.MicroTimestamp'}");
    Schema envelope =
        schema("before: ['null', " + rowType + "]", "after: ['null', 'Value']", "op: 'string'");
    registry.register(2, key);
    registry.register(3, envelope);
    GenericRecord row =
        row(envelope.getField("after").schema().getTypes().get(1), 7L, List.of(1.0, 2.5), 1500L);
    MessageDecoder decoder = Docs.decoder("format=debezium-avro-confluent", registry.option());
    byte[] seven = framed(2, row(key, 7L));

    assertThat(decoder.decode(Docs.message(seven, framed(3, row(envelope, null, row, "c")))))
        .isEqualTo(upsert(Map.of("at", Instant.parse("1970-01-01T00:00:00.0015Z"))));
    assertThat(decoder.decode(Docs.message(seven, framed(3, row(envelope, row, null, "d")))))
        .isEqualTo(decoder.decode(Docs.message(seven, null)))
        .isEqualTo(new Mutation.Delete(Docs.ID));
  }

  private MessageDecoder decoder(String... options) {
    return Docs.decoder(
        Stream.concat(Stream.of("format=avro-confluent", registry.option()), Stream.of(options))
            .toArray(String[]::new));
  }

  private static void assertUnavailable(MessageDecoder decoder, String reason) {
    assertThatThrownBy(() -> decoder.decode(MESSAGE))
        .hasMessageStartingWith(Docs.PLACE + "schema 1: the registry at http://127.0.0.1:")
        .hasMessageContaining(reason)
        .isInstanceOfSatisfying(
            VicinalException.class,
            error -> assertThat(error.category()).isEqualTo(ErrorCategory.UNAVAILABLE));
  }

  private static Message message(int schemaId, GenericRecord record) {
    return Docs.message(Docs.utf8("7"), framed(schemaId, record));
  }
}
