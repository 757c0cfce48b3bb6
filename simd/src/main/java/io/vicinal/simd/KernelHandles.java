package io.vicinal.simd;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;

/**
 * Makes handles by which a kernel is called without being inlined: a handle in a field of an object
 * is no constant to the compiler. A call takes a few nanoseconds.
 *
 * <p>Every kernel that reinterprets a vector needs one, unless it is too large to be inlined. In a
 * caller at its limit of inlining, the compiler of Java 17 learns the vector's new class too late,
 * and calls the Vector API's implementation in Java.
 */
final class KernelHandles {
  private KernelHandles() {}

  /** The handle of the one method with a name, in the class that made a lookup. */
  static MethodHandle find(MethodHandles.Lookup owner, String name) {
    for (Method method : owner.lookupClass().getDeclaredMethods()) {
      if (method.getName().equals(name)) {
        try {
          return owner.unreflect(method);
        } catch (IllegalAccessException e) {
          throw new IllegalStateException("kernel '" + name + "' is out of reach", e);
        }
      }
    }
    throw new IllegalStateException("no kernel '" + name + "'");
  }

  /** What a kernel has thrown, to be thrown again. */
  static RuntimeException unchecked(Throwable thrown) {
    if (thrown instanceof Error error) {
      throw error;
    }
    return thrown instanceof RuntimeException same
        ? same
        : new IllegalStateException("kernels declare no exception", thrown);
  }
}
