package io.vicinal.formats;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import org.apache.avro.Schema;
import org.apache.avro.generic.GenericData;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.generic.GenericRecord;
import org.apache.avro.io.Encoder;
import org.apache.avro.io.EncoderFactory;
import org.jspecify.annotations.Nullable;

/** Messages as Avro's own writer makes them. */
final class AvroWriting {
  static final String FLOATS = "{'type': 'array', 'items': 'float'}";

  private AvroWriting() {}

  /** A record of fields, each as {@code name: type}; ' stands for ". */
  static Schema schema(String... fields) {
    return new Schema.Parser().parse(recordType("Doc", fields).replace('\'', '"'));
  }

  static String recordType(String name, String... fields) {
    String[] described = new String[fields.length];
    for (int i = 0; i < fields.length; i++) {
      String[] parts = fields[i].split(":", 2);
      described[i] = "{'name': '" + parts[0] + "', 'type':" + parts[1] + "}";
    }
    return "{'type': 'record', 'name': '%s', 'fields': [%s]}"
        .formatted(name, String.join(", ", described));
  }

  static GenericRecord row(Schema schema, @Nullable Object... values) {
    GenericRecord record = new GenericData.Record(schema);
    for (int i = 0; i < values.length; i++) {
      record.put(i, values[i]);
    }
    return record;
  }

  static byte[] bytes(GenericRecord record) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(record, EncoderFactory.get().binaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  /** With long arrays in several blocks, each with its length. */
  static byte[] inBlocks(GenericRecord record) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    write(record, new EncoderFactory().configureBlockSize(64).blockingBinaryEncoder(bytes, null));
    return bytes.toByteArray();
  }

  /** In Confluent's wire format. */
  static byte[] framed(int schemaId, GenericRecord record) {
    byte[] value = bytes(record);
    return ByteBuffer.allocate(5 + value.length).put((byte) 0).putInt(schemaId).put(value).array();
  }

  private static void write(GenericRecord record, Encoder encoder) {
    try {
      new GenericDatumWriter<GenericRecord>(record.getSchema()).write(record, encoder);
      encoder.flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
