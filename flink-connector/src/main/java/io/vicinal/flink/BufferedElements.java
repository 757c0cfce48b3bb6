package io.vicinal.flink;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the elements whose texts wait for an endpoint, since a refused text makes its element an
 * invalid record. For the task's thread.
 */
final class BufferedElements<IN> {
  private static final Logger LOG = LoggerFactory.getLogger(BufferedElements.class);

  private final Map<Integer, IN> byNumber = new HashMap<>();
  private UnaryOperator<Object> copier;

  /** With the {@link TaskServices#copier} of the task. */
  BufferedElements(UnaryOperator<Object> copier) {
    this.copier = copier;
  }

  /** Keeps an element under the number of its change. */
  @SuppressWarnings("unchecked") // A copy has the type of its element.
  void put(int number, IN element) {
    byNumber.put(number, (IN) copy(element));
  }

  /** A job may reuse objects just because Kryo cannot copy them, and must not fail for that. */
  private Object copy(IN element) {
    try {
      return copier.apply(element);
    } catch (RuntimeException e) {
      LOG.warn(
          "Cannot copy the sink's elements, and the job reuses objects. If it changes an element"
              + " after emitting it, the dead letter of a refused text shows the changed element",
          e);
      copier = UnaryOperator.identity();
      return element;
    }
  }

  IN get(int number) {
    return Objects.requireNonNull(byNumber.get(number));
  }

  void clear() {
    byNumber.clear();
  }
}
