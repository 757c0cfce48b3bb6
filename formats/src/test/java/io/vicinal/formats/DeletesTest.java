package io.vicinal.formats;

import static io.vicinal.formats.Docs.assertRefused;
import static io.vicinal.formats.Docs.decoder;
import static io.vicinal.formats.Docs.json;
import static io.vicinal.formats.Docs.message;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.IdType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.avro.Schema;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A delete deletes, or is refused. */
class DeletesTest {
  private static final CollectionSchema BY_SKU =
      new CollectionSchema(
          IdType.STRING,
          Docs.SCHEMA.vectorFields(),
          List.of(new Attribute("sku", ScalarType.STRING)));
  private static final Mutation DELETE = new Mutation.Delete(Docs.ID);

  private static MessageDecoder bySku(String... options) {
    return MessageFormat.of(Docs.options(options)).decoder(BY_SKU);
  }

  private static Mutation delete(String id) {
    return new Mutation.Delete(RecordId.of(id));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'sku': 'k1'}", "'k1'", " {'schema': null, 'payload': 'k1'}"})
  void aKeyInJsonIsNoIdUntilTheOptionSaysHowToReadIt(String key) {
    assertRefused(bySku(), json(key, "{'v': [1, 2]}")).contains("'key-format' to be 'json'");
    assertThat(bySku("id-field=sku", "key-format=string").decode(json(key, null)))
        .isEqualTo(delete(key.replace('\'', '"')));

    assertThat(bySku("id-field=sku", "key-format=json").decode(json(key, null)))
        .isEqualTo(delete("k1"));
    assertThat(bySku("key-format=json").change(key.replace('\'', '"'), null))
        .isEqualTo(delete("k1"));
    assertThat(bySku("key-format=string").decode(json(key, null)))
        .isEqualTo(delete(key.replace('\'', '"')));
  }

  @ParameterizedTest
  @CsvSource({"0000002a, int32", "000000000000002a, int64"})
  void aBinaryKeyIsRefusedWithTheFormatThatReadsIt(String hex, String format) {
    Message tombstone = message(HexFormat.of().parseHex(hex), null);
    assertRefused(bySku(), tombstone).contains("binary form", "'" + format + "'");
    assertThat(bySku("key-format=" + format).decode(tombstone)).isEqualTo(delete("42"));
  }

  @Test
  void refusesKeysOfAvroAndOfPrintedStructs() {
    assertRefused(bySku(), message(HexFormat.of().parseHex("0000000003066b3130"), null))
        .contains("'avro-confluent'");
    assertRefused(bySku(), json("Struct{sku=k1}", null)).contains("StringConverter");
    assertThatThrownBy(() -> bySku().change("Struct{sku=k1}", null))
        .hasMessageContaining("StringConverter");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{6B29FC40-CA47-1067-B31D-00DD010662DA}",
        "[draft] notes",
        "a\tb",
        "12",
        "(1)",
        "f(x)"
      })
  void takesTextThatIsNotSerialized(String key) {
    assertThat(bySku().decode(json(key, null))).isEqualTo(delete(key));
  }

  @Test
  void refusesATombstoneWhereKeysAreNotTheIds() {
    MessageDecoder decoder = bySku("id-field=sku");
    decoder.decode(json("tenant-3", "{'sku': 'k1', 'v': [1, 2]}"));
    assertRefused(decoder, json("tenant-3", null)).contains("keys are not the ids", "tenant-3");

    decoder.decode(json("k2", "{'sku': 'k2', 'v': [1, 2]}"));

    assertRefused(decoder, json("k2", null)).contains("'tombstones' to be 'delete'");
  }

  @ParameterizedTest
  @ValueSource(strings = {"unknown-fields=fail", "unknown-fields=ignore"})
  void honoursTheFlagOfDebeziumsFlattenedRows(String option) {
    assertThat(decoder(option).decode(json("7", "{'v': null, '__deleted': 'true'}")))
        .isEqualTo(DELETE);
    assertThat(decoder(option).decode(json(null, "{'id': 7, '__deleted': true}")))
        .isEqualTo(DELETE);
    assertThat(decoder(option).decode(json("7", "{'v': [1, 2.5], '__deleted': 'false'}")))
        .isEqualTo(Docs.upsert(Map.of()));
    assertRefused(decoder(option), json("7", "{'v': [1, 2], '__deleted': 'maybe'}"))
        .contains("'__deleted'", "'maybe'");
  }

  @Test
  void honoursAFlagThatTheOptionNames() {
    MessageDecoder decoder = decoder("delete-field=state.gone");
    assertThat(decoder.decode(json("7", "{'state': {'gone': 1}}"))).isEqualTo(DELETE);
    assertThat(decoder.decode(json("7", "{'v': [1, 2.5], 'state': {'gone': null}}")))
        .isEqualTo(Docs.upsert(Map.of()));
    assertThat(decoder("delete-field=flag").decode(json("7", "{'v': [1, 2.5], 'flag': false}")))
        .isEqualTo(Docs.upsert(Map.of("flag", false)));
  }

  @Test
  void aFlattenedUpdateWithAPlaceholderLeavesThatValueAlone() {
    String row =
        "'v': [1, 2.5], 'small': 1, 'title': '__debezium_unavailable_value',"
            + " 'meta': '__debezium_unavailable_value'";
    assertThat(decoder().decode(json("7", "{" + row + "}")))
        .isEqualTo(
            new Mutation.Patch(
                Docs.RECORD.withAttributes(Map.of("small", 1)), Set.of(), Condition.NONE));
    assertRefused(decoder(), json("7", "{" + row + ", '__op': 'c'}"))
        .contains("REPLICA IDENTITY FULL");
  }

  @Test
  void aRoutedKeyNamesItsRecordOnceTheOptionSaysThatIdsAreUnique() {
    Message tombstone = json("{'sku': 'k1', '__dbz__physicalTableIdentifier': 'shop.a'}", null);
    assertRefused(bySku("format=debezium-json"), tombstone).contains("2 fields");
    assertThat(bySku("format=debezium-json", "id-field=sku").decode(tombstone))
        .isEqualTo(delete("k1"));
  }

  @Test
  void passesOverATombstoneWithoutAKeyOnlyWhereAnotherMessageDeletes() {
    Message tombstone = json(null, null);
    assertThat(bySku("format=debezium-json", "id-field=sku").read(tombstone)).isEmpty();
    assertThat(bySku("format=debezium-json", "id-field=sku").read(tombstone, null, null)).isEmpty();
    assertThat(bySku("id-field=sku", "delete-field=__deleted").read(tombstone)).isEmpty();

    MessageDecoder flat = bySku("id-field=sku");
    assertThatThrownBy(() -> flat.read(tombstone)).hasMessageContaining("'delete-field'");
    assertThat(flat.read(json(null, "{'sku': 'k1', '__deleted': 'true'}"))).contains(delete("k1"));
    assertThat(flat.read(tombstone)).isEmpty();
    assertRefused(flat, tombstone).startsWith("a tombstone without a key");
  }

  @Test
  void takesTheNullThatFlatteningLeavesOfADeleteForATombstone() {
    String wrapped = "{'schema': {'type': 'struct', 'optional': true}, 'payload': null}";
    Map<String, byte[]> headers =
        Map.of("__debezium.context.connectorName", Docs.utf8("postgresql"));

    assertThat(decoder().decode(json("7", wrapped))).isEqualTo(DELETE);
    assertThat(
            decoder().decode(new Message("docs", 0, 0, Docs.utf8("7"), Docs.utf8("null"), headers)))
        .isEqualTo(DELETE);
    assertRefused(decoder(), json("7", "null")).startsWith("the value: null");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'sku': 'k1'}",
        "b'k1'",
        "('k1', 2)",
        "(1,)",
        "(1, 'a')",
        "ObjectId(\"65f\")",
        "UUID('65f')",
        "{sku=k1}",
        "Key[sku=k1]",
        "{\"sku\": \"k1\",}",
        "[B@1b6d3586",
        "Struct{sku=[B@1b6d3586}",
        "Struct{sku=k1,part=2}",
        "Struct{}"
      })
  void aPrintedKeyThatCannotBeReadDeletesNothing(String key) {
    Message tombstone = message(key.getBytes(StandardCharsets.UTF_8), null);

    assertRefused(bySku(), tombstone).startsWith("the key: ");
    assertRefused(bySku("id-field=sku"), tombstone).contains("key");
  }

  @ParameterizedTest
  @ValueSource(strings = {"{'no': 7}", "'7'", "Struct{no=7}", "\ufeff7", "\0\0\0\0\3{'no': 7}"})
  void decodesAKeyWhoseTextCannotBeAnId(String key) {
    assertThat(decoder().decode(json(key, null))).isEqualTo(DELETE);
  }

  @Test
  void decodesAKeyOfTheRegistryWithoutBeingTold() throws IOException {
    try (FakeRegistry registry = FakeRegistry.start()) {
      Schema key = AvroWriting.schema("sku: 'string'");
      registry.register(300, key);
      MessageDecoder decoder = bySku("format=avro-confluent", registry.option());

      assertThat(decoder.decode(message(AvroWriting.framed(300, AvroWriting.row(key, "k1")), null)))
          .isEqualTo(delete("k1"));
      assertRefused(decoder, message(HexFormat.of().parseHex("0000000107000000"), null))
          .contains("'int64'");
    }
  }

  @Test
  void refusesTheTombstoneOfAKeyThatWasSeenWithAnotherId() {
    MessageDecoder decoder = bySku("id-field=sku", "tombstones=delete");
    for (String sku : List.of("k1", "k2", "k3")) {
      decoder.decode(json("{'sku': '" + sku + "'}", "{'sku': '" + sku + "', 'v': [1, 2]}"));
    }
    decoder.decode(json("K4", "{'sku': 'k4', 'v': [1, 2]}"));

    assertRefused(decoder, json("K4", null)).contains("keys are not the ids");
    assertThat(decoder.decode(json("k1", null))).isEqualTo(delete("k1"));
  }

  @Test
  void takesATimeAnOperationOrANamedValueForAFlag() {
    assertThat(decoder("delete-field=gone").decode(json("7", "{'gone': 1751361300000}")))
        .isEqualTo(DELETE);
    assertThat(decoder().decode(json("7", "{'__op': 'd'}"))).isEqualTo(DELETE);
    assertThat(decoder("delete-field=live", "delete-value=false").decode(json("7", "{'live': 0}")))
        .isEqualTo(DELETE);
    assertRefused(decoder("delete-field=gone"), json("7", "{'gone': '1975-01-01T00:00:00Z'}"))
        .contains("'delete-value'", "from 1980");
  }

  @Test
  void aFlattenedDeleteDoesNotTakeTheFillerOfAColumnThatWasNotLoggedForItsId() {
    for (String filler : List.of("0", "", "00000000-0000-0000-0000-000000000000", "1970-01-01")) {
      assertRefused(bySku("id-field=sku"), json("5", flaggedDelete(filler))).contains("'sku'");
      assertRefused(bySku("id-field=sku"), json("{'row': 5}", flaggedDelete(filler)))
          .contains("'sku'");
    }
    Message delete = json("{'row': 5}", flaggedDelete("k1"));
    assertRefused(bySku("id-field=sku"), delete).contains("'replica-identity' to be 'full'");
    assertThat(bySku("id-field=sku", "replica-identity=full").decode(delete))
        .isEqualTo(delete("k1"));
    assertThat(List.of("{'part': 5, 'SKU': '0'}", "0"))
        .map(key -> bySku("id-field=sku").decode(json(key, flaggedDelete("0"))))
        .containsOnly(delete("0"));
    assertThat(List.of("tenant-3", "\0\0\0\5"))
        .map(key -> bySku("id-field=sku").decode(json(key, flaggedDelete("k1"))))
        .containsOnly(delete("k1"));
  }

  private static String flaggedDelete(String sku) {
    return "{'sku': '" + sku + "', '__deleted': 'true'}";
  }

  @Test
  void aPathIntoAValueThatIsUnavailableLeavesItsColumnAlone() {
    MessageDecoder decoder = decoder("rename.doc.name=title");

    assertThat(decoder.decode(json("7", "{'v': [1, 2.5], 'doc': '__debezium_unavailable_value'}")))
        .isEqualTo(new Mutation.Patch(Docs.RECORD));
    assertThat(
            decoder("unavailable-value=hex:3f3f")
                .decode(json("7", "{'v': [1, 2.5], 'title': '??'}")))
        .isEqualTo(new Mutation.Patch(Docs.RECORD));
  }

  @Test
  void readsAnOperationInAnyLetterCaseAndRefusesAnUnknownOne() {
    assertThat(List.of("'__OP': 'd'", "'__op': 'D'"))
        .map(op -> decoder().decode(json("7", "{'v': [1, 2.5], " + op + "}")))
        .containsOnly(DELETE);

    Message delete = json("7", "{'v': [1, 2.5], '__op': 'delete'}");
    Message write = json("7", "{'v': [1, 2.5], '__op': 'upsert'}");
    assertRefused(decoder(), delete).contains("'__op'", "'delete-value' to be 'delete'");
    assertRefused(decoder(), write).contains("'upsert'", "'ignore-fields' to be '__op'");
    assertThat(List.of(delete, write))
        .map(decoder("delete-field=__op", "delete-value=delete")::decode)
        .containsExactly(DELETE, Docs.upsert(Map.of()));
    assertThat(decoder("ignore-fields=__op").decode(write)).isEqualTo(Docs.upsert(Map.of()));
  }

  @Test
  void aTombstoneWithoutAKeyThatFollowsNoDeleteIsLoggedAlsoAfterARestart() {
    MessageDecoder decoder = bySku("id-field=sku", "delete-field=gone");
    try (CapturedLog log = new CapturedLog()) {
      decoder.read(keyless(1, "{'sku': 'k1', 'gone': true}"));
      assertThat(decoder.read(keyless(2, null))).isEmpty();
      decoder.read(keyless(3, "{'sku': 'k1', 'v': [1, 2], 'gone': false}"));
      assertThat(log.lines()).isEmpty();

      assertThat(decoder.read(keyless(4, null))).isEmpty();
      assertThat(log.lines()).singleElement().asString().contains("WARN", "offset 4", "1 so far");

      assertThat(decoder.read(keyless(2, null))).as("as after a restart").isEmpty();
      assertThat(log.lines()).last().asString().contains("WARN", "offset 2", "2 so far");
    }
  }

  private static Message keyless(long offset, @Nullable String value) {
    return new Message("docs", 0, offset, null, value == null ? null : Docs.utf8(value));
  }

  @ParameterizedTest
  @ValueSource(strings = {"{}", "'{}'", "[]"})
  void aPatchOfARowClearsAPathThatItsParentLacks(String parent) {
    String row = "{'v': [1, 2.5], 'doc': " + parent + ", %s}";
    String update = row.formatted("'blob': '__debezium_unavailable_value'");
    String path = "rename.doc.name=title";

    assertThat(
            List.of(
                decoder(path, "rename.other.size=small").decode(json("7", update)),
                decoder(path, "format=debezium-json")
                    .decode(json("7", "{'op': 'u', 'after': " + update + "}")),
                decoder(path, "write-mode=patch").decode(json("7", row.formatted("'__op': 'u'")))))
        .containsOnly(new Mutation.Patch(Docs.RECORD, Set.of("title"), Condition.NONE));
    assertThat(decoder(path, "write-mode=patch").decode(json("7", row.formatted("'id': 7"))))
        .as("a producer's own patch names only what changes")
        .isEqualTo(new Mutation.Patch(Docs.RECORD));
  }

  @Test
  void aKeyThatBeginsWithItsLengthIsTextOnceTheTopicShowsThat() {
    String url = "https://example.org/" + "a".repeat(33);
    Schema schema = AvroWriting.schema("sku: 'string'", "v: " + AvroWriting.FLOATS);
    byte[] row = AvroWriting.bytes(AvroWriting.row(schema, url, List.of(1f, 2f)));
    MessageDecoder decoder = bySku("format=avro", "avro-schema=" + schema);

    assertRefused(decoder, json(url, null)).contains("begins with its length");
    decoder.decode(json(url + "b", null));
    assertThat(decoder.decode(json(url, null))).isEqualTo(delete(url));
    assertThat(bySku("format=avro", "avro-schema=" + schema).decode(message(Docs.utf8(url), row)))
        .extracting(Mutation::id)
        .isEqualTo(RecordId.of(url));
  }

  @Test
  void aKeyWithASeparatorIsTextOnceTheOptionSaysSo() {
    String key = "tenant\037doc1";

    assertRefused(bySku(), json(key, null))
        .contains("'key-format' to be 'string'")
        .doesNotContain("avro");
    assertThatThrownBy(() -> bySku().change(key, null)).hasMessageContaining("to be 'string'");
    for (MessageDecoder told :
        List.of(bySku("key-format=string"), bySku("key-format=string", "id-field=sku"))) {
      assertThat(List.of(told.decode(json(key, null)), told.change(key, null)))
          .containsOnly(delete(key));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"null", "\ufeffk1"})
  void aTextThatMayBeAStoredIdStaysAsItIs(String key) {
    assertThat(bySku().decode(json(key, null))).isEqualTo(delete(key));
  }

  @Test
  void onlyWarnsOfAnIgnoredFieldThatIsAWeakSignOfADelete() {
    MessageDecoder decoder = decoder("unknown-fields=ignore");
    Message row = json("7", "{'v': [1, 2.5], 'action': 'remove'}");
    try (CapturedLog log = new CapturedLog()) {
      assertThat(List.of(row, row)).map(decoder::decode).containsOnly(Docs.upsert(Map.of()));
      assertThat(log.lines()).filteredOn(line -> line.contains("'delete-field'")).hasSize(1);
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'type': 'ProductRemoved'              | type        | ProductRemoved
          'event': 'delete_button_shown'        | event       | delete_button_shown
          'event': 'cart.remove'                | event       | cart.remove
          'op': 'remove_background'             | op          | remove_background
          'order': {'op': 'delete'}             | order.op    | delete
          'a': {'n': 1, 'b': {'deleted': true}} | a.b.deleted |
          """)
  void warnsOfAnIgnoredSignOfADeleteWithBothReadings(
      String fields, String flag, @Nullable String value) {
    Map<String, String> ignoring = Docs.options("unknown-fields=ignore", "rename.data.vec=v");
    Message row = json("7", "{'data': {'vec': [1, 2.5]}, " + fields + "}");
    try (CapturedLog log = new CapturedLog()) {
      MessageFormat.of(ignoring).decoder(Docs.SCHEMA).decode(row);
      List<String> warnings =
          log.lines().stream().filter(line -> line.contains(flag + "' is")).toList();
      assertThat(warnings).hasSize(1);
      List<Advice> advice = Advice.in(warnings.get(0));
      log.clear();

      assertThat(advice.get(0).options().get("delete-value")).isEqualTo(value);
      assertThat(advice)
          .map(each -> MessageFormat.of(each.appliedTo(ignoring)).decoder(Docs.SCHEMA).decode(row))
          .containsExactly(DELETE, Docs.upsert(Map.of()));
      assertThat(log.lines()).noneMatch(line -> line.contains("'delete-field'"));
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'event_type': 'product.deleted'
          'type': 'com.shop.ProductDeleted.v2'
          'event': 'products/delete'
          'eventName': 'REMOVE'
          'eventType': 'ProductRemoved'
          'op': 'DELETE_ITEM'
          'METADATA$ACTION': 'DELETE'
          'head': {'action': 'remove', 'op': 'delete'}
          '_meta': {'deleted': true}
          """)
  void refusesAnIgnoredEventOfADeleteWithBothReadings(String fields) {
    Map<String, String> ignoring = Docs.options("unknown-fields=ignore", "rename.data.vec=v");
    Message row = json("7", "{'data': {'vec': [1, 2.5]}, " + fields + "}");

    String refusal = assertRefused(MessageFormat.of(ignoring).decoder(Docs.SCHEMA), row).actual();

    assertThat(Advice.in(refusal))
        .map(each -> MessageFormat.of(each.appliedTo(ignoring)).decoder(Docs.SCHEMA).decode(row))
        .containsExactly(DELETE, Docs.upsert(Map.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"product.undeleted", "How to delete", "not_deleted", "stain remover"})
  void writesARowWhoseIgnoredTypeOnlyMentionsADelete(String type) {
    assertThat(List.of("event_type", "operation"))
        .map(field -> json("7", "{'v': [1, 2.5], '" + field + "': '" + type + "'}"))
        .map(decoder("unknown-fields=ignore")::decode)
        .containsOnly(Docs.upsert(Map.of()));
  }

  @Test
  void tombstonesMayBeRefusedOrIgnored() {
    assertRefused(bySku("id-field=sku", "tombstones=fail"), json("1", null)).contains("tombstone");
    assertThat(bySku("id-field=sku", "tombstones=ignore").read(json("1", null))).isEmpty();
  }

  @Test
  void aFlagMayBePadded() {
    assertThat(decoder("delete-field=op", "delete-value=D").decode(json("7", "{'op': 'D '}")))
        .isEqualTo(DELETE);
    assertRefused(decoder("unknown-fields=ignore"), json("7", "{'v': [1, 2], 'op': 'D '}"))
        .contains("'delete-value' to be 'D'");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "0001-01-01T00:00:00Z",
        "0000-00-00 00:00:00",
        "1970-01-01T00:00:00Z",
        "1970-01-01T00:00:00+01:00",
        "9999-12-31",
        "infinity"
      })
  void aTimeThatStandsForNeverDeletesNothing(String never) {
    Message row = json("7", "{'v': [1, 2.5], 'DeletedAt': '" + never + "'}");
    assertThat(decoder("delete-field=deletedat").decode(row)).isEqualTo(Docs.upsert(Map.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"key-format=json", "key-format=string"})
  void saysWhatWorksWhereDebeziumsKeyLacksTheIdField(String option) {
    Message insert =
        json(
            "{'pk': 1, '__dbz__physicalTableIdentifier': 't1'}",
            "{'op': 'c', 'after': {'pk': 1, 'sku': 'k1', 'v': [1, 2]}}");
    assertRefused(bySku("format=debezium-json", "id-field=sku", option), insert)
        .contains("message.key.columns", "primary key");
  }
}
