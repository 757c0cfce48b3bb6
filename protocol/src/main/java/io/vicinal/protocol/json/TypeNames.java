package io.vicinal.protocol.json;

import io.vicinal.api.AttributeType;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TypeText;
import io.vicinal.api.VicinalException;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;

/**
 * Parses and formats the names of types in documents, as in {@code int64}, {@code cosine} or {@code
 * list<string>}.
 */
public final class TypeNames {
  private TypeNames() {}

  /** The name of an attribute's type. */
  public static String of(AttributeType type) {
    return TypeText.format(type);
  }

  /** The name of an enum's constant. */
  public static String ofConstant(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT);
  }

  /**
   * The attribute type of that name.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, listing the names
   */
  public static AttributeType attributeType(String name) {
    return TypeText.parse(name);
  }

  /**
   * The constant of that name.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, listing the names
   */
  public static <E extends Enum<E>> E parse(Class<E> type, String name) {
    E[] constants = type.getEnumConstants();
    return Arrays.stream(constants)
        .filter(constant -> ofConstant(constant).equals(name))
        .findFirst()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                "'"
                    + name
                    + "'; expected one of '"
                    + Arrays.stream(constants)
                        .map(TypeNames::ofConstant)
                        .collect(Collectors.joining("', '"))
                    + "'"));
  }
}
