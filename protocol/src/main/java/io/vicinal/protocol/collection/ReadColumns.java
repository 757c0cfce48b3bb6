package io.vicinal.protocol.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.math.BigInteger;
import java.util.Collection;
import java.util.List;

/**
 * Names the columns that a read returns, as its caller knows them. Its text is {@code
 * UUID:ID:MASK}.
 *
 * @param mask has a bit for each of them, by its position in that schema's table; in hexadecimal
 */
public record ReadColumns(SchemaKey key, BigInteger mask) {
  /** Some columns of the schema that a key identifies. */
  public static ReadColumns of(SchemaKey key, CollectionSchema schema, Collection<String> columns) {
    BigInteger mask = BigInteger.ZERO;
    List<String> order = schema.layout().order();
    for (int position = 0; position < order.size(); position++) {
      mask = columns.contains(order.get(position)) ? mask.setBit(position) : mask;
    }
    return new ReadColumns(key, mask);
  }

  /**
   * The inverse of {@link #toString}.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  public static ReadColumns parse(String text) {
    int colon = text.lastIndexOf(':');
    String mask = text.substring(colon + 1);
    if (colon < 0 || !mask.matches("\\p{XDigit}+")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "Cannot use the columns '%s'; expected UUID:ID:MASK, with a hexadecimal mask"
              .formatted(text));
    }
    return new ReadColumns(SchemaKey.parse(text.substring(0, colon)), new BigInteger(mask, 16));
  }

  @Override
  public String toString() {
    return key + ":" + mask.toString(16);
  }
}
