package io.vicinal.gpu;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vicinal.core.device.DeviceException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemoryLayout;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.Stream;

/**
 * Calls the functions of one of NVIDIA's libraries, which all return a status that is 0 for
 * success. Handles and device addresses are longs. Thread-safe.
 */
@SuppressWarnings("restricted") // Calling native code is this class's job.
final class NativeLibrary {
  private final String file;
  private final SymbolLookup symbols;

  private NativeLibrary(String file, SymbolLookup symbols) {
    this.file = file;
    this.symbols = symbols;
  }

  /** Loads a library from the system's search path, or fails with a remedy. */
  static NativeLibrary load(String file, String remedy) {
    try {
      return new NativeLibrary(file, SymbolLookup.libraryLookup(file, Arena.global()));
    } catch (IllegalArgumentException | IllegalCallerException e) {
      throw new DeviceException("cannot load " + file + "; " + remedy, e);
    }
  }

  /** Binds a function, and has a failure of it explain its status. */
  Function function(String name, IntFunction<String> explain, MemoryLayout... parameters) {
    return new Function(name, handle(name, FunctionDescriptor.of(JAVA_INT, parameters)), explain);
  }

  /** Binds a function that returns the text of a status. */
  IntFunction<String> statusTexts(String name) {
    MethodHandle handle = handle(name, FunctionDescriptor.of(ADDRESS, JAVA_INT));
    return status -> text(((MemorySegment) invoke(handle, status)).address());
  }

  /** The C string at an address. */
  static String text(long address) {
    return segment(address, Long.MAX_VALUE).getString(0);
  }

  /** Memory that a library has allocated on the host. */
  static MemorySegment segment(long address, long bytes) {
    return MemorySegment.ofAddress(address).reinterpret(bytes);
  }

  private MethodHandle handle(String name, FunctionDescriptor descriptor) {
    MemorySegment symbol =
        symbols
            .find(name)
            .orElseThrow(() -> new DeviceException(file + " lacks " + name + "; upgrade it"));
    return Linker.nativeLinker().downcallHandle(symbol, descriptor);
  }

  private static Object invoke(MethodHandle handle, Object... arguments) {
    try {
      return handle.invokeWithArguments(arguments);
    } catch (RuntimeException | Error e) {
      throw e;
    } catch (Throwable e) {
      throw new IllegalStateException("native code throws no checked exception", e);
    }
  }

  /** A bound function. */
  record Function(String name, MethodHandle handle, IntFunction<String> explain) {
    /** Calls the function, and returns its status. */
    int status(Object... arguments) {
      return (int) invoke(handle, arguments);
    }

    /** Calls the function, and throws {@link DeviceException} if it fails. */
    void call(Object... arguments) {
      int status = status(arguments);
      if (status != 0) {
        throw new DeviceException(name + " failed: " + explain.apply(status));
      }
    }

    /** Calls a function whose first parameter receives a number, and returns that. */
    long result(Object... arguments) {
      try (Arena arena = Arena.ofConfined()) {
        // The memory starts as zeros, so an int that is not negative is read as the same long.
        MemorySegment result = arena.allocate(JAVA_LONG);
        call(Stream.concat(Stream.of(result), List.of(arguments).stream()).toArray());
        return result.get(JAVA_LONG, 0);
      }
    }
  }
}
