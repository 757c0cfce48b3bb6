package io.vicinal.formats.registry;

import io.vicinal.formats.encoding.Datum.Encoding;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Detects the schema rules by which Confluent's serializers encrypt fields or whole payloads. An
 * encrypted string is still a string, and would otherwise be stored as ordinary text.
 */
public final class EncryptionRules {
  private static final String FIELDS = "ENCRYPT";
  private static final String PAYLOAD = "ENCRYPT_PAYLOAD";

  private final RegisteredSchema schema;
  private final List<Map<?, ?>> rules;

  /** Finds the encryption rules of a schema. */
  public EncryptionRules(RegisteredSchema schema) {
    this.schema = schema;
    Map<?, ?> ruleSet = object(schema.document().get("ruleSet"));
    this.rules =
        Stream.of("encodingRules", "domainRules")
            .flatMap(phase -> list(ruleSet.get(phase)).stream())
            .<Map<?, ?>>map(EncryptionRules::object)
            .filter(rule -> FIELDS.equals(rule.get("type")) || PAYLOAD.equals(rule.get("type")))
            .filter(rule -> !Boolean.TRUE.equals(rule.get("disabled")))
            .toList();
  }

  /** Returns whether the schema has no encryption rule. */
  public boolean isEmpty() {
    return rules.isEmpty();
  }

  /**
   * What is encrypted, as the text of an error. Empty if no field has a tag of the rules, which a
   * registry may add to every schema.
   *
   * @param schemas this one and those that it refers to
   */
  public Optional<String> refusal(Map<String, RegisteredSchema> schemas) {
    for (Map<?, ?> rule : rules) {
      List<?> tags = list(rule.get("tags"));
      String encrypted;
      if (PAYLOAD.equals(rule.get("type"))) {
        encrypted = "the whole payload";
      } else if (tags.isEmpty()) {
        encrypted = "every field of text or bytes";
      } else {
        Set<String> fields = fieldsWith(tags, schemas);
        if (fields.isEmpty()) {
          continue;
        }
        encrypted = (fields.size() == 1 ? "field " : "fields ") + String.join(", ", fields);
      }
      return Optional.of(
          "the rule %s encrypts %s; expected a topic in plain text, since Vicinal does not decrypt"
              .formatted(Refusal.show(rule.get("name")), encrypted));
    }
    return Optional.empty();
  }

  /** Tags stand in a schema, or in its metadata under the path of their field. */
  private Set<String> fieldsWith(List<?> wanted, Map<String, RegisteredSchema> schemas) {
    Set<String> fields = new TreeSet<>();
    BiConsumer<String, List<?>> tagged =
        (field, tags) -> {
          if (!Collections.disjoint(tags, wanted)) {
            fields.add(Refusal.show(field));
          }
        };
    object(object(schema.document().get("metadata")).get("tags"))
        .forEach((path, tags) -> tagged.accept(String.valueOf(path), list(tags)));
    for (RegisteredSchema each : schemas.values()) {
      if (each.encoding() == Encoding.PROTOBUF) {
        ProtobufTags.forEach(ProtobufFiles.parse(each.text()).getMessageTypeList(), tagged);
      } else {
        forEachTagged("", JsonValues.read(each.text().getBytes(StandardCharsets.UTF_8)), tagged);
      }
    }
    return fields;
  }

  /** A field of Avro has a name; a property of JSON Schema is the value of its name. */
  private static void forEachTagged(
      String key, @Nullable Object node, BiConsumer<String, List<?>> tagged) {
    Map<?, ?> members = object(node);
    tagged.accept(
        members.get("name") instanceof String name ? name : key,
        list(members.get("confluent:tags")));
    members.forEach((name, member) -> forEachTagged(String.valueOf(name), member, tagged));
    list(node).forEach(element -> forEachTagged(key, element, tagged));
  }

  private static Map<?, ?> object(@Nullable Object value) {
    return value instanceof Map<?, ?> map ? map : Map.of();
  }

  private static List<?> list(@Nullable Object value) {
    List<?> elements = PlainValues.elements(value);
    return elements == null ? List.of() : elements;
  }
}
