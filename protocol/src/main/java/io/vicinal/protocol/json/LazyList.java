package io.vicinal.protocol.json;

import io.vicinal.api.internal.request.RequestMeter;
import java.util.Iterator;
import java.util.function.Function;

/**
 * Creates each element of a response only when it is written. A request is charged for one at a
 * time, and stops between two if nobody waits for it. For one thread.
 */
public final class LazyList<S, T> implements Iterator<T> {
  private final Iterator<? extends S> source;
  private final Function<S, T> make;
  private final RequestMeter element = RequestMeter.current().part();

  /** What a function makes of each element of a source. */
  public LazyList(Iterator<? extends S> source, Function<S, T> make) {
    this.source = source;
    this.make = make;
  }

  @Override
  public boolean hasNext() {
    element.clear();
    return source.hasNext();
  }

  @Override
  public T next() {
    element.requireWanted();
    return element.call(() -> make.apply(source.next()));
  }
}
