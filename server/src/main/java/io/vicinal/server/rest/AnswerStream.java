package io.vicinal.server.rest;

import io.vicinal.api.internal.request.RequestMeter;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The body of an answer that may be large. Its beginning is held back, so that most failures still
 * become a problem document; beyond that it is sent as it is written. For one thread.
 */
final class AnswerStream extends OutputStream {
  /** What a socket takes at once, so that no slow reader keeps it on the heap. */
  private static final int SMALL_BYTES = 32 << 10;

  private final RequestMeter meter = RequestMeter.current().part();
  private final long mostHeld;
  private final Opening begin;
  private byte[] held = new byte[0];
  private int size;
  private @Nullable OutputStream client;

  /** Sets status and headers, before the first byte is sent. */
  interface Opening {
    OutputStream open() throws IOException;
  }

  AnswerStream(long mostHeld, Opening begin) {
    this.mostHeld = mostHeld;
    this.begin = begin;
  }

  @Override
  public void write(int one) throws IOException {
    write(new byte[] {(byte) one}, 0, 1);
  }

  @Override
  public void write(byte[] bytes, int offset, int length) throws IOException {
    if (client != null || (long) size + length > mostHeld) {
      send().write(bytes, offset, length);
      return;
    }
    if (size + length > held.length) {
      int grown = (int) Math.min(mostHeld, Math.max(size + length, 2L * size));
      meter.take(grown - held.length);
      held = Arrays.copyOf(held, grown);
    }
    System.arraycopy(bytes, offset, held, size, length);
    size += length;
  }

  /** Hands a small answer over whole, and sends a larger one while its memory is charged. */
  void end(Consumer<byte[]> small) throws IOException {
    if (client == null && size <= SMALL_BYTES) {
      small.accept(Arrays.copyOf(held, size));
    } else {
      send();
    }
  }

  /** Sends what is held back; returns where the rest goes. */
  private OutputStream send() throws IOException {
    OutputStream open = client;
    if (open == null) {
      open = begin.open();
      client = open;
      open.write(held, 0, size);
      held = new byte[0];
      meter.clear();
    }
    return open;
  }

  /** Whether it is too late for another answer. */
  boolean hasBegun() {
    return client != null;
  }
}
