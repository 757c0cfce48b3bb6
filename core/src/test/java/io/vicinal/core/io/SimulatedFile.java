package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.util.Arrays;

/** The bytes of a file: as written, and as they would be found after a power failure. */
final class SimulatedFile {
  private byte[] written;
  private int length;

  /** Shares its array with {@link #written}, whose bytes up to the length never change. */
  private ByteBuffer durable;

  private boolean forgetful;

  private SimulatedFile(byte[] bytes) {
    written = bytes;
    length = bytes.length;
    durable = ByteBuffer.wrap(bytes);
  }

  static SimulatedFile empty() {
    return durable(new byte[0]);
  }

  static SimulatedFile durable(byte[] bytes) {
    return new SimulatedFile(bytes.clone());
  }

  byte[] bytes() {
    return Arrays.copyOf(written, length);
  }

  void read(int position, ByteBuffer target) {
    target.put(written, position, target.remaining());
  }

  int length() {
    return length;
  }

  void append(byte[] bytes) {
    int end = length + bytes.length;
    if (end > written.length) {
      written = Arrays.copyOf(written, Math.max(end, length + length / 4));
    }
    System.arraycopy(bytes, 0, written, length, bytes.length);
    length = end;
  }

  void truncate(long newLength) {
    length = Math.toIntExact(newLength);
    written = Arrays.copyOf(written, length);
  }

  void sync() {
    if (!forgetful) {
      durable = ByteBuffer.wrap(written, 0, length);
    }
  }

  /** After a failed sync the pages count as clean: no later sync writes them. */
  void forgetUnsynced() {
    forgetful = true;
  }

  SimulatedFile survivor(Survival survival) {
    return durable(survival.bytes(Arrays.copyOf(durable.array(), durable.limit()), bytes()));
  }
}
