package io.vicinal.formats;

import static org.assertj.core.api.Assertions.assertThat;

import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncryptionRulesTest {
  private static final String JSON_SCHEMA =
      "{'properties': {'title': {'confluent:tags': ['PII']}, 'name': {'confluent:tags': ['PII']}}}";
  private static final Message MESSAGE = Docs.json("7", "\0\0\0\0\1{'v': [1, 2.5]}");

  private FakeRegistry registry;
  private MessageDecoder decoder;

  @BeforeEach
  void start() throws IOException {
    registry = FakeRegistry.start();
    decoder = Docs.decoder("format=json-confluent", registry.option());
  }

  @AfterEach
  void stop() {
    registry.close();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          domainRules   | 'type': 'ENCRYPT', 'tags': ['PII']  | fields 'name', 'title'
          domainRules   | 'type': 'ENCRYPT', 'tags': ['CARD'] | field '**.card'
          domainRules   | 'type': 'ENCRYPT'                   | every field of text or bytes
          encodingRules | 'type': 'ENCRYPT_PAYLOAD'           | the whole payload
          """)
  void namesWhatIsEncryptedAndAsksOnce(String phase, String rule, String encrypted) {
    register(phase, rule, Map.of());

    for (int i = 0; i < 2; i++) {
      Docs.assertRefused(decoder, MESSAGE)
          .startsWith("schema 1: the rule 'hide' encrypts " + encrypted + ";");
    }
    assertThat(registry.requests()).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          'type': 'ENCRYPT', 'tags': ['OTHER']
          'type': 'ENCRYPT', 'tags': ['PII'], 'disabled': true
          'type': 'CEL_FIELD', 'tags': ['PII']
          """)
  void readsWhatNoRuleEncrypts(String rule) {
    register("domainRules", rule, Map.of());

    assertThat(decoder.decode(MESSAGE)).isEqualTo(Docs.upsert(Map.of()));
  }

  @Test
  void findsTagsInAnAvroSchemaThatIsReferredTo() {
    String person =
        "{'type': 'record', 'name': 'Person', 'fields':"
            + " [{'name': 'ssn', 'type': ['null', 'string'], 'confluent:tags': ['PII']}]}";
    registry.register(Map.of("subject", "p", "version", 1, "schema", person.replace('\'', '"')));
    register(
        "domainRules",
        "'type': 'ENCRYPT', 'tags': ['PII']",
        Map.of(
            "schemaType", "AVRO",
            "schema", "[\"Person\"]",
            "references", List.of(Map.of("name", "Person", "subject", "p", "version", 1))));

    Docs.assertRefused(decoder, MESSAGE).contains("encrypts field 'ssn';");
  }

  @Test
  void theFormatJsonAsksARegistryIfItHasOne() {
    register("domainRules", "'type': 'ENCRYPT', 'tags': ['PII']", Map.of());

    Docs.assertRefused(Docs.decoder("key-format=avro-confluent", registry.option()), MESSAGE)
        .startsWith("schema 1: the rule 'hide' encrypts");
  }

  @Test
  void withoutARegistryRefusesWhatMayBeCiphertext() {
    String row = "{'v': [1, 2.5], 'meta': {'cards': ['q83vEjRWeJCrze8SNFZ4kKvN7w==']}}";
    Map<String, byte[]> header = Map.of("__value_schema_id", new byte[] {0, 0, 0, 0, 1});

    for (Message message :
        List.of(
            Docs.json("7", "\0\0\0\0\1" + row),
            new Message("docs", 2, 17, Docs.utf8("7"), Docs.utf8(row), header))) {
      Docs.assertRefused(Docs.decoder(), message)
          .contains("field 'meta'", "may be encrypted", "'registry-url'");
    }
    assertThat(Docs.decoder().decode(Docs.json("7", "\0\0\0\0\1{'v': [1, 2.5], 'title': 'Oaks'}")))
        .isEqualTo(Docs.upsert(Map.of("title", "Oaks")));
  }

  private void register(String phase, String rule, Map<String, Object> more) {
    String rest =
        "{'id': 1, 'schemaType': 'JSON', 'metadata': {'tags': {'**.card': ['CARD']}}, 'ruleSet':"
            + " {'%s': [{'name': 'hide', 'mode': 'WRITEREAD', %s}]}}".formatted(phase, rule);
    Map<Object, Object> schema =
        new HashMap<>(PlainValues.fields("a schema", JsonValues.read(Docs.utf8(rest))));
    schema.put("schema", JSON_SCHEMA.replace('\'', '"'));
    schema.putAll(more);
    registry.register(schema);
  }
}
