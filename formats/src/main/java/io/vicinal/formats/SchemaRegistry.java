package io.vicinal.formats;

import com.google.common.cache.Cache;
import com.google.common.cache.CacheBuilder;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.encoding.AvroValues;
import io.vicinal.formats.encoding.ConnectJson;
import io.vicinal.formats.encoding.Datum;
import io.vicinal.formats.encoding.Datum.Encoding;
import io.vicinal.formats.encoding.ProtobufValues;
import io.vicinal.formats.encoding.SchemaId;
import io.vicinal.formats.encoding.SchemaId.Part;
import io.vicinal.formats.options.RegistryOptions;
import io.vicinal.formats.registry.EncryptionRules;
import io.vicinal.formats.registry.ProtobufFiles;
import io.vicinal.formats.registry.RegisteredSchema;
import io.vicinal.formats.registry.RegisteredSchema.Reference;
import io.vicinal.formats.registry.RegistryClient;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.apache.avro.Schema;

/**
 * Keys and values in Confluent's wire format. Each is read with the schema that it names, as Avro,
 * Protobuf or JSON: the registry says which.
 */
final class SchemaRegistry {
  private static final int KEPT_SCHEMAS = 1_000;

  /** Reads what was written with one schema. */
  private interface Reader {
    /**
     * The value of a payload.
     *
     * @param frame what follows the id; the same buffer as the payload unless a header has the id
     */
    Datum read(ByteBuffer frame, ByteBuffer payload);
  }

  private final RegistryClient client;
  private final Cache<SchemaId, Reader> readers =
      CacheBuilder.newBuilder().concurrencyLevel(1).maximumSize(KEPT_SCHEMAS).build();

  SchemaRegistry(RegistryOptions options) {
    this.client = new RegistryClient(options);
  }

  /** Reads a part of a message, whose schema the bytes or a header name. */
  Datum read(byte[] bytes, Part part, Message message) {
    byte[] header = message.headers().get(part.header);
    ByteBuffer payload = ByteBuffer.wrap(bytes);
    ByteBuffer frame = header == null ? payload : ByteBuffer.wrap(header);
    SchemaId id = SchemaId.read(frame, message.topic(), part);
    Reader reader = readers.getIfPresent(id);
    return (reader != null ? reader : fetch(id)).read(frame, payload);
  }

  private Reader fetch(SchemaId id) {
    Reader reader;
    try {
      reader = reader(id, client.schema(id.path()));
    } catch (VicinalException e) {
      throw Refusal.at(id.toString(), e);
    }
    readers.put(id, reader);
    return reader;
  }

  private Reader reader(SchemaId id, RegisteredSchema schema) {
    EncryptionRules encryption = new EncryptionRules(schema);
    Optional<String> encrypted =
        encryption.isEmpty() ? Optional.empty() : encryption.refusal(withReferences(schema));
    if (encrypted.isPresent()) {
      // Kept like any other, so that the registry is not asked for each message.
      return (frame, payload) -> {
        throw Refusal.of(id + ": " + encrypted.get());
      };
    }
    return switch (schema.encoding()) {
      case AVRO -> avro(withReferences(schema));
      case PROTOBUF -> protobuf(ProtobufFiles.link(withReferences(schema)));
      case JSON ->
          (frame, payload) -> new Datum(Encoding.JSON, ConnectJson.read(PlainValues.copy(payload)));
    };
  }

  private static Reader avro(Map<String, RegisteredSchema> schemas) {
    Schema.Parser parser = AvroValues.parser();
    Schema schema =
        schemas.values().stream()
            .map(each -> AvroValues.schema(parser, each.text()))
            .toList()
            .get(schemas.size() - 1);
    // Confluent's serializers write bare bytes without their length.
    return schema.getType() == Schema.Type.BYTES
        ? (frame, payload) -> new Datum(Encoding.AVRO, payload.slice())
        : (frame, payload) -> new Datum(Encoding.AVRO, AvroValues.read(schema, payload));
  }

  private static Reader protobuf(FileDescriptor file) {
    return (frame, payload) -> {
      Descriptor type = ProtobufFiles.messageType(file, frame);
      List<String> fields = type.getFields().stream().map(FieldDescriptor::getName).toList();
      return new Datum(Encoding.PROTOBUF, ProtobufValues.read(type, payload), fields);
    };
  }

  /** By name, each behind those that it refers to; the schema itself is last, and has no name. */
  private Map<String, RegisteredSchema> withReferences(RegisteredSchema schema) {
    Map<String, RegisteredSchema> schemas = new LinkedHashMap<>();
    addReferences(schema, schemas, new HashSet<>(Set.of("")));
    schemas.put("", schema);
    return schemas;
  }

  private void addReferences(
      RegisteredSchema schema, Map<String, RegisteredSchema> schemas, Set<String> seen) {
    for (Reference reference : schema.references()) {
      if (seen.add(reference.name())) {
        RegisteredSchema referred = client.schema(reference.path());
        addReferences(referred, schemas, seen);
        schemas.put(reference.name(), referred);
      }
    }
  }
}
