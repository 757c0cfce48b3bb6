package io.vicinal.core.io;

import java.nio.ByteBuffer;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;

/** Maps a whole file, in pieces of 1 GiB. It verifies nothing. Thread safe. */
final class MappedFile implements RandomInput, AutoCloseable {
  private static final int SHIFT = 30;
  private static final int PIECE_BYTES = 1 << SHIFT;

  private final List<MappedRegion> regions = new ArrayList<>();
  private final ByteBuffer[] bytes;
  private final IntBuffer[] ints;
  private final LongBuffer[] longs;

  MappedFile(ReadableFile file, long length) {
    bytes = new ByteBuffer[piece(length + PIECE_BYTES - 1)];
    ints = new IntBuffer[bytes.length];
    longs = new LongBuffer[bytes.length];
    try {
      for (int i = 0; i < bytes.length; i++) {
        long start = (long) i << SHIFT;
        regions.add(file.map(start, Math.min(PIECE_BYTES, length - start)));
        bytes[i] = regions.get(i).buffer();
        ints[i] = bytes[i].asIntBuffer();
        longs[i] = bytes[i].asLongBuffer();
      }
    } catch (RuntimeException | Error e) {
      close();
      throw e;
    }
  }

  @Override
  public void getBytes(long position, byte[] into, int count) {
    for (int done = 0; done < count; ) {
      long next = position + done;
      int here = Math.min(count - done, PIECE_BYTES - offset(next));
      bytes[piece(next)].get(offset(next), into, done, here);
      done += here;
    }
  }

  @Override
  public int getInt(long position) {
    return bytes[piece(position)].getInt(offset(position));
  }

  @Override
  public long getLong(long position) {
    return bytes[piece(position)].getLong(offset(position));
  }

  @Override
  public void getInts(long position, int[] into, int at, int count) {
    int here = Math.min(count, (PIECE_BYTES - offset(position)) / Integer.BYTES);
    ints[piece(position)].get(offset(position) / Integer.BYTES, into, at, here);
    if (here < count) {
      getInts(position + (long) here * Integer.BYTES, into, at + here, count - here);
    }
  }

  void getLongs(long position, long[] into, int at, int count) {
    for (int done = 0; done < count; ) {
      long next = position + (long) done * Long.BYTES;
      int here = Math.min(count - done, (PIECE_BYTES - offset(next)) / Long.BYTES);
      longs[piece(next)].get(offset(next) / Long.BYTES, into, at + done, here);
      done += here;
    }
  }

  private static int piece(long position) {
    return (int) (position >>> SHIFT);
  }

  private static int offset(long position) {
    return (int) position & (PIECE_BYTES - 1);
  }

  @Override
  public void close() {
    regions.forEach(MappedRegion::close);
  }
}
