package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.IntBuffer;

/** Reads bytes on the heap as those of a file are read. Thread safe. */
public final class HeapInput implements RandomInput {
  private final ByteBuffer bytes;
  private final IntBuffer ints;

  /** Takes over an array, which nobody changes any more. */
  public HeapInput(byte[] content) {
    this.bytes = ByteBuffer.wrap(content).order(ByteOrder.LITTLE_ENDIAN);
    this.ints = bytes.asIntBuffer();
  }

  @Override
  public void getBytes(long position, byte[] into, int count) {
    System.arraycopy(bytes.array(), (int) position, into, 0, count);
  }

  @Override
  public int getInt(long position) {
    return bytes.getInt((int) position);
  }

  @Override
  public long getLong(long position) {
    return bytes.getLong((int) position);
  }

  @Override
  public void getInts(long position, int[] into, int at, int count) {
    ints.get((int) (position / Integer.BYTES), into, at, count);
  }
}
