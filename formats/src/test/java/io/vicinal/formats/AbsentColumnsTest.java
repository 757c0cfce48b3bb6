package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.Metric;
import io.vicinal.api.Mutation;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.formats.mapping.ColumnRoles;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.SchemaBuilder;
import org.apache.kafka.connect.data.Struct;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AbsentColumnsTest {
  private static final String ENVELOPES = "format=debezium-json";
  private static final String LENIENT = "unknown-fields=ignore";
  private static final CollectionSchema NOTES =
      CollectionSchema.ofTable(
          List.of(
              new Attribute("nr", ScalarType.INT64),
              new Attribute("note", ScalarType.STRING),
              new Attribute("rev", ScalarType.INT32),
              VectorField.of("v", 2, Metric.DOT).asNullable()),
          List.of("nr"));
  private static final CollectionSchema EMBEDDED =
      ColumnRoles.withTexts(ColumnRoles.withComputed(NOTES, List.of("v")), List.of("note"));
  private static final CollectionSchema VERSIONED =
      EMBEDDED.withVersionField("rev").withTombstoneRetention(Duration.ofDays(1));

  private final CapturedLog log = new CapturedLog();

  @AfterEach
  void stopCapturing() {
    log.close();
  }

  @Test
  void refusesARowWhoseTextWasRenamedAndEachRemedyGivesWhatItPromises() {
    Message renamed = update("'remark': 'kept', 'rev': 2");
    Map<String, String> options = Docs.options(ENVELOPES, LENIENT);

    String refusal =
        assertRefused(MessageFormat.of(options).decoder(EMBEDDED), renamed)
            .startsWith("record 7 has no field 'note'")
            .actual();

    assertThat(Advice.in(refusal))
        .map(advice -> MessageFormat.of(advice.appliedTo(options)).decoder(EMBEDDED))
        .map(decoder -> decoder.decode(renamed))
        .containsExactly(upsert(Map.of("note", "kept", "rev", 2)), upsert(Map.of("rev", 2)));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "'rev': 2",
        "'remark': null, 'rev': 2",
        "'remark': '__debezium_unavailable_value', 'rev': 2",
        "'remark': 'edited', 'rev': '__debezium_unavailable_value'"
      })
  void refusesAnyRowOfATableWithoutItsText(String columns) {
    assertRefused(decoder(EMBEDDED, ENVELOPES, LENIENT), update(columns)).contains("'note'");
    assertRefused(decoder(EMBEDDED, LENIENT), json("7", "{'__op': 'u', " + columns + "}"))
        .contains("'note'");
  }

  /** The only advice was to ignore the new name, which erased the stored values. */
  @Test
  void theFirstRemedyForARenamedPlainColumnKeepsItsValues() {
    Message unchanged = update("'remark': '__debezium_unavailable_value', 'rev': 2");
    Map<String, String> options = Docs.options(ENVELOPES);

    String refusal =
        assertRefused(MessageFormat.of(options).decoder(NOTES), unchanged)
            .contains("unknown field 'remark'", "Only if records are to have no value for [note]")
            .actual();

    MessageDecoder advised =
        MessageFormat.of(Advice.in(refusal).get(0).appliedTo(options)).decoder(NOTES);
    assertThat(advised.decode(unchanged))
        .isEqualTo(
            decoder(NOTES, ENVELOPES)
                .decode(update("'note': '__debezium_unavailable_value', 'rev': 2")));
    assertThat(advised.decode(update("'remark': 'kept', 'rev': 2")))
        .isEqualTo(upsert(Map.of("note", "kept", "rev", 2)));
  }

  @Test
  void takesANullAndAPathThatFindsNothingForEmpty() {
    MessageDecoder paths = decoder(EMBEDDED, ENVELOPES, LENIENT, "rename.data.text=note");

    assertThat(decoder(EMBEDDED, ENVELOPES).decode(update("'NOTE': null, 'rev': 2")))
        .isEqualTo(upsert(Map.of("rev", 2)));
    assertThat(List.of("null", "'{}'", "{'other': 1}"))
        .map(data -> paths.decode(update("'rev': 2, 'data': " + data)))
        .containsOnly(upsert(Map.of("rev", 2)));
    assertRefused(paths, update("'rev': 2, 'facts': {'text': 'a'}")).contains("'data.text'");
  }

  @Test
  void takesAFieldOfAProtobufTypeThatIsNotSetForNull() throws IOException {
    try (FakeRegistry registry = FakeRegistry.start()) {
      Serializers serializers = new Serializers(registry);
      MessageDecoder decoder =
          decoder(
              EMBEDDED,
              "format=protobuf-confluent",
              "registry-url=" + registry.url(),
              "key-format=json",
              LENIENT);

      assertThat(decoder.decode(protobufWithNullIn("note", serializers)))
          .isEqualTo(upsert(Map.of("rev", 2)));
      assertRefused(decoder, protobufWithNullIn("remark", serializers)).contains("'note'");
    }
  }

  /** A flattened row that only its header shows to be Debezium's. */
  private static Message protobufWithNullIn(String field, Serializers serializers) {
    Schema type =
        SchemaBuilder.struct()
            .field("rev", Schema.INT32_SCHEMA)
            .field(field, Schema.OPTIONAL_STRING_SCHEMA)
            .build();
    byte[] value =
        serializers.write(
            Serializers.Encoding.CONFLUENT_PROTOBUF, type, new Struct(type).put("rev", 2));
    Map<String, byte[]> headers = Map.of("__debezium.context.connectorName", Docs.utf8("mysql"));
    return new Message("docs", 2, 17, Docs.utf8("7"), value, headers);
  }

  @Test
  void refusesARenamedVector() {
    assertRefused(decoder(NOTES, ENVELOPES, LENIENT), update("'note': 'a', 'rev': 1, 'w': [1, 2]"))
        .contains("'rename.w' to be 'v'");
  }

  @Test
  void warnsOfAnotherColumnUnlessItIsToFail() {
    Message renamed = update("'note': 'a', 'revision': 2");

    assertThat(decoder(EMBEDDED, ENVELOPES, LENIENT).decode(renamed))
        .isEqualTo(upsert(Map.of("note", "a")));
    assertThat(log.lines()).anyMatch(line -> line.contains("record 7 has no field 'rev'"));
    assertRefused(decoder(EMBEDDED, ENVELOPES, LENIENT, "absent-columns=fail"), renamed)
        .contains("'rename.revision' to be 'rev'");

    Message older = update("'note': 'a'");
    assertRefused(decoder(EMBEDDED, ENVELOPES, "absent-columns=fail"), older)
        .contains("If the row is older than the column, leave absent-columns unset");
    assertThat(decoder(EMBEDDED, ENVELOPES).decode(older)).isEqualTo(upsert(Map.of("note", "a")));
  }

  @Test
  void letsOtherProducersLeaveTheirNullsOut() {
    MessageDecoder decoder = decoder(EMBEDDED, LENIENT);

    assertThat(decoder.decode(json("7", "{'rev': 2}"))).isEqualTo(upsert(Map.of("rev", 2)));
    assertThat(log.lines()).isEmpty();
    assertThat(decoder.decode(json("7", "{'remark': 'a'}"))).isEqualTo(upsert(Map.of()));
    assertThat(log.lines()).anyMatch(line -> line.contains("record 7 has no field 'note'"));
  }

  @Test
  void expectsNoColumnInAPatch() {
    assertThat(decoder(EMBEDDED, ENVELOPES, "write-mode=patch").decode(update("'rev': 2")))
        .isEqualTo(new Mutation.Patch(record(Map.of("rev", 2))));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'note': 'new'}", "{'note': 'new', 'rev': null}"})
  void namesTheVersionThatAMessageLacks(String value) {
    assertThat(decoder(VERSIONED).decode(json("7", value)))
        .isEqualTo(upsert(Map.of("note", "new")));
    assertThat(log.lines())
        .singleElement()
        .asString()
        .contains(Docs.PLACE + "record 7 has no value in the version column 'rev'");
    assertRefused(decoder(VERSIONED, "absent-columns=fail"), json("7", value)).contains("'rev'");
  }

  @Test
  void everyDeleteCarriesItsVersionOrDrawsAWarning() {
    MessageDecoder rows = decoder(VERSIONED, ENVELOPES, "tombstones=ignore");
    MessageDecoder merges = decoder(VERSIONED, "write-mode=merge", "delete-clears=note,rev");
    String mongo = "{'op': 'd', 'source': {'connector': 'mongodb'}, 'before': '{\\'rev\\': 4}'}";

    assertThat(rows.decode(json("{'id': '7'}", mongo))).isEqualTo(Mutation.Delete.at(Docs.ID, 4));
    assertThat(merges.decode(json("7", "{'__deleted': true, 'rev': 4}")))
        .isEqualTo(new Mutation.Patch(record(Map.of("rev", 4)), Set.of("note"), Condition.NONE));
    assertThat(log.lines()).isEmpty();
    assertThat(rows.decode(json("{'nr': 7}", "{'op': 'd', 'before': {'nr': 7, 'rev': null}}")))
        .isEqualTo(new Mutation.Delete(Docs.ID));
    assertThat(log.lines()).singleElement().asString().contains("'rev'", "REPLICA IDENTITY FULL");
  }

  private static MessageDecoder decoder(CollectionSchema schema, String... options) {
    return MessageFormat.of(Docs.options(options)).decoder(schema);
  }

  private static Message update(String columns) {
    return json("{'nr': 7}", "{'op': 'u', 'after': {'nr': 7, " + columns + "}}");
  }

  private static VectorRecord record(Map<String, Object> attributes) {
    return new VectorRecord(Docs.ID, Map.of(), attributes);
  }

  private static Mutation upsert(Map<String, Object> attributes) {
    return new Mutation.Upsert(record(attributes));
  }
}
