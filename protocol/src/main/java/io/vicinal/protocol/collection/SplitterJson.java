package io.vicinal.protocol.collection;

import io.vicinal.api.Chunking;
import io.vicinal.api.EmbeddingSource;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/**
 * Says how the source of a vector field is split into chunks: {@code {"tokens": 256}}. A collection
 * keeps and describes it as the properties of a {@link Chunking}.
 *
 * @param tokens the most tokens of a chunk; the default of {@link Chunking} if absent
 * @param overlap the most tokens that a chunk repeats; the default if absent
 * @param start the column for the offset of a chunk; none if absent
 * @param end the column for the offset after a chunk; none if absent
 */
public record SplitterJson(
    @Nullable Integer tokens,
    @Nullable Integer overlap,
    @Nullable String start,
    @Nullable String end) {
  Chunking toChunking(EmbeddingSource source) {
    return new Chunking(
        source.column(),
        source.field(),
        Optional.ofNullable(start),
        Optional.ofNullable(end),
        Objects.requireNonNullElse(tokens, Chunking.DEFAULT_TOKENS),
        overlap == null ? OptionalInt.empty() : OptionalInt.of(overlap));
  }
}
