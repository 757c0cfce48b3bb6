package io.vicinal.flink;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.formats.ColumnAliases;
import io.vicinal.formats.KeyEvidence;
import java.io.Serializable;
import java.util.Objects;
import java.util.Optional;

/**
 * Turns an element of a stream into a change of the collection. Called by one thread at a time, and
 * serialized with the job.
 *
 * @param <T> the elements of the stream
 */
@FunctionalInterface
public interface MutationConverter<T> extends Serializable {
  /**
   * Whether the changes are those of whole documents, which the sink chunks and embeds; by default,
   * if the collection has a {@link Chunking}. The converter is then opened with the schema {@link
   * Chunking#documents}. Either way, a {@link Mutation.Replace} is in the collection's own schema.
   */
  default boolean writesDocuments(CollectionSchema collection) {
    return collection.layout().properties().containsKey(ChunkingProperties.TEXT);
  }

  /**
   * Prepares for a collection; called in each subtask before the first element.
   *
   * @throws VicinalException if elements do not fit the collection at all, which fails the job
   */
  default void open(CollectionSchema schema) {}

  /**
   * What the sink calls: {@link #open(CollectionSchema)}, unless a converter overrides this to
   * decode Kafka's messages, or to hand them to a converter that does.
   */
  default void open(CollectionSchema schema, KeyEvidence keys) {
    open(schema);
  }

  /**
   * Offers the other names of the columns, before {@code open}. A converter that decodes messages
   * takes them, and one that hands messages on passes the offer on.
   *
   * @return whether it uses them
   */
  default boolean useAliases(ColumnAliases aliases) {
    return false;
  }

  /**
   * The change that an element stands for. It is written before the next call, so that the element
   * may be reused afterwards. But changes whose chunks the sink embeds are kept for longer, so the
   * lists, maps and buffers in them must not change.
   *
   * <p>An exception marks the element as one that cannot be written, and goes to the sink's {@link
   * InvalidRecordHandler}; but after a {@link VicinalException} of category {@code UNAVAILABLE} the
   * element is tried again, for the sink's retry timeout.
   */
  Mutation convert(T element);

  /**
   * What the sink calls: {@link #convert}, unless a converter overrides this to pass over elements
   * that stand for no change.
   */
  default Optional<Mutation> changeOf(T element) {
    return Optional.of(Objects.requireNonNull(convert(element), "no change"));
  }

  /**
   * Where an element came from, as in {@code topic docs, partition 2, offset 17}. The sink's own
   * errors about the element begin with it.
   */
  default Optional<String> origin(T element) {
    return Optional.empty();
  }
}
