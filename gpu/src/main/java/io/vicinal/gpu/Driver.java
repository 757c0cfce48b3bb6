package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vicinal.gpu.NativeLibrary.Function;
import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;

/** Binds the functions of the CUDA driver API that this module uses. Thread-safe. */
final class Driver {
  static final int STREAM_NON_BLOCKING = 1;

  /** A thread that waits for such an event sleeps, and leaves its core to other tasks. */
  static final int EVENT_BLOCKING_WITHOUT_TIMING = 3;

  private final NativeLibrary library =
      NativeLibrary.load("libcuda.so.1", "install NVIDIA's driver, release 580 or later");
  private final Function errorString =
      library.function("cuGetErrorString", status -> "status " + status, JAVA_INT, ADDRESS);

  final Function init = bind("cuInit", JAVA_INT);
  final Function version = bind("cuDriverGetVersion", ADDRESS);
  final Function deviceCount = bind("cuDeviceGetCount", ADDRESS);
  final Function device = bind("cuDeviceGet", ADDRESS, JAVA_INT);
  final Function deviceName = bind("cuDeviceGetName", ADDRESS, JAVA_INT, JAVA_INT);
  final Function attribute = bind("cuDeviceGetAttribute", ADDRESS, JAVA_INT, JAVA_INT);
  final Function retainContext = bind("cuDevicePrimaryCtxRetain", ADDRESS, JAVA_INT);
  final Function setContext = bind("cuCtxSetCurrent", JAVA_LONG);
  final Function memoryInfo = bind("cuMemGetInfo_v2", ADDRESS, ADDRESS);
  final Function allocate = bind("cuMemAlloc_v2", ADDRESS, JAVA_LONG);
  final Function free = bind("cuMemFree_v2", JAVA_LONG);
  final Function allocatePinned = bind("cuMemAllocHost_v2", ADDRESS, JAVA_LONG);
  final Function freePinned = bind("cuMemFreeHost", JAVA_LONG);
  final Function upload = bind("cuMemcpyHtoDAsync_v2", JAVA_LONG, ADDRESS, JAVA_LONG, JAVA_LONG);
  final Function createStream = bind("cuStreamCreate", ADDRESS, JAVA_INT);
  final Function destroyStream = bind("cuStreamDestroy_v2", JAVA_LONG);
  final Function createEvent = bind("cuEventCreate", ADDRESS, JAVA_INT);
  final Function destroyEvent = bind("cuEventDestroy_v2", JAVA_LONG);
  final Function recordEvent = bind("cuEventRecord", JAVA_LONG, JAVA_LONG);
  final Function awaitEvent = bind("cuEventSynchronize", JAVA_LONG);
  final Function loadModule = bind("cuModuleLoadData", ADDRESS, ADDRESS);
  final Function kernel = bind("cuModuleGetFunction", ADDRESS, JAVA_LONG, ADDRESS);

  /** Takes the kernel, the grid, the block, the shared bytes, the stream, and the arguments. */
  final Function launch =
      bind(
          "cuLaunchKernel",
          JAVA_LONG,
          JAVA_INT,
          JAVA_INT,
          JAVA_INT,
          JAVA_INT,
          JAVA_INT,
          JAVA_INT,
          JAVA_INT,
          JAVA_LONG,
          ADDRESS,
          ADDRESS);

  private Function bind(String name, MemoryLayout... parameters) {
    return library.function(name, this::explain, parameters);
  }

  private String explain(int status) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment text = arena.allocate(JAVA_LONG);
      return errorString.status(status, text) == 0
          ? NativeLibrary.text(text.get(JAVA_LONG, 0))
          : "status " + status;
    }
  }
}
