package io.vicinal.kafka.documents;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The field in which each message lists the chunks of its document.
 *
 * @param field its name after the format's renames
 */
public record ChunkList(String field, Element element) {
  /** What a list holds for each chunk. */
  public enum Element {
    /** Its text, for the column {@code chunking.text}. */
    TEXT,
    /** An object with its columns. */
    OBJECT
  }

  /**
   * Reads the two options that name such a field, each of which may be null.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION} if both are given
   */
  public static Optional<ChunkList> parse(@Nullable String texts, @Nullable String objects) {
    if (texts != null && objects != null) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "chunks are listed as texts in '%s' and as objects in '%s'; expected one of the options"
              .formatted(texts, objects));
    }
    return Optional.ofNullable(texts)
        .map(field -> new ChunkList(field, Element.TEXT))
        .or(() -> Optional.ofNullable(objects).map(field -> new ChunkList(field, Element.OBJECT)));
  }
}
