package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.Objects;
import java.util.stream.LongStream;

/**
 * Launches the kernel of {@code select.cu}, and describes the bytes that it reads and writes.
 * Thread-safe.
 *
 * <pre>
 * state of a query   | weight: float | bar: float | visible: int | count: int |
 * result of a query  | count: int | bar: float | room for the kept candidates: longs |
 * </pre>
 */
final class Selection {
  static final int STATE_BYTES = 16;

  private static final int WARP = 32;
  private static final int QUERIES_OF_A_BLOCK = 4;

  /** A warp may append so many candidates before it looks at their count. */
  private static final int APPENDED_AT_ONCE = WARP * 8;

  private final long kernel;

  /** So many rows from the first on, whose products with so many queries are on the device. */
  record Tile(int first, int rows, int queries, boolean isLast) {}

  private Selection(long kernel) {
    this.kernel = kernel;
  }

  /** The kernel's machine code for cards of a compute capability. */
  static byte[] compile(Nvrtc compiler, int capability) {
    try (InputStream source = Selection.class.getResourceAsStream("select.cu")) {
      byte[] bytes = Objects.requireNonNull(source, "select.cu").readAllBytes();
      return compiler.compile(new String(bytes, StandardCharsets.UTF_8), capability);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Loads the machine code onto the calling thread's device. */
  static Selection load(Driver driver, byte[] code) {
    try (Arena arena = Arena.ofConfined()) {
      long module = driver.loadModule.result(arena.allocateFrom(JAVA_BYTE, code));
      return new Selection(driver.kernel.result(module, arena.allocateFrom("select_rows")));
    }
  }

  /** What a query needs on the device to keep so many rows. */
  static long bufferBytes(int kept) {
    return (2L * kept + APPENDED_AT_ONCE) * Long.BYTES;
  }

  static long resultBytes(int kept) {
    return (kept + 1L) * Long.BYTES;
  }

  /** Writes the first state of a query. */
  static void putState(MemorySegment memory, long at, float weight, float bar, int visible) {
    memory.set(JAVA_FLOAT, at, weight);
    memory.set(JAVA_FLOAT, at + Float.BYTES, bar);
    memory.set(JAVA_INT, at + 2 * Float.BYTES, visible);
    memory.set(JAVA_INT, at + 2 * Float.BYTES + Integer.BYTES, 0);
  }

  /** Reads the bar of a result. */
  static float bar(MemorySegment memory, long at) {
    return memory.get(JAVA_FLOAT, at + Integer.BYTES);
  }

  /** Copies the candidates of a result, and returns their count. */
  static int candidates(MemorySegment memory, long at, long[] into) {
    int count = memory.get(JAVA_INT, at);
    MemorySegment.copy(memory, JAVA_LONG, at + Long.BYTES, into, 0, count);
    return count;
  }

  /** Starts to look through a tile. The last tile leaves the results in the pinned memory. */
  void launch(CudaStream stream, Tile tile, int kept) {
    try (Arena arena = Arena.ofConfined()) {
      // The driver reads an int from the first bytes of its long.
      MemorySegment values =
          arena.allocateFrom(
              JAVA_LONG,
              stream.device() + Layout.PRODUCTS,
              stream.device() + Layout.BIASES,
              stream.device() + Layout.STATES,
              stream.device() + Layout.BUFFERS,
              tile.isLast() ? stream.pinned().address() + Layout.RESULTS : 0,
              tile.queries(),
              tile.first(),
              tile.rows(),
              kept);
      long[] addresses =
          LongStream.range(0, values.byteSize() / Long.BYTES)
              .map(i -> values.address() + i * Long.BYTES)
              .toArray();
      int blocks = Math.ceilDiv(tile.queries(), QUERIES_OF_A_BLOCK);
      int threads = QUERIES_OF_A_BLOCK * WARP;
      MemorySegment arguments = arena.allocateFrom(JAVA_LONG, addresses);
      long queue = stream.handles().stream();
      NativeLibrary.Function launch = stream.driver().launch;
      launch.call(kernel, blocks, 1, 1, threads, 1, 1, 0, queue, arguments, MemorySegment.NULL);
    }
  }
}
