package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vicinal.core.device.DeviceException;
import io.vicinal.gpu.NativeLibrary.Function;
import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.util.function.IntFunction;

/**
 * Compiles CUDA C++ with NVRTC, which needs no GPU. Thread-safe.
 *
 * <p>It makes machine code for the card at hand. A driver refuses the portable form, PTX, if that
 * comes from a newer NVRTC than the driver knows.
 */
final class Nvrtc {
  private final NativeLibrary library =
      NativeLibrary.load("libnvrtc.so.13", "add CUDA 13's NVRTC to LD_LIBRARY_PATH");
  private final IntFunction<String> explain = library.statusTexts("nvrtcGetErrorString");
  private final Function create =
      bind("nvrtcCreateProgram", ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT, JAVA_LONG, JAVA_LONG);
  private final Function compile = bind("nvrtcCompileProgram", JAVA_LONG, JAVA_INT, ADDRESS);
  private final Function logSize = bind("nvrtcGetProgramLogSize", JAVA_LONG, ADDRESS);
  private final Function log = bind("nvrtcGetProgramLog", JAVA_LONG, ADDRESS);
  private final Function codeSize = bind("nvrtcGetCUBINSize", JAVA_LONG, ADDRESS);
  private final Function code = bind("nvrtcGetCUBIN", JAVA_LONG, ADDRESS);
  private final Function destroy = bind("nvrtcDestroyProgram", ADDRESS);

  private Function bind(String name, MemoryLayout... parameters) {
    return library.function(name, explain, parameters);
  }

  /**
   * Returns the machine code of a source.
   *
   * @param capability of the card, as in 90 for compute capability 9.0
   */
  byte[] compile(String source, int capability) {
    try (Arena arena = Arena.ofConfined()) {
      long program = create.result(arena.allocateFrom(source), 0L, 0, 0L, 0L);
      try {
        long architecture = arena.allocateFrom("--gpu-architecture=sm_" + capability).address();
        long standard = arena.allocateFrom("--std=c++20").address();
        if (compile.status(program, 2, arena.allocateFrom(JAVA_LONG, architecture, standard))
            != 0) {
          String reason = new String(read(program, logSize, log), StandardCharsets.UTF_8).trim();
          throw new DeviceException("NVRTC cannot compile for sm_" + capability + ": " + reason);
        }
        return read(program, codeSize, code);
      } finally {
        destroy.call(arena.allocateFrom(JAVA_LONG, program));
      }
    }
  }

  private static byte[] read(long program, Function size, Function content) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment count = arena.allocate(JAVA_LONG);
      size.call(program, count);
      MemorySegment bytes = arena.allocate(count.get(JAVA_LONG, 0));
      content.call(program, bytes);
      return bytes.toArray(JAVA_BYTE);
    }
  }
}
