package io.vicinal.server.flight.call;

import io.vicinal.api.internal.request.RequestMeter;
import java.nio.ByteBuffer;
import java.util.function.IntFunction;
import org.apache.arrow.flatbuf.Field;
import org.apache.arrow.flatbuf.KeyValue;
import org.apache.arrow.flatbuf.Schema;
import org.jspecify.annotations.Nullable;

/**
 * Charges the schema of a stream before Arrow makes vectors of it. Its fields and strings may be
 * shared among any number of parents, so the length of the message bounds nothing.
 */
final class StreamSchemas {
  private static final long FIELD_BYTES = 1024;
  private static final long STRING_BYTES = 96;

  /** Far above the deepest type, in which a map takes two levels; far below a thread's stack. */
  private static final int MAX_DEPTH = 256;

  private StreamSchemas() {}

  /**
   * Charges it.
   *
   * @throws IllegalArgumentException if it is nested too deeply
   */
  static void charge(Schema schema, RequestMeter meter) {
    metadata(schema.customMetadataLength(), schema::customMetadata, meter);
    fields(schema.fieldsLength(), schema::fields, 1, meter);
  }

  private static void fields(int count, IntFunction<Field> fields, int depth, RequestMeter meter) {
    if (count > 0 && depth > MAX_DEPTH) {
      throw new IllegalArgumentException("types more than " + MAX_DEPTH + " deep in each other");
    }
    for (int i = 0; i < count; i++) {
      Field field = fields.apply(i);
      meter.take(FIELD_BYTES + bytes(field.nameAsByteBuffer()));
      metadata(field.customMetadataLength(), field::customMetadata, meter);
      fields(field.childrenLength(), field::children, depth + 1, meter);
    }
  }

  private static void metadata(int count, IntFunction<KeyValue> entries, RequestMeter meter) {
    for (int i = 0; i < count; i++) {
      KeyValue entry = entries.apply(i);
      meter.take(bytes(entry.keyAsByteBuffer()) + bytes(entry.valueAsByteBuffer()));
    }
  }

  private static long bytes(@Nullable ByteBuffer text) {
    return STRING_BYTES + (text == null ? 0 : text.remaining());
  }
}
