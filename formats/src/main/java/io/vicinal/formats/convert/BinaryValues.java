package io.vicinal.formats.convert;

import io.vicinal.api.VicinalException;
import io.vicinal.formats.options.Ambiguities;
import io.vicinal.formats.options.FormatOptions;
import io.vicinal.formats.options.FormatOptions.BinaryEncoding;
import io.vicinal.formats.value.OptionValues;
import io.vicinal.formats.value.PlainValues;
import io.vicinal.formats.value.Refusal;
import io.vicinal.formats.value.Remedy;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Converts plain values to bytes. Hexadecimal text is also valid base64, of other bytes. If no
 * option names the encoding, a text that is very unlikely to be base64 is read as hexadecimal, and
 * a text that could be either is refused.
 */
final class BinaryValues {
  /** PostgreSQL's form, or so many digits that base64 makes them once in 2^64. */
  private static final Pattern SURELY_HEX =
      Pattern.compile("\\\\x(?:\\p{XDigit}{2})*+|(?:0x)?(?:[0-9a-f]{2}){16,}+");

  /** In upper case, without the runs of A that zeros make in base64. */
  private static final Pattern MAYBE_HEX =
      Pattern.compile(
          "0x(?:\\p{XDigit}{2})++|(?:[0-9a-f]{2})++|(?!AA..$|[0-9A-F]*AAA)(?:[0-9A-F]{2})++");

  private final Optional<BinaryEncoding> encoding;
  private final Ambiguities ambiguities;

  BinaryValues(Optional<BinaryEncoding> encoding, Ambiguities ambiguities) {
    this.ambiguities = ambiguities;
    this.encoding = encoding;
  }

  /** Null for a value that is neither bytes nor a text of them. */
  @Nullable ByteBuffer of(Object value) {
    if (!(value instanceof CharSequence text) || text.isEmpty()) {
      return PlainValues.bytesOrBase64(value);
    }
    if (encoding.equals(Optional.of(BinaryEncoding.HEX))) {
      ByteBuffer bytes = hex(text.toString());
      if (bytes == null && base64(text) != null) {
        throw encodedAs(BinaryEncoding.BASE64, text);
      }
      return bytes;
    }
    if (SURELY_HEX.matcher(text).matches()) {
      if (encoding.isPresent()) {
        throw encodedAs(BinaryEncoding.HEX, text);
      }
      return hex(text.toString());
    }
    if (encoding.isEmpty() && MAYBE_HEX.matcher(text).matches()) {
      ambiguities.refuseOrWarn(
          FormatOptions.BINARY_ENCODING,
          Refusal.advising(
              "%s may be hexadecimal; expected %s, or %s if it is not",
              Refusal.show(text), advise(BinaryEncoding.HEX), advise(BinaryEncoding.BASE64)));
    }
    return base64(text);
  }

  private static VicinalException encodedAs(BinaryEncoding found, CharSequence text) {
    return Refusal.advising(
        "%s is %s; expected %s", Refusal.show(text), OptionValues.nameOf(found), advise(found));
  }

  private static Remedy advise(BinaryEncoding encoding) {
    return Remedy.set(FormatOptions.BINARY_ENCODING, encoding);
  }

  /** In the usual alphabet or in that for URLs. */
  private static @Nullable ByteBuffer base64(CharSequence text) {
    return PlainValues.bytesOrBase64(text.toString().replace('-', '+').replace('_', '/'));
  }

  /** With or without the prefix of PostgreSQL or of C. */
  private static @Nullable ByteBuffer hex(String text) {
    int start = text.startsWith("\\x") || text.startsWith("0x") ? 2 : 0;
    try {
      return ByteBuffer.wrap(HexFormat.of().parseHex(text, start, text.length()));
    } catch (IllegalArgumentException notHex) {
      return null;
    }
  }
}
