package io.vicinal.formats.value;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Reports an invalid message, with the options that may make it readable. The text stays short
 * whatever the message holds, because it goes into logs and headers. A decoder rethrows the error
 * as a plain {@link VicinalException}.
 */
public final class Refusal extends VicinalException {
  private static final long serialVersionUID = 1L;
  private static final int SHOWN_CHARACTERS = 80;

  private final transient List<Remedy.Setting> settings;

  private Refusal(ErrorCode code, Remedy words, @Nullable Throwable cause) {
    super(code, words.text(), cause);
    this.settings = words.settings();
  }

  /** Returns an error for an invalid record. */
  public static VicinalException of(String problem) {
    return new VicinalException(ErrorCode.INVALID_RECORD, problem);
  }

  /** Returns an error that shows the value and says what was expected. */
  public static VicinalException of(@Nullable Object found, String expected) {
    return of(show(found) + "; expected " + expected);
  }

  /** Returns an error that shows the value and advises options. */
  public static VicinalException of(@Nullable Object found, Remedy expected) {
    return advising("%s; expected %s", show(found), expected);
  }

  /** With the words and settings of {@link Remedy#of}. */
  public static VicinalException advising(String template, Object... parts) {
    return withCode(ErrorCode.INVALID_RECORD, Remedy.of(template, parts));
  }

  /** Returns an error with the given code and advice. */
  public static VicinalException withCode(ErrorCode code, Remedy words) {
    return new Refusal(code, words, null);
  }

  /** The same error, with a further remedy behind it. */
  public static VicinalException or(VicinalException error, Remedy remedy) {
    return new Refusal(error.code(), words(error).or(remedy), error.getCause());
  }

  /** The same error, with where it happened in front. */
  public static VicinalException at(String place, VicinalException error) {
    return new Refusal(error.code(), Remedy.of("%s: %s", place, words(error)), error.getCause());
  }

  /** The message and the settings of any error. */
  public static Remedy words(VicinalException error) {
    return new Remedy(
        String.valueOf(error.getMessage()),
        error instanceof Refusal refusal ? refusal.settings : List.of());
  }

  /** Describes a value briefly, for an error message. */
  public static String show(@Nullable Object value) {
    ByteBuffer bytes = PlainValues.bytes(value);
    if (bytes != null) {
      return bytes.remaining() + " bytes";
    }
    if (value instanceof Map<?, ?> fields) {
      return "an object of " + fields.size() + " fields";
    }
    if (value instanceof List || value instanceof float[] || value instanceof double[]) {
      return "an array";
    }
    String text = String.valueOf(value);
    String start =
        text.length() > SHOWN_CHARACTERS ? text.substring(0, SHOWN_CHARACTERS) + "..." : text;
    return value instanceof CharSequence ? "'" + start + "'" : start;
  }
}
