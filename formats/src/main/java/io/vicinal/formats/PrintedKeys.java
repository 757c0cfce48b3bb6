package io.vicinal.formats;

import io.vicinal.formats.value.Refusal;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/** Keys that a program made by printing an object. */
final class PrintedKeys {
  static final String STRUCT = "Struct{";

  /** Values are not escaped, so a comma before a name and an equals sign counts as a separator. */
  private static final Pattern SEPARATOR = Pattern.compile(",(?=[^,=]++=)");

  /** What Java prints of bytes and nested structs, in which the value is lost or ambiguous. */
  private static final Pattern LOST =
      Pattern.compile("\\[B@\\p{XDigit}++|java\\.nio\\.\\w++\\[.*|Struct\\{.*", Pattern.DOTALL);

  /**
   * Python's strings, tuples, dictionaries and constructors, malformed JSON, and Java's maps and
   * records.
   */
  private static final Pattern OBJECT =
      Pattern.compile(
          "b?'.*'|[({\\[] *+[\"'].*[)}\\]]|\\w*+[({\\[]\\w++=.*[)}\\]]"
              + "|\\(-?[\\d.]++,( .*)?\\)|[\\w.]++\\(b?[\"'].*[\"']\\)",
          Pattern.DOTALL);

  private PrintedKeys() {}

  /** Whether it is how Kafka Connect's StringConverter writes a struct. */
  static boolean isStruct(String text) {
    return text.startsWith(STRUCT) && text.endsWith("}");
  }

  /** Whether it is a form that nothing reads. */
  static boolean isOtherObject(String text) {
    boolean closed = !text.isEmpty() && "')}]".indexOf(text.charAt(text.length() - 1)) >= 0;
    return (closed && OBJECT.matcher(text).matches())
        || (text.startsWith("[B@") && LOST.matcher(text).matches());
  }

  /** The fields of {@code Struct{doc=a,part=3}}, as texts. */
  static Map<String, String> struct(String text) {
    if (!isStruct(text)) {
      throw Refusal.of(text, "Struct{…}");
    }
    Map<String, String> fields = new LinkedHashMap<>();
    for (String field :
        SEPARATOR.splitAsStream(text.substring(STRUCT.length(), text.length() - 1)).toList()) {
      int equals = field.indexOf('=');
      String value = field.substring(equals + 1);
      if (equals < 1
          || LOST.matcher(value).matches()
          || fields.put(field.substring(0, equals), value) != null) {
        throw Refusal.of(
            text, "a text or number for each field; have the producer use JsonConverter");
      }
    }
    return fields;
  }
}
