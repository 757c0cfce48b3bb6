package io.vicinal.gpu;

import io.vicinal.api.internal.error.AfterFailure;
import java.lang.foreign.MemorySegment;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Runs work on a GPU in order, with memory of its own on the device and on the host. For one thread
 * at a time. It lives as long as the process, since freeing memory would stall the whole device.
 *
 * @param device the address of its memory on the device
 * @param pinned its memory on the host, which the device can read and write
 */
record CudaStream(
    Driver driver, Cublas cublas, Handles handles, long device, MemorySegment pinned) {
  /** What the driver and cuBLAS know a stream by. */
  record Handles(long context, long stream, long event, long blas) {}

  static CudaStream open(
      Driver driver, Cublas cublas, long context, long deviceBytes, long pinnedBytes) {
    driver.setContext.call(context);
    Deque<AutoCloseable> undo = new ArrayDeque<>();
    try {
      long device = keep(driver.allocate.result(deviceBytes), driver.free, undo);
      long pinned = keep(driver.allocatePinned.result(pinnedBytes), driver.freePinned, undo);
      long stream =
          keep(driver.createStream.result(Driver.STREAM_NON_BLOCKING), driver.destroyStream, undo);
      long event =
          keep(
              driver.createEvent.result(Driver.EVENT_BLOCKING_WITHOUT_TIMING),
              driver.destroyEvent,
              undo);
      long blas = keep(cublas.create.result(), cublas.destroy, undo);
      cublas.configure(blas, stream);
      Handles handles = new Handles(context, stream, event, blas);
      return new CudaStream(
          driver, cublas, handles, device, NativeLibrary.segment(pinned, pinnedBytes));
    } catch (RuntimeException e) {
      undo.forEach(step -> AfterFailure.cleanUp(e, step));
      throw e;
    }
  }

  private static long keep(long handle, NativeLibrary.Function release, Deque<AutoCloseable> undo) {
    undo.push(() -> release.call(handle));
    return handle;
  }

  /** Has the calling thread work with this stream's device. It precedes the other methods. */
  void enter() {
    driver.setContext.call(handles.context());
  }

  /** Starts to copy bytes between these offsets of the pinned memory and the device's. */
  void upload(long from, long to, long bytes) {
    driver.upload.call(device + to, pinned.asSlice(from, bytes), bytes, handles.stream());
  }

  /** Waits for all work that was started. */
  void await() {
    driver.recordEvent.call(handles.event(), handles.stream());
    driver.awaitEvent.call(handles.event());
  }
}
