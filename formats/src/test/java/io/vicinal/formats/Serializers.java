package io.vicinal.formats;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.google.protobuf.ByteString;
import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.DynamicMessage;
import io.vicinal.formats.value.JsonValues;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Date;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.apache.avro.LogicalTypes;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.apache.kafka.connect.data.Field;
import org.apache.kafka.connect.data.Schema;
import org.apache.kafka.connect.data.Struct;
import org.apache.kafka.connect.data.Timestamp;
import org.apache.kafka.connect.json.JsonConverter;
import org.jspecify.annotations.Nullable;

/** Writes Kafka Connect's data with Jackson, JsonConverter, Avro's writer and protobuf-java. */
final class Serializers {
  enum Encoding {
    JACKSON,
    CONNECT_JSON,
    CONNECT_JSON_WITH_SCHEMA,
    AVRO,
    CONFLUENT_AVRO,
    CONFLUENT_PROTOBUF,
    CONFLUENT_JSON_SCHEMA;

    boolean isConfluent() {
      return name().startsWith("CONFLUENT");
    }
  }

  private final ObjectMapper jackson = new ObjectMapper();
  private final JsonConverter bare = new JsonConverter();
  private final JsonConverter wrapping = new JsonConverter();
  private final FakeRegistry registry;
  private final Map<String, Integer> ids = new HashMap<>();

  Serializers(FakeRegistry registry) {
    this.registry = registry;
    bare.configure(Map.of("schemas.enable", "false"), false);
    wrapping.configure(Map.of("schemas.enable", "true"), false);
  }

  byte[] write(Encoding encoding, Schema schema, Object value) {
    try {
      return switch (encoding) {
        case JACKSON -> jackson.writeValueAsBytes(plain(value));
        case CONNECT_JSON -> bare.fromConnectData("t", schema, value);
        case CONNECT_JSON_WITH_SCHEMA -> wrapping.fromConnectData("t", schema, value);
        case AVRO -> avro(avroSchema(schema), value);
        case CONFLUENT_AVRO ->
            framed("AVRO", avroSchema(schema).toString(), avro(avroSchema(schema), value));
        case CONFLUENT_PROTOBUF -> protobuf(schema, (Struct) value);
        case CONFLUENT_JSON_SCHEMA -> framed("JSON", "{}", jackson.writeValueAsBytes(plain(value)));
      };
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** What a worker's JsonConverter without schemas hands to a sink. */
  @Nullable Object convert(byte @Nullable [] json) {
    return bare.toConnectData("t", json).value();
  }

  private byte[] framed(String type, String schema, byte[] payload) {
    int id = ids.computeIfAbsent(schema, unused -> ids.size() + 1);
    registry.answer(
        "schemas/ids/" + id, 200, JsonValues.write(Map.of("schemaType", type, "schema", schema)));
    return ByteBuffer.allocate(5 + payload.length).put((byte) 0).putInt(id).put(payload).array();
  }

  private static @Nullable Object plain(@Nullable Object value) {
    if (!(value instanceof Struct struct)) {
      return value;
    }
    Map<String, @Nullable Object> fields = new LinkedHashMap<>();
    struct.schema().fields().forEach(field -> fields.put(field.name(), plain(struct.get(field))));
    return fields;
  }

  static org.apache.avro.Schema avroSchema(Schema schema) {
    org.apache.avro.Schema type =
        switch (schema.type()) {
          case STRUCT ->
              org.apache.avro.Schema.createRecord(
                  schema.name(),
                  null,
                  "shop",
                  false,
                  schema.fields().stream().map(Serializers::avroField).toList());
          case ARRAY -> org.apache.avro.Schema.createArray(avroSchema(schema.valueSchema()));
          case INT32 -> primitive("INT");
          case INT64 ->
              Timestamp.LOGICAL_NAME.equals(schema.name())
                  ? LogicalTypes.timestampMillis().addToSchema(primitive("LONG"))
                  : primitive("LONG");
          case FLOAT32 -> primitive("FLOAT");
          default -> primitive(schema.type().name());
        };
    return schema.isOptional() ? org.apache.avro.Schema.createUnion(primitive("NULL"), type) : type;
  }

  private static org.apache.avro.Schema.Field avroField(Field field) {
    return new org.apache.avro.Schema.Field(field.name(), avroSchema(field.schema()));
  }

  private static org.apache.avro.Schema primitive(String type) {
    return org.apache.avro.Schema.create(org.apache.avro.Schema.Type.valueOf(type));
  }

  private static byte[] avro(org.apache.avro.Schema schema, Object value) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    Encoder encoder = EncoderFactory.get().directBinaryEncoder(bytes, null);
    new GenericDatumWriter<>(schema).write(avroValue(schema, value), encoder);
    return bytes.toByteArray();
  }

  private static @Nullable Object avroValue(org.apache.avro.Schema schema, @Nullable Object value) {
    if (value instanceof Struct struct) {
      org.apache.avro.Schema type = schema.isUnion() ? schema.getTypes().get(1) : schema;
      GenericData.Record record = new GenericData.Record(type);
      for (org.apache.avro.Schema.Field field : type.getFields()) {
        record.put(field.name(), avroValue(field.schema(), struct.get(field.name())));
      }
      return record;
    }
    return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : countIfTime(value);
  }

  private static @Nullable Object countIfTime(@Nullable Object value) {
    return value instanceof Date time ? (Object) time.toInstant().toEpochMilli() : value;
  }

  private byte[] protobuf(Schema schema, Struct value) {
    FileDescriptorProto file =
        FileDescriptorProto.newBuilder()
            .setName("row.proto")
            .addMessageType(messageType("Root", schema))
            .build();
    Descriptor type;
    try {
      type = FileDescriptor.buildFrom(file, new FileDescriptor[0]).getMessageTypes().get(0);
    } catch (DescriptorValidationException e) {
      throw new IllegalStateException(e);
    }
    ByteString firstOfItsFile = ByteString.copyFrom(new byte[1]);
    return framed(
        "PROTOBUF",
        Base64.getEncoder().encodeToString(file.toByteArray()),
        firstOfItsFile.concat(message(type, value).toByteString()).toByteArray());
  }

  private static DescriptorProto messageType(String name, Schema schema) {
    DescriptorProto.Builder message = DescriptorProto.newBuilder().setName(name);
    for (Field field : schema.fields()) {
      FieldDescriptorProto.Builder described =
          message.addFieldBuilder().setName(field.name()).setNumber(field.index() + 1);
      switch (field.schema().type()) {
        case STRUCT -> {
          message.addNestedType(messageType("Of_" + field.name(), field.schema()));
          described.setTypeName("Of_" + field.name());
        }
        case ARRAY ->
            described
                .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED)
                .setType(FieldDescriptorProto.Type.TYPE_FLOAT);
        case BOOLEAN -> described.setType(FieldDescriptorProto.Type.TYPE_BOOL);
        default ->
            described.setType(
                FieldDescriptorProto.Type.valueOf("TYPE_" + field.schema().type().name()));
      }
    }
    return message.build();
  }

  private static DynamicMessage message(Descriptor type, Struct struct) {
    DynamicMessage.Builder message = DynamicMessage.newBuilder(type);
    for (FieldDescriptor field : type.getFields()) {
      Object value = countIfTime(struct.get(field.getName()));
      if (value instanceof Struct inner) {
        message.setField(field, message(field.getMessageType(), inner));
      } else if (value instanceof byte[] bytes) {
        message.setField(field, ByteString.copyFrom(bytes));
      } else if (value != null) {
        message.setField(field, value instanceof List<?> list ? List.copyOf(list) : value);
      }
    }
    return message.build();
  }
}
