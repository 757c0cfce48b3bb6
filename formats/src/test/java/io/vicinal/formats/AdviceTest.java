package io.vicinal.formats;

import static io.vicinal.formats.Docs.json;
import static io.vicinal.formats.Docs.upsert;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.LocalDate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each remedy of a refusal is read out of its text and applied, and gives what it promises. */
class AdviceTest {
  private static final Mutation PLAIN = upsert(Map.of());
  private static final Mutation DELETE = new Mutation.Delete(Docs.ID);
  private static final Instant NOON = Instant.parse("2025-07-01T12:00:00Z");
  private static final CollectionSchema BY_TEXT =
      new CollectionSchema(IdType.STRING, List.of(VectorField.of("v", 8, Metric.DOT)), List.of());

  /** A message that is refused with these options, and what each remedy makes of it. */
  record Case(
      CollectionSchema schema, Map<String, String> options, Message message, List<Mutation> after) {
    Case with(String... given) {
      return new Case(schema, Docs.options(given), message, after);
    }

    Mutation read(Map<String, String> given) {
      return MessageFormat.of(given).decoder(schema).decode(message);
    }
  }

  private static Case value(String value, Mutation... after) {
    return new Case(Docs.SCHEMA, Map.of(), json("7", value), List.of(after));
  }

  private static Case field(String field, Mutation... after) {
    return value("{'v': [1, 2.5], " + field + "}", after);
  }

  private static Case key(byte[] key, String... ids) {
    List<Mutation> deletes =
        Stream.of(ids).<Mutation>map(id -> new Mutation.Delete(RecordId.of(id))).toList();
    return new Case(BY_TEXT, Map.of(), Docs.message(key, null), deletes);
  }

  private static byte[] hex(String digits) {
    return HexFormat.of().parseHex(digits);
  }

  private static Mutation stored(String column, Object value) {
    return upsert(Map.of(column, value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value));
  }

  static Stream<Case> keys() {
    String bare = "avro-schema=" + AvroWriting.schema("v: " + AvroWriting.FLOATS);
    String uuid = "f0112233-4455-6677-8899-aabbccddeeff";
    return Stream.of(
        key(Docs.utf8("{'sku': 'k1'}"), "k1", "{\"sku\": \"k1\"}"),
        key(Docs.utf8("'k1'"), "k1", "\"k1\""),
        key(Docs.utf8("Struct{sku=k1}"), "k1", "Struct{sku=k1}"),
        key(Docs.utf8("Key(sku=k1)"), "Key(sku=k1)"),
        key(Docs.utf8("'k1'"), "k1", "\"k1\"").with("id-field=sku"),
        key(Docs.utf8("k1"), "k1").with("key-format=int64"),
        key(Docs.utf8("Struct{sku=k1}"), "k1").with("key-format=json"),
        key(hex("0000002a"), "42"),
        key(hex("fffffffe"), "-2"),
        key(hex("000000000000002a"), "42").with("key-format=string"),
        key(hex("000000000000002a"), "42").with("key-format=int32"),
        key(hex(uuid.replace("-", "")), uuid),
        key(hex("0a68656c6c6f"), "hello"),
        key(Docs.utf8("H" + uuid), uuid, "H" + uuid).with("format=avro", bare),
        value(
            "{'id': 8, 'v': [1, 2.5]}",
            new Mutation.Upsert(VectorRecord.of(RecordId.of(8), "v", DenseVector.of(1, 2.5f)))));
  }

  static Stream<Case> fields() {
    String envelope = "{'op': 'd', 'before': {'id': 7}, 'after': null}";
    return Stream.of(
        field("'colour': 'red'", PLAIN),
        field("'gone': true", PLAIN, DELETE),
        field("'is_deleted': true", DELETE, PLAIN),
        field("'_delete': 1", DELETE, PLAIN).with("unknown-fields=ignore"),
        field("'deletedAt': '2025-07-01 12:00:00'", DELETE, PLAIN).with("unknown-fields=ignore"),
        field("'Op': 'D'", DELETE, PLAIN).with("unknown-fields=ignore"),
        field("'action': 'remove'", DELETE, PLAIN),
        value("{'no': 7, 'v': [1, 2.5]}", PLAIN, PLAIN),
        field("'kind': 'delete'", DELETE).with("delete-field=kind"),
        field("'kind': 'd'", DELETE).with("delete-field=kind", "delete-value=delete"),
        field("'payload': {'Title': 'a'}", stored("title", "a"), PLAIN),
        value("{'vec': [1, 2.5]}", PLAIN),
        value("{'data': [{'embedding': [1, 2.5]}]}", PLAIN).with("unknown-fields=ignore"),
        value(envelope, DELETE).with("unknown-fields=ignore", "write-mode=patch"),
        value("{'v': [1, 2.5]}", PLAIN).with("format=debezium-json"),
        field("'words': null, '__deleted': 'false'", PLAIN));
  }

  static Stream<Case> values() {
    Instant early = Instant.parse("1970-01-21T06:29:31.200Z");
    String digest = "0123456789abcdef".repeat(2);
    return Stream.of(
        field("'at': 1751371200", stored("at", NOON)),
        field("'at': '1751371200000000'", stored("at", NOON)),
        field("'at': 1751371200000", stored("at", NOON)).with("timestamp-unit=seconds"),
        field("'at': 1751371200", stored("at", NOON), stored("at", early))
            .with("timestamp-unit=millis"),
        field("'at': '2025-07-01 12:00'", stored("at", NOON)),
        field("'at': '+12025-07-01T12:00Z'", stored("at", Instant.parse("+12025-07-01T12:00:00Z"))),
        field("'day': 1751320800", stored("day", LocalDate.of(2025, 7, 1)))
            .with("time-zone=Europe/Oslo"),
        field("'day': 1751328000000", stored("day", LocalDate.of(2025, 7, 1)))
            .with("timestamp-unit=seconds"),
        field("'blob': 'BEEF'", stored("blob", hex("beef")), stored("blob", hex("044105"))),
        field("'blob': 'AQI='", stored("blob", hex("0102"))).with("binary-encoding=hex"),
        field("'blob': '" + digest + "'", stored("blob", hex(digest)))
            .with("binary-encoding=base64"),
        field("'meta': '[1]'", stored("meta", "[1]"), stored("meta", "\"[1]\"")),
        field("'meta': 'oak'", stored("meta", "\"oak\"")).with("json-strings=parse"),
        swapped());
  }

  private static Case swapped() {
    float[] floats = {0.1f, 0.2f, 0.3f, -0.4f, 0.6f, 0.7f, -0.8f, 0.9f};
    ByteBuffer bytes = ByteBuffer.allocate(Float.BYTES * floats.length);
    bytes.asFloatBuffer().put(floats);
    VectorRecord record = VectorRecord.of(RecordId.of("k"), "v", DenseVector.of(floats));
    Message message =
        json("k", "{'v': '" + Base64.getEncoder().encodeToString(bytes.array()) + "'}");
    return new Case(BY_TEXT, Map.of(), message, List.of(new Mutation.Upsert(record)));
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource({"keys", "fields", "values"})
  void eachRemedyGivesWhatItPromises(Case refused) {
    VicinalException refusal =
        catchThrowableOfType(VicinalException.class, () -> refused.read(refused.options()));

    assertThat(refusal).hasMessageStartingWith(Docs.PLACE);
    assertThat(Advice.in(String.valueOf(refusal.getMessage())))
        .as(refusal.getMessage())
        .extracting(advice -> refused.read(advice.appliedTo(refused.options())))
        .containsExactlyElementsOf(refused.after());
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource({"keys", "fields", "values"})
  void aListenerHearsTheOptionsThatTheTextAdvises(Case refused) {
    List<Map.Entry<String, String>> heard = new ArrayList<>();
    DecodingListener listener =
        new DecodingListener() {
          @Override
          public void refused(List<Suggestion> remedies) {
            remedies.forEach(each ->
                each.value().ifPresent(value -> heard.add(Map.entry(each.option(), value))));
          }
        };
    MessageDecoder decoder =
        MessageFormat.of(refused.options()).decoder(refused.schema(), listener);

    VicinalException refusal =
        catchThrowableOfType(VicinalException.class, () -> decoder.decode(refused.message()));

    assertThat(refusal).isExactlyInstanceOf(VicinalException.class);
    assertThat(Advice.in(String.valueOf(refusal.getMessage())))
        .flatMap(advice -> advice.options().entrySet())
        .containsExactlyInAnyOrderElementsOf(heard);
  }
}
