package io.vicinal.protocol.collection;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Identifies a schema among those of all collections. Its text is {@code UUID:ID}.
 *
 * @param uuid of the collection
 * @param id see {@link VectorCollection#schemaId}
 */
public record SchemaKey(UUID uuid, int id) {
  private static final Pattern TEXT =
      Pattern.compile("(\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}):(\\d{1,9})");

  /**
   * The inverse of {@link #toString}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static SchemaKey parse(String text) {
    Matcher parts = TEXT.matcher(text);
    if (!parts.matches()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot use schema '%s'; give the uuid and the schemaId of a description, as UUID:ID"
              .formatted(text));
    }
    return new SchemaKey(UUID.fromString(parts.group(1)), Integer.parseInt(parts.group(2)));
  }

  @Override
  public String toString() {
    return uuid + ":" + id;
  }
}
