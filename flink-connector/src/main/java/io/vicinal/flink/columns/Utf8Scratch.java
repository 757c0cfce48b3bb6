package io.vicinal.flink.columns;

import io.vicinal.formats.mapping.UnavailableValue;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VarCharVector;
import org.apache.flink.table.data.StringData;
import org.apache.flink.table.data.binary.BinarySegmentUtils;
import org.apache.flink.table.data.binary.BinaryStringData;

/** The bytes of one of Flink's strings at a time, in memory that is used again. For one thread. */
final class Utf8Scratch {
  private final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
  private byte[] bytes = new byte[0];
  private ByteBuffer view = ByteBuffer.wrap(bytes);
  private CharBuffer decoded = CharBuffer.allocate(0);
  private int length;

  /** Copies a string; false if it is not UTF-8, which Flink does not check. */
  boolean take(StringData text) {
    BinaryStringData binary = (BinaryStringData) text;
    length = binary.getSizeInBytes();
    if (length > bytes.length) {
      bytes = new byte[Math.max(length, 2 * bytes.length)];
      view = ByteBuffer.wrap(bytes);
      decoded = CharBuffer.allocate(bytes.length);
    }
    BinarySegmentUtils.copyToBytes(binary.getSegments(), binary.getOffset(), bytes, 0, length);
    return !decoder.reset().decode(view.clear().limit(length), decoded.clear(), true).isError();
  }

  int length() {
    return length;
  }

  boolean holds(UnavailableValue placeholder) {
    return placeholder.isPartOf(bytes, length);
  }

  void writeTo(FieldVector column, int row) {
    ((VarCharVector) column).setSafe(row, bytes, 0, length);
  }
}
