package io.vicinal.formats;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.options.FormatOptions.KeyFormat;
import io.vicinal.formats.value.JsonValues;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** What the looks of a key tell of its serializer. */
final class KeyForms {
  private static final int UUID_CHARACTERS = 36;
  private static final int FIRST_HYPHEN = 8;

  private KeyForms() {}

  /** JSON is an object, an array, a quoted string or null; a GUID in braces is none. */
  static KeyFormat ofText(String text) {
    String key = text.strip();
    if (PrintedKeys.isStruct(text)) {
      return KeyFormat.STRUCT;
    }
    boolean json =
        key.equals("null")
            || (key.length() > 1
                && "{[\"".indexOf(key.charAt(0)) >= 0
                && isJson(key.getBytes(StandardCharsets.UTF_8), 0));
    return json ? KeyFormat.JSON : KeyFormat.STRING;
  }

  /** Whether it begins as an object of JSON does. */
  static boolean isObject(byte[] bytes) {
    return bytes.length > 1 && bytes[0] == '{' && bytes[1] == '"';
  }

  static boolean isJson(byte[] bytes, int start) {
    try {
      return JsonValues.read(bytes, start) != null;
    } catch (VicinalException notJson) {
      return false;
    }
  }

  /** No schema has the id 0, with which small numbers begin. */
  static boolean mayBeFramed(byte[] bytes) {
    return SchemaId.isFramed(bytes) && ByteBuffer.wrap(bytes).getInt(1) > 0;
  }

  /** Not of a long, whose last bytes may be digits. */
  static boolean isFramedJson(byte[] bytes) {
    return mayBeFramed(bytes)
        && bytes.length != Long.BYTES
        && bytes.length > SchemaId.ID_BYTES + 1
        && "{\"".indexOf(bytes[SchemaId.ID_BYTES]) >= 0
        && isJson(bytes, SchemaId.ID_BYTES);
  }

  /** Twice its length stands before it. A UUID that begins with F only looks so. */
  static boolean isAvroString(byte[] bytes) {
    boolean uuid = bytes.length == UUID_CHARACTERS && bytes[FIRST_HYPHEN] == '-';
    return bytes.length > 1 && bytes[0] == 2 * (bytes.length - 1) && !uuid;
  }

  /** Not UTF-8, or with a control character that no text has there. */
  static boolean isBinary(byte[] bytes) {
    boolean ascii = true;
    for (byte each : bytes) {
      if (isControl(each)) {
        return true;
      }
      ascii &= each >= 0;
    }
    return (bytes.length > 0 && bytes[0] >= 0 && bytes[0] < ' ')
        || (!ascii && new String(bytes, StandardCharsets.UTF_8).indexOf('\ufffd') >= 0);
  }

  /** Whether the control characters of a key may be separators between the parts of a text. */
  static boolean mayBeText(String key) {
    return !key.isEmpty() && key.charAt(0) >= ' ' && key.indexOf('\ufffd') < 0;
  }

  /** Of a text that was made of any bytes. */
  static boolean isGarbled(int character) {
    return isControl(character) || character == '\ufffd';
  }

  private static boolean isControl(int character) {
    return character >= 0 && character < ' ' && "\t\n\r".indexOf(character) < 0;
  }
}
