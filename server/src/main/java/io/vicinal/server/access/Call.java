package io.vicinal.server.access;

import io.vicinal.api.VectorCollection;
import io.vicinal.server.flight.collection.BatchCollection;
import io.vicinal.server.metrics.Meter;
import io.vicinal.server.rerank.RerankStage;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.UndeclaredThrowableException;
import java.util.List;

/** Holds one intercepted call of the interface {@code T}, until its guard lets it proceed. */
final class Call<T> implements Meter.Invocation {
  private final Interceptor interceptor;
  private final T proxy;
  private final T target;
  private final Method method;
  private final Object[] arguments;
  private final Meter meter;

  Call(Interceptor interceptor, T proxy, T target, Method method, Object[] arguments, Meter meter) {
    this.interceptor = interceptor;
    this.proxy = proxy;
    this.target = target;
    this.method = method;
    this.arguments = arguments;
    this.meter = meter;
  }

  Caller caller() {
    return interceptor.caller();
  }

  RerankStage rerankStage() {
    return interceptor.rerankStage();
  }

  /** Returns the object that the caller called. Further calls of it are intercepted too. */
  T proxy() {
    return proxy;
  }

  /** Returns the object behind the proxy. Its calls are neither checked nor measured. */
  T target() {
    return target;
  }

  @Override
  public VectorCollection collection() {
    return target instanceof BatchCollection batches
        ? batches.collection()
        : (VectorCollection) target;
  }

  @Override
  public <A> A argument(int index, Class<A> type) {
    return type.cast(arguments[index]);
  }

  @Override
  @SuppressWarnings("unchecked") // The method's signature declares the type of the elements.
  public <E> List<E> listArgument(int index, Class<E> elementType) {
    return (List<E>) arguments[index];
  }

  /** Returns an argument that names a collection or a snapshot. */
  String name(int index) {
    return argument(index, String.class);
  }

  /**
   * Replaces an alias in the first argument by its collection's name, and returns that name. The
   * call then reaches the collection that was checked, even if the alias moves meanwhile.
   */
  String resolveAlias() {
    arguments[0] = interceptor.resolveAlias(name(0));
    return name(0);
  }

  /** Proceeds with a call that opens the collection or the alias in its first argument. */
  Object open() {
    return interceptor.open(
        name(0),
        name -> {
          arguments[0] = name;
          return proceed();
        });
  }

  /** Runs and measures the call. */
  Object proceed() {
    return interceptor.interceptResult(method, meter.measure(interceptor.metrics(), this));
  }

  /** Proceeds with a call whose first argument names a collection that must exist. */
  Object proceedOnExisting() {
    return interceptor.find(name(0), this::proceed);
  }

  @Override
  public Object invoke() {
    try {
      Object result = method.invoke(target, arguments);
      // A proxy ignores the result of a void method, so a placeholder spares guards the null.
      return method.getReturnType() == void.class ? void.class : result;
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException failure
          ? failure
          : new UndeclaredThrowableException(e.getCause());
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("Cannot call " + method, e);
    }
  }
}
