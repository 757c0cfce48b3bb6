package io.vicinal.flink.batch;

import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.mapping.UnavailableValue;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * A converter's short way: from an element into a batch, without a {@link Mutation} between. It is
 * for the usual elements only; all others, and all errors, take the long way.
 *
 * @param <T> the elements of the stream
 */
public interface DirectConverter<T> {
  /** What {@link #measure} says of an element that takes the long way. */
  long NOT_DIRECT = -1;

  /**
   * The bytes of the element's change, if that is sure to fit the collection.
   *
   * @throws VicinalException if it has found what the long way would
   */
  long measure(T element);

  /** Whether the element that was just measured has Debezium's placeholder. */
  boolean holds(T element, UnavailableValue placeholder);

  /** Writes the element that was just measured to the next row of a batch of writes. */
  void write(T element, VectorSchemaRoot batch, int row);
}
