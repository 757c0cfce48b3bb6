package io.vicinal.kafka.dryrun;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.Metric;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.client.ConnectionOptions;
import io.vicinal.formats.KeyEvidence;
import io.vicinal.formats.Message;
import io.vicinal.formats.MessageFormat;
import io.vicinal.kafka.options.BatchLimits;
import io.vicinal.kafka.options.EmbedOptions;
import io.vicinal.kafka.options.IngestOptions;
import io.vicinal.kafka.options.StartPosition;
import io.vicinal.protocol.collection.CollectionJson;
import io.vicinal.protocol.json.Json;
import io.vicinal.testkit.UnreliableRegistry;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.kafka.common.TopicPartition;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a dry run says of messages. In their JSON, apostrophes stand for quotation marks. */
class DryRunTest {
  private static final Pattern FLAG = Pattern.compile("--format(?:-option '?([^=]+)=| )([^ ']+)");

  private final List<Message> messages = new ArrayList<>();
  private Optional<CollectionSchema> schema =
      Optional.of(
          new CollectionSchema(
              IdType.STRING,
              List.of(VectorField.of("embedding", 2, Metric.DOT)),
              List.of(
                  new Attribute("title", ScalarType.STRING),
                  new Attribute("sold_at", ScalarType.TIMESTAMP),
                  new Attribute("cover", ScalarType.BINARY))));
  private EmbedOptions embed = EmbedOptions.NONE;
  private List<String> lines = List.of();

  private void publish(@Nullable String key, @Nullable String value) {
    messages.add(new Message("shop", 0, messages.size(), bytes(key), bytes(value)));
  }

  private static byte @Nullable [] bytes(@Nullable String text) {
    return text == null ? null : text.replace('\'', '"').getBytes(UTF_8);
  }

  private boolean allFit(Map<String, String> format) {
    StringWriter out = new StringWriter();
    ConnectionOptions unused = ConnectionOptions.of("grpc://127.0.0.1:1");
    var options =
        new IngestOptions(
            unused,
            "shop",
            "g",
            BatchLimits.DEFAULT,
            Duration.ZERO,
            embed,
            Optional.empty(),
            StartPosition.EARLIEST);
    Sample sample = new Sample(new TopicPartition("shop", 0), 0, 0, messages.size(), messages);
    try (DryRun run = new DryRun(options, format, new PrintWriter(out))) {
      boolean fit = run.show(List.of(sample), schema, KeyEvidence::inMemory);
      lines = out.toString().lines().toList();
      return fit;
    }
  }

  private List<String> proposals() {
    return lines.stream().filter(line -> line.startsWith("  --")).map(String::strip).toList();
  }

  private static Map<String, String> options(String flags) {
    Map<String, String> options = new HashMap<>();
    for (Matcher flag = FLAG.matcher(flags); flag.find(); ) {
      options.put(flag.group(1) == null ? "format" : flag.group(1), flag.group(2));
    }
    return options;
  }

  @Test
  void showsEachKindOfChangeWithItsValuesAndWhatIsIgnored() {
    String row = "'embedding': [1, 2], 'title': '%s', 'stock': 3";
    publish("{'id': 'a'}", "{'op': 'c', 'after': {%s}}".formatted(row.formatted("Oak\\u001b[31m")));
    publish(
        "{'id': 'a'}",
        "{'op': 'u', 'after': {%s}}".formatted(row.formatted("__debezium_unavailable_value")));
    publish("{'id': 'a'}", "{'op': 'd', 'before': {}}");
    publish(null, null);

    assertThat(allFit(Map.of("format", "debezium-json", "unknown-fields", "ignore"))).isTrue();

    assertThat(String.join("\n", lines))
        .isEqualTo(
            """
            topic shop, partition 0: from offset 0
              offset 0: upsert a
                embedding = vector(2)[1.0, 2.0]
                title = 'Oak\\u001b[31m'
                ignored: stock
              offset 1: patch a
                embedding = vector(2)[1.0, 2.0]
                ignored: stock
              offset 2: delete a
              offset 3: passed over

            4 of 4 messages fit.\
            """);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          a | {'vec': [1, 2]}                            | rename.vec=embedding
          a | {'embedding': [1, 2], 'in_stock': true}    | unknown-fields=ignore
          a | {'embedding': [1, 2], 'sold_at': 1772600767} | timestamp-unit=seconds
          a | {'embedding': [1, 2], 'soldAt': '2026-03-04T05:06:07Z'} | rename.soldAt=sold_at
            | {'embedding': [1, 2], 'doc_id': 'a'}       | id-field=doc_id
          a | {'data': [{'embedding': [1, 2]}]}          | 'rename.data[0].embedding=embedding'
          a | {'embedding': [1, 2], 'meta': {'Title': 'x'}} | rename.meta.Title=title
          """)
  void proposesOptionsWithWhichAllFit(@Nullable String key, String value, String expected) {
    publish(key, value);

    assertThat(allFit(Map.of())).isFalse();

    String flags = "--format-option " + expected.replace(" ", " --format-option ");
    assertThat(proposals()).containsExactly(flags);
    assertThat(allFit(options(flags))).isTrue();
  }

  @Test
  void proposesDebeziumsFormatAndNotAPathIntoItsEnvelope() {
    publish("{'id': 'a'}", "{'op': 'c', 'before': null, 'after': {'v': [1, 2], 'stock': 3}}");
    publish("{'id': 'a'}", "{'op': 'd', 'before': {'id': 'a'}, 'after': null}");
    publish("{'id': 'a'}", null);
    publish("{'id': 'b'}", "{'op': 'c', 'before': null, 'after': {'v': [1, 2], 'title': 7}}");

    assertThat(allFit(Map.of())).isFalse();

    assertThat(lines)
        .containsSubsequence(
            "0 of 4 messages fit.",
            "3 of 4 fit with these options added or changed:",
            "  --format debezium-json --format-option rename.v=embedding"
                + " --format-option unknown-fields=ignore",
            "These fields are then ignored: stock")
        .anyMatch(line -> line.startsWith("Still refused: topic shop, partition 0, offset 3: "));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          a | 'sold_at': '2026-03-04 05:06:07' | time-zone=UTC          | time-zone=+01:00
          a | 'cover': 'cafebabecafebabe'      | binary-encoding=base64 | binary-encoding=hex
          a | 'deleted': true                  | delete-field=deleted   | ignore-fields=deleted
          {'sku': 'a'} | 'title': 'x'          | key-format=json        | key-format=string
          """)
  void leavesTheChoiceBetweenReadingsThatAllFit(
      String key, String fields, String one, String other) {
    publish(key, "{'embedding': [1, 2], " + fields + "}");

    assertThat(allFit(Map.of())).isFalse();

    assertThat(lines).contains("1 of 1 fit with one of the choices below.");
    assertThat(proposals()).containsExactly("--format-option " + one, "--format-option " + other);
    proposals().forEach(flags -> assertThat(allFit(options(flags))).isTrue());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'type': '%s'          | item.made | item.removed | type     | type
          'order': {'op': '%s'} | create    | delete       | order.op | order
          """)
  void offersToDeleteWhatIgnoringWouldWrite(
      String field, String writes, String deletes, String flag, String ignored) {
    publish("a", "{'data': {'v': [1, 2]}, " + field.formatted(writes) + "}");
    publish("a", "{'data': {'v': [1, 2]}, " + field.formatted(deletes) + "}");
    Map<String, String> ignoring = Map.of("unknown-fields", "ignore", "rename.data.v", "embedding");

    assertThat(allFit(ignoring)).isFalse();
    assertThat(lines)
        .containsSequence(
            "1 of 2 messages fit.", "  1 would be written, and may be meant to delete");

    assertThat(allFit(Map.of())).isFalse();
    assertThat(proposals())
        .map(DryRunTest::options)
        .containsExactly(
            ignoring,
            Map.of("ignore-fields", ignored),
            Map.of("delete-field", flag, "delete-value", deletes));
    assertThat(lines).contains("      topic shop, partition 0, offset 1: delete a");
  }

  @Test
  void offersBothReadingsOfAnEventThatIgnoringRefuses() {
    publish("a", "{'embedding': [1, 2], 'event_type': 'item.made'}");
    publish("a", "{'embedding': [1, 2], 'event_type': 'item.deleted'}");

    assertThat(allFit(Map.of())).isFalse();

    assertThat(proposals())
        .map(DryRunTest::options)
        .anyMatch(options -> "item.deleted".equals(options.get("delete-value")))
        .anyMatch(options -> "event_type".equals(options.get("ignore-fields")));
  }

  @Test
  void listsEachChoiceOnceWithAMessageThatItChanges() {
    publish("a", "{'embedding': [1, 2], 'sold_at': '2026-03-04 05:06:07'}");
    publish("b", "{'embedding': [1, 2], 'cover': 'cafebabecafebabe'}");
    publish("c", "{'embedding': [1, 2], 'op': 'D'}");

    allFit(Map.of());

    assertThat(proposals()).hasSize(6).doesNotHaveDuplicates();
    Map.of("time-zone", 0, "binary-encoding", 1, "=op", 2)
        .forEach((option, offset) ->
            assertThat(proposals())
                .filteredOn(flags -> flags.contains(option))
                .hasSize(2)
                .map(flags -> lines.get(lines.indexOf("  " + flags) + 1))
                .doesNotHaveDuplicates()
                .allMatch(example -> example.contains("offset " + offset)));
  }

  @Test
  void saysIfNoRecordWouldGetAVector() {
    VectorField optional = VectorField.of("embedding", 2, Metric.DOT).asNullable();
    schema = Optional.of(new CollectionSchema(IdType.STRING, List.of(optional), List.of()));
    publish("a", "{'doc': {'text': 'Cats purr'}}");

    for (Map<String, String> format : List.of(Map.of("unknown-fields", "ignore"), options(""))) {
      allFit(format);
      assertThat(lines)
          .endsWith(
              "No record would get a vector in 'embedding'. To compute it from a text:",
              "  --embed FIELD=embedding");
    }

    publish("b", "{'embedding': [1, 2]}");
    allFit(Map.of());
    assertThat(lines).noneMatch(line -> line.contains("--embed"));
  }

  @Test
  void proposesNoKeyFormatWithWhichOnlyTombstonesFit() {
    publish("{'shop': 1, 'sku': 'a'}", "{'op': 'c', 'after': {'embedding': [1, 2]}}");
    publish("{'shop': 1, 'sku': 'a'}", null);

    assertThat(allFit(Map.of())).isFalse();

    assertThat(proposals()).containsExactly("--format debezium-json");
    assertThat(lines).anyMatch(line -> line.matches("Still refused: .*offset 0: the key.*"));
  }

  @Test
  void showsWhatEachUnitMakesOfASmallNumber() {
    publish("a", "{'embedding': [1, 2], 'sold_at': 86400}");

    allFit(Map.of());

    assertThat(lines)
        .containsSequence(
            "  --format-option timestamp-unit=seconds",
            "      topic shop, partition 0, offset 0: sold_at = 1970-01-02T00:00:00Z")
        .contains("  --format-option timestamp-unit=millis");
  }

  @Test
  void showsTheOtherByteOrderAlsoIfTheDefaultFits() {
    publish("a", "{'embedding': 'P4AAAEAAAAA='}");

    assertThat(allFit(Map.of())).isTrue();

    assertThat(lines)
        .contains("  (no further option)")
        .containsSequence(
            "  --format-option byte-order=big-endian",
            "      topic shop, partition 0, offset 0: embedding = vector(2)[1.0, 2.0]");
  }

  @Test
  void proposesNothingForAMessageThatNoOptionMends() {
    publish("a", "{'embedding': [1, 2, 3]}");
    publish("b", "no JSON");

    assertThat(allFit(Map.of())).isFalse();

    assertThat(lines)
        .contains(
            "  offset 0: refused: record a, vector field 'embedding': dimension 3; expected 2",
            "  1 refused: INVALID_VECTOR in field 'embedding'")
        .endsWith("No options were found with which more fit.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          a    | {'embedding': [1, 'x']}                    | 'embedding' | 'x'
          a    | {'embedding': [1, 1e99]}                   | 'embedding' | Infinity
          a    | {'embedding': true}                        | 'embedding' | true
          a    | {'embedding': [1, 2], 'title': 7.5}        | 'title'     | 7.5
          a    | {'embedding': [1, 2], 'sold_at': 'noon'}   | 'sold_at'   | 'noon'
          a    | {'embedding': [1, 2], 'cover': '%%'}       | 'cover'     | '%%'
          a    | {'embedding': [1, 2], 'color': 'red'}      | 'color'     | 'red'
          a    | {'embedding': [1, 2], 'id': 'other'}       | 'id'        | other
          a    | {'embedding': [1, 2], '__deleted': 'soon'} | '__deleted' | 'soon'
          [77] | {'embedding': [1, 2]}                      | the key     | [77]
          """)
  void namesPlaceFieldAndValueOfARefusal(String key, String value, String field, String shown) {
    publish(key, value);

    assertThatThrownBy(
            () -> MessageFormat.of(Map.of()).decoder(schema.orElseThrow()).read(messages.get(0)))
        .hasMessageStartingWith("topic shop, partition 0, offset 0: ");
    assertThat(allFit(Map.of())).isFalse();
    assertThat(lines.get(1)).startsWith("  offset 0: refused: ").contains(field, shown);
  }

  @Test
  void asksForTheRegistryOfFramedMessagesAndShowsNoSecret() throws IOException {
    publish("a", UnreliableRegistry.VALUE);
    assertThat(allFit(Map.of())).isFalse();
    assertThat(proposals())
        .containsExactly("--format avro-confluent --format-option registry-url=URL");

    try (UnreliableRegistry registry = UnreliableRegistry.start()) {
      registry.recover();
      Map<String, String> format = options(proposals().get(0).replace("URL", registry.url()));
      assertThat(allFit(format)).isTrue();

      format.putAll(Map.of("format", "debezium-avro-confluent", "registry-token", "secret"));
      assertThat(allFit(format)).isFalse();
      assertThat(proposals()).containsExactly("--format avro-confluent");
      assertThat(lines).noneMatch(line -> line.contains("secret"));
    }
  }

  @Test
  void asksNoRegistryThatAMessageNames() throws IOException {
    try (UnreliableRegistry own = UnreliableRegistry.start();
        UnreliableRegistry other = UnreliableRegistry.start()) {
      own.recover();
      byte[] key = "{option 'registry-url' to be '%s'}".formatted(other.url()).getBytes(UTF_8);
      messages.add(new Message("shop", 0, 0, key, bytes(UnreliableRegistry.VALUE)));
      Map<String, String> format =
          Map.of(
              "format", "avro-confluent",
              "key-format", "struct",
              "registry-url", own.url(),
              "registry-token", "secret");

      assertThat(allFit(format)).isFalse();

      assertThat(lines.get(1)).contains(other.url());
      assertThat(other.failures()).isZero();
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "{'embedding': [1, 2], 'sold_at': 'option `ignore-fields` to be `sold_at`'}",
        "{'embedding': [1, 2], 'sold_at': 'option `unavailable-value` to be `a`', 'title': 'a'}",
        "{'embedding': [1, 2], 'title': 'x', 'id': 'option `id-field` to be `title`'}",
        "{'embedding': [1, 2], 'title': 'x', 'option `ignore-fields` to be `title`': 1}"
      })
  void takesNoAdviceFromTheTextOfAMessage(String value) {
    publish("a", value.replace("`", "\\u0027"));

    assertThat(allFit(Map.of())).isFalse();

    assertThat(proposals()).noneMatch(flags -> flags.matches(".*(=sold_at|=title|-value=).*"));
  }

  @Test
  void showsTheOutcomesOfItsProposalAndWhatItHasGuessed() {
    publish(null, "{'vec': [1, 2], 'user_id': 'u'}");
    publish(null, "{'vec': [3, 4], 'user_id': 'u'}");

    allFit(Map.of());

    assertThat(String.join("\n", lines))
        .endsWith(
            """
            2 of 2 fit with these options added or changed:
              --format-option id-field=user_id --format-option rename.vec=embedding
                  guessed, so check: id-field=user_id, rename.vec=embedding
                  warning: 2 messages get the id u, and overwrite each other

            With these options:
            topic shop, partition 0:
              offset 0: upsert u
                embedding = vector(2)[1.0, 2.0]
              offset 1: upsert u
                embedding = vector(2)[3.0, 4.0]\
            """);
  }

  @Test
  void warnsOnlyOfTheChoiceWhoseIdsRepeat() {
    publish(null, "{'embedding': [1, 2], 'doc_id': 'a', 'user_id': 'u'}");
    publish(null, "{'embedding': [3, 4], 'doc_id': 'b', 'user_id': 'u'}");

    allFit(Map.of());

    assertThat(lines)
        .filteredOn(line -> line.matches(" +(--format-option id-field|warning).*"))
        .containsExactly(
            "  --format-option id-field=doc_id",
            "  --format-option id-field=user_id",
            "      warning: 2 messages get the id u, and overwrite each other");
  }

  @Test
  void proposesNoColumnOfAnIllegalName() {
    schema = Optional.empty();
    publish("a", "{'': 0, '%s': [0.5, 1], 'v': [0.5, 1.5]}".formatted("n".repeat(1025)));

    allFit(Map.of());

    assertThat(lines.get(1)).contains("\"vectors\":{\"v\":", "\"attributes\":{}");
    assertThat(proposals()).containsExactly("--format-option unknown-fields=ignore");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "id"})
  void proposesNoCollectionIfNoVectorCanHaveItsName(String name) {
    schema = Optional.empty();
    publish("a", "{'%s': [0.5, 1.5]}".formatted(name));

    assertThat(allFit(Map.of())).isFalse();

    assertThat(lines.get(0)).startsWith("No vector was found");
  }

  @Test
  void proposesACollectionWhereThereIsNone() {
    schema = Optional.empty();
    publish("a", "{'data': {'v': [0.5, 1, 2]}, 'price': 3, 'tags': [1, 2], 'name': 'oak'}");
    publish("b", "{'data': {'v': [1, 2, 3]}, 'price': 3.5, 'tags': [3, 4], 'name': null}");
    publish("c", "{'data': {'v': 'broken'}}");

    allFit(Map.of());

    CollectionSchema proposed = proposedCollection();
    assertThat(proposed.vectorFields()).containsExactly(VectorField.of("v", 3, Metric.COSINE));
    assertThat(proposed.attributes())
        .containsExactly(
            new Attribute("price", ScalarType.FLOAT64),
            new Attribute("tags", ScalarType.JSON),
            new Attribute("name", ScalarType.STRING));
    assertThat(proposals()).containsExactly("--format-option rename.data.v=v");
  }

  @ParameterizedTest
  @ValueSource(strings = {"'_deleted': true", "'isDeleted': true", "'event_type': 'item.deleted'"})
  void proposesNoColumnThatWouldSwallowDeletes(String mark) {
    schema = Optional.empty();
    publish("a", "{'v': [0.5, 1.5]}");
    publish("a", "{'v': [0.5, 1.5], %s}".formatted(mark));

    assertThat(allFit(Map.of())).isFalse();

    assertThat(proposedCollection().attributes()).isEmpty();
    assertThat(
            allFit(
                options(
                    proposals().stream()
                        .filter(each -> each.contains("delete-field"))
                        .findFirst()
                        .orElseThrow())))
        .isTrue();
    assertThat(lines).contains("  offset 1: delete a");
  }

  @Test
  void proposesTheFieldsOfCompositeKeysAsThePrimaryKey() {
    schema = Optional.empty();
    publish("{'Doc': 'a', 'id': 1}", "{'v': [0.5, 1.5], 'doc': 'a'}");
    publish("{'id': 2, 'Doc': 'a'}", "{'v': [2.5, 1.5]}");
    publish("{'Doc': 'a', 'id': 1}", null);
    allFit(Map.of());

    schema = Optional.of(proposedCollection());

    assertThat(schema.get().key().names()).containsExactly("Doc", "id");
    assertThat(allFit(Map.of())).isTrue();
  }

  @Test
  void proposesADecimalColumnForDecimals() {
    schema = Optional.empty();
    publish(
        "a",
        """
        {'schema': {'type': 'struct', 'fields': [{'field': 'price', 'type': 'bytes',
           'name': 'org.apache.kafka.connect.data.Decimal', 'parameters': {'scale': '2'}}]},
         'payload': {'price': 'BNI=', 'v': [0.5, 1.5]}}\
        """);

    assertThat(allFit(Map.of())).isTrue();

    assertThat(lines.get(1)).contains("\"price\":\"decimal(38,2)\"");
    assertThat(lines).contains("    price = 12.34");
  }

  private CollectionSchema proposedCollection() {
    String json = lines.get(1).substring(lines.get(1).indexOf('{'), lines.get(1).length() - 1);
    return Json.read(json, CollectionJson.class, "it").toSpec().schema();
  }

  @Test
  void showsTheTextThatAVectorWouldBeComputedFrom() {
    schema = Optional.empty();
    embed = EmbedOptions.parse("--embed", List.of("body=v"), null, 1, Map.of());
    publish("a", "{'body': 'An oak'}");

    assertThat(allFit(Map.of())).isTrue();

    assertThat(lines.get(1)).contains("\"dimension\":384");
    assertThat(lines).contains("    v = the vector of 'An oak'");
  }

  @Test
  void quotesWordsForAShell() {
    assertThat(Report.quoted("rename.a b's=c")).isEqualTo("'rename.a b'\\''s=c'");
    assertThat(Report.quoted("rename.a\n'\\=c")).isEqualTo("$'rename.a\n\\'\\\\=c'");
  }
}
