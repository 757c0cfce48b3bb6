package io.vicinal.formats.registry;

import io.vicinal.formats.encoding.Datum.Encoding;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Holds a registry's description of one schema. */
public record RegisteredSchema(Map<?, ?> document) {
  private static final Pattern CONTEXT = Pattern.compile(":\\.[^:]*:");

  /**
   * A schema that another one uses.
   *
   * @param name of the type in Avro, of the imported file in Protobuf
   * @param path where the registry has it
   */
  public record Reference(String name, String path) {}

  /** Returns the schema's definition. */
  public String text() {
    return String.valueOf(document.get("schema"));
  }

  /** Returns the schema's type, which is Avro if the registry names none. */
  public Encoding encoding() {
    Object type = document.get("schemaType");
    for (Encoding encoding : Encoding.values()) {
      if (encoding.name().equals(type == null ? "AVRO" : type)) {
        return encoding;
      }
    }
    throw Refusal.of("of type " + Refusal.show(type) + "; expected AVRO, PROTOBUF or JSON");
  }

  /** A subject that names no context lies in that of this schema. */
  public List<Reference> references() {
    Matcher own = CONTEXT.matcher(String.valueOf(document.get("subject")));
    String context = own.lookingAt() ? own.group() : "";
    List<?> given = PlainValues.elements(document.get("references"));
    List<Reference> references = new ArrayList<>();
    for (Object element : given == null ? List.of() : given) {
      Map<?, ?> reference = PlainValues.fields("a reference", element);
      String subject = String.valueOf(reference.get("subject"));
      String path =
          "subjects/%s/versions/%s?deleted=true"
              .formatted(
                  SchemaId.encode(
                      CONTEXT.matcher(subject).lookingAt() ? subject : context + subject),
                  SchemaId.encode(String.valueOf(reference.get("version"))));
      references.add(new Reference(String.valueOf(reference.get("name")), path));
    }
    return references;
  }
}
