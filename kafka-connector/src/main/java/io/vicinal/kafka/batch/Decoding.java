package io.vicinal.kafka.batch;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCategory;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.client.MutationSize;
import io.vicinal.kafka.consumer.Arrival;
import io.vicinal.kafka.embed.TextFields;
import io.vicinal.kafka.embed.Unembedded;
import java.util.Optional;
import java.util.function.Function;

/** Decodes messages into changes for one schema of a collection, and estimates their sizes. */
public final class Decoding<M> {
  /** A change, and the bytes that it takes in a batch. */
  public record Decoded(Unembedded change, long bytes) {
    Decoded grownBy(long added) {
      return added == 0 ? this : new Decoded(change, bytes + added);
    }
  }

  private final CollectionSchema schema;
  private final Function<Arrival<M>, Optional<Mutation>> decoder;
  private final TextFields texts;
  private final int maxBytes;

  /** Columns of dense vectors have their full width also in the row of a delete. */
  private final long leastBytes;

  /** With a decoder for the {@link TextFields#messageSchema}. */
  public Decoding(
      CollectionSchema schema,
      TextFields texts,
      Function<Arrival<M>, Optional<Mutation>> decoder,
      int maxBytes) {
    this.schema = schema;
    this.decoder = decoder;
    this.texts = texts;
    this.maxBytes = maxBytes;
    this.leastBytes =
        Float.BYTES * schema.vectorFields().stream().mapToLong(VectorField::dimension).sum();
  }

  /**
   * The change of a message, if it stands for one.
   *
   * @throws VicinalException that names the message's place
   */
  public Optional<Decoded> decode(Arrival<M> arrival) {
    return decoder.apply(arrival).map(change -> weigh(arrival, texts.split(arrival, change)));
  }

  private Decoded weigh(Arrival<M> arrival, Unembedded change) {
    long bytes = MutationSize.of(change.change());
    for (String field : change.texts().keySet()) {
      bytes += (long) Float.BYTES * schema.vectorField(field).dimension();
    }
    if (bytes > maxBytes) {
      throw new VicinalException(
          ErrorCode.TOO_LARGE,
          "%s: a record of %d bytes; expected at most the %d of a batch"
              .formatted(arrival.place(), bytes, maxBytes));
    }
    return new Decoded(change, Math.max(bytes, leastBytes));
  }

  /** Whether an error of {@link #decode} is the fault of its message. */
  public static boolean blamesMessage(VicinalException error) {
    return error.category() == ErrorCategory.USER
        && error.code() != ErrorCode.INVALID_CONFIGURATION;
  }
}
