package io.vicinal.server.access;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.server.metrics.Meter;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Maps each method of the interface {@code T} to its access check and its metric.
 *
 * <p>An entry names exactly one method. An overloaded method is named with its parameter types, as
 * in {@code updateSchema(String, List)}, so a new overload never inherits another method's role. A
 * table is filled in a static initializer, and any thread may read it afterwards.
 */
final class OperationTable<T> {
  private final Class<T> type;
  private final List<Method> methods;
  private final Map<Method, Entry<T>> entries = new HashMap<>();
  private final Set<Method> derived = new HashSet<>();

  /** Checks the caller's role, lets the call proceed, and returns what the caller may see. */
  @FunctionalInterface
  interface Guard<T> {
    Object run(Call<T> call);
  }

  record Entry<T>(Guard<T> guard, Meter meter) {}

  OperationTable(Class<T> type) {
    this.type = type;
    this.methods =
        Arrays.stream(type.getMethods())
            .filter(method -> !Modifier.isStatic(method.getModifiers()))
            .toList();
  }

  /** Adds a method that reaches the target once its guard lets it proceed. */
  OperationTable<T> add(String method, Guard<T> guard, Meter meter) {
    entries.put(find(method), new Entry<>(guard, meter));
    return this;
  }

  /** Adds a default method. Its body runs on the proxy, which intercepts the calls in the body. */
  OperationTable<T> derive(String method) {
    derived.add(find(method));
    return this;
  }

  /** Adds a method whose given body calls other methods of {@link Call#proxy}. */
  OperationTable<T> derive(String method, Guard<T> body) {
    return add(method, body, Meter.UNMEASURED);
  }

  Class<T> type() {
    return type;
  }

  boolean isDerived(Method method) {
    return derived.contains(method);
  }

  Entry<T> entry(Method method) {
    Entry<T> entry = entries.get(method);
    if (entry == null) {
      throw new VicinalException(
          ErrorCode.INTERNAL,
          "Cannot run %s.%s: no role is declared for this operation"
              .formatted(type.getSimpleName(), signature(method)));
    }
    return entry;
  }

  /** Returns the methods that have no entry, which nobody can call. */
  List<Method> missing() {
    return methods.stream().filter(each -> !entries.containsKey(each) && !isDerived(each)).toList();
  }

  private Method find(String name) {
    List<Method> found =
        missing().stream()
            .filter(each -> name.equals(name.endsWith(")") ? signature(each) : each.getName()))
            .toList();
    if (found.size() != 1) {
      throw new IllegalArgumentException(
          "Cannot add '%s': expected one such method of %s without an entry, found %s"
              .formatted(name, type.getSimpleName(), found));
    }
    return found.get(0);
  }

  private static String signature(Method method) {
    return Arrays.stream(method.getParameterTypes())
        .map(Class::getSimpleName)
        .collect(Collectors.joining(", ", method.getName() + "(", ")"));
  }
}
