package io.vicinal.formats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.vicinal.formats.registry.ProtobufFiles;
import io.vicinal.formats.value.JsonValues;
import io.vicinal.formats.value.PlainValues;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What the serializers of Confluent's Python client registered and produced for record.py. */
final class Recording {
  private static final Path FOLDER = Path.of("src/test/resources/confluent-kafka-2.16");
  private static final Map<?, ?> RECORDED = fields(JsonValues.read(file("recorded.json")));

  private Recording() {}

  /** The registry's documents; those of Protobuf hold the descriptors that protoc made. */
  static List<Map<Object, Object>> schemas() {
    return requireNonNull(PlainValues.elements(RECORDED.get("schemas"))).stream()
        .<Map<Object, Object>>map(schema -> new HashMap<>(fields(schema)))
        .toList();
  }

  /** The same with the files that protoc has read. */
  static List<Map<Object, Object>> schemasAsText() {
    List<Map<Object, Object>> schemas = schemas();
    for (Map<Object, Object> schema : schemas) {
      if ("PROTOBUF".equals(schema.get("schemaType"))) {
        String name = ProtobufFiles.parse(String.valueOf(schema.get("schema"))).getName();
        schema.put("schema", new String(file(name), UTF_8));
      }
    }
    return schemas;
  }

  /** A message whose schemas are named in a place: {@code prefix} or {@code header}. */
  static Message message(String name, String place) {
    Map<?, ?> message = fields(fields(RECORDED.get("messages")).get(name + " " + place));
    Map<String, byte[]> headers = new HashMap<>();
    fields(message.get("headers")).forEach((key, hex) -> headers.put(key.toString(), bytes(hex)));
    return new Message(
        "docs", 2, 17, bytes(message.get("key")), bytes(message.get("value")), headers);
  }

  private static byte[] bytes(@Nullable Object hex) {
    return HexFormat.of().parseHex(String.valueOf(hex));
  }

  private static Map<?, ?> fields(@Nullable Object value) {
    return PlainValues.fields("the recording", value);
  }

  private static byte[] file(String name) {
    try {
      return Files.readAllBytes(FOLDER.resolve(name));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
