package io.vicinal.server.flight.call;

import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.request.RequestMeter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.apache.arrow.memory.AllocationListener;
import org.apache.arrow.memory.ArrowBuf;
import org.jspecify.annotations.Nullable;

/**
 * Charges what Arrow allocates while a batch is loaded, before it does. For a client's batch it
 * decompresses buffers, and makes those that the message leaves out as large as the row count says.
 * For a scan it copies rows into buffers that double.
 */
public final class BatchLoads implements AllocationListener {
  /** For the allocator of the streams. */
  public static final AllocationListener LISTENER = new BatchLoads();

  private static final ThreadLocal<Load> CURRENT = new ThreadLocal<>();

  private static final class Load {
    private final RequestMeter meter;
    private final List<ArrowBuf> buffers = new ArrayList<>();
    private @Nullable VicinalException refusal;
    private long bytes;

    Load(RequestMeter meter) {
      this.meter = meter;
    }
  }

  private BatchLoads() {}

  /**
   * Loads, and charges a meter for the buffers that this leaves allocated.
   *
   * @param clear empties the columns after a failure, if any buffer was {@linkplain #track tracked}
   */
  public static boolean run(RequestMeter meter, BooleanSupplier loader, Runnable clear) {
    Load load = new Load(meter);
    CURRENT.set(load);
    try {
      return loader.getAsBoolean();
    } catch (RuntimeException e) {
      if (!load.buffers.isEmpty()) {
        clear.run();
        load.buffers.forEach(BatchLoads::free);
      }
      // Arrow wraps it, or tells of no more than a failed allocation.
      throw load.refusal == null ? e : load.refusal;
    } finally {
      CURRENT.remove();
    }
  }

  /** Frees a buffer if the present load fails: Arrow's loader leaks those of compressed batches. */
  static void track(ArrowBuf buffer) {
    Load load = CURRENT.get();
    if (load != null) {
      load.buffers.add(buffer);
    }
  }

  @Override
  public void onPreAllocation(long size) {
    Load load = CURRENT.get();
    if (load != null) {
      try {
        load.meter.take(size);
        load.bytes += size;
      } catch (VicinalException e) {
        load.refusal = e;
        throw e;
      }
    }
  }

  @Override
  public void onRelease(long size) {
    Load load = CURRENT.get();
    if (load != null) {
      long own = Math.min(size, load.bytes);
      load.bytes -= own;
      load.meter.giveBack(own);
    }
  }

  private static void free(ArrowBuf buffer) {
    while (buffer.capacity() > 0 && buffer.refCnt() > 0) {
      buffer.close();
    }
  }
}
