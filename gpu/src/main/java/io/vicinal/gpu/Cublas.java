package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_FLOAT;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vicinal.gpu.NativeLibrary.Function;
import java.lang.foreign.Arena;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.util.function.IntFunction;

/** Multiplies float16 matrices with cuBLAS. Thread-safe, but a handle is for one thread. */
final class Cublas {
  /** About what cuBLAS allocates on the device for a handle. */
  static final long HANDLE_BYTES = 36 << 20;

  private static final int AS_IT_IS = 0;
  private static final int TRANSPOSED = 1;
  private static final int FLOAT16 = 2;
  private static final int SUMS_IN_FLOAT32 = 68;
  private static final int ANY_ALGORITHM = -1;

  /** Without this, cuBLAS may add partial sums in float16, which the bounds do not allow for. */
  private static final int NO_REDUCED_PRECISION = 16;

  private static final MemorySegment ONE = Arena.global().allocateFrom(JAVA_FLOAT, 1);
  private static final MemorySegment ZERO = Arena.global().allocateFrom(JAVA_FLOAT, 0);

  private final NativeLibrary library =
      NativeLibrary.load("libcublas.so.13", "add CUDA 13's cuBLAS to LD_LIBRARY_PATH");
  private final IntFunction<String> explain = library.statusTexts("cublasGetStatusString");
  private final Function setStream = bind("cublasSetStream_v2", JAVA_LONG, JAVA_LONG);
  private final Function setMathMode = bind("cublasSetMathMode", JAVA_LONG, JAVA_INT);
  private final Function gemm =
      bind(
          "cublasGemmEx",
          /* handle */ JAVA_LONG,
          /* transa */ JAVA_INT,
          /* transb */ JAVA_INT,
          /* m */ JAVA_INT,
          /* n */ JAVA_INT,
          /* k */ JAVA_INT,
          /* alpha */ ADDRESS,
          /* A */ JAVA_LONG,
          /* Atype */ JAVA_INT,
          /* lda */ JAVA_INT,
          /* B */ JAVA_LONG,
          /* Btype */ JAVA_INT,
          /* ldb */ JAVA_INT,
          /* beta */ ADDRESS,
          /* C */ JAVA_LONG,
          /* Ctype */ JAVA_INT,
          /* ldc */ JAVA_INT,
          /* computeType */ JAVA_INT,
          /* algo */ JAVA_INT);

  final Function create = bind("cublasCreate_v2", ADDRESS);
  final Function destroy = bind("cublasDestroy_v2", JAVA_LONG);

  /** So many float16 vectors, one after the other, at an address of the device. */
  record Vectors(long address, int count) {}

  private Function bind(String name, MemoryLayout... parameters) {
    return library.function(name, explain, parameters);
  }

  /** Has a new handle work on a stream. */
  void configure(long handle, long stream) {
    setStream.call(handle, stream);
    setMathMode.call(handle, NO_REDUCED_PRECISION);
  }

  /** Starts to write, for one query after the other, its float16 products with all rows. */
  void multiply(long handle, Vectors rows, Vectors queries, int width, long products) {
    gemm.call(
        handle,
        TRANSPOSED,
        AS_IT_IS,
        rows.count(),
        queries.count(),
        width,
        ONE,
        rows.address(),
        FLOAT16,
        width,
        queries.address(),
        FLOAT16,
        width,
        ZERO,
        products,
        FLOAT16,
        rows.count(),
        SUMS_IN_FLOAT32,
        ANY_ALGORITHM);
  }
}
