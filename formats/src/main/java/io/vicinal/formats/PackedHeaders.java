package io.vicinal.formats;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A topic's name and the headers of a {@link Message} in one string, as checkpoints store it.
 *
 * <pre>
 * packed = topic { NUL length ":" name length ":" value }
 * </pre>
 *
 * <p>Kafka allows no NUL in a topic's name. Lengths are decimal and count characters, and a value
 * has one character for each byte.
 */
final class PackedHeaders {
  private static final char HEADER = '\0';
  private static final char LENGTH_END = ':';

  private PackedHeaders() {}

  static String pack(String topic, Map<String, byte[]> headers) {
    if (headers.isEmpty()) {
      return topic;
    }
    StringBuilder packed = new StringBuilder(topic);
    headers.forEach((name, value) -> {
      packed.append(HEADER).append(name.length()).append(LENGTH_END).append(name);
      packed.append(value.length).append(LENGTH_END).append(new String(value, ISO_8859_1));
    });
    return packed.toString();
  }

  static String topic(String packed) {
    int end = packed.indexOf(HEADER);
    return end < 0 ? packed : packed.substring(0, end);
  }

  static Map<String, byte[]> headers(String packed) {
    int at = packed.indexOf(HEADER);
    Map<String, byte[]> headers = new LinkedHashMap<>();
    while (at >= 0 && at < packed.length()) {
      Item name = Item.read(packed, at + 1);
      Item value = Item.read(packed, name.end());
      headers.put(name.text(), value.text().getBytes(ISO_8859_1));
      at = value.end();
    }
    return headers;
  }

  private record Item(String text, int end) {
    static Item read(String packed, int at) {
      int start = packed.indexOf(LENGTH_END, at) + 1;
      int end = start + Integer.parseInt(packed, at, start - 1, 10);
      return new Item(packed.substring(start, end), end);
    }
  }
}
