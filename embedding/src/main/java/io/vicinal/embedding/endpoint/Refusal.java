package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/**
 * Says what a response with another status than 200 means, and what to do about it.
 *
 * @param said the start of the endpoint's message, without the key
 */
record Refusal(int status, String said) implements Reply {
  private static final int QUOTED_CHARACTERS = 300;
  private static final int QUOTED_OF_TEXT = 40;

  /** The words with which llama.cpp's server, under the status 500, refuses a long text. */
  private static final Pattern TOO_LONG =
      Pattern.compile("(?i)too (large|long|big)|(exceeds|larger than).* context (size|length)");

  static Refusal of(int status, byte[] body, EndpointKey key) {
    String said = key.hideIn(EmbeddingsJson.errorMessage(body)).strip();
    return new Refusal(status, start(said, QUOTED_CHARACTERS));
  }

  /** Whether the texts of the request may be the reason, so that other texts might be taken. */
  boolean mayConcernTexts() {
    return status == 400
        || status == 413
        || status == 422
        || (status == 500 && TOO_LONG.matcher(said).find());
  }

  /** Whether the endpoint denies access, which no pause mends. */
  boolean isDenial() {
    return status == 401 || status == 403;
  }

  /** OpenAI's client retries the same, except a denial, which an operator can mend. */
  ErrorCode code() {
    if (status == 429) {
      return ErrorCode.OVERLOADED;
    }
    boolean mayPass = isDenial() || status == 408 || status == 409 || status >= 500;
    return mayPass && !mayConcernTexts() ? ErrorCode.UNAVAILABLE : ErrorCode.INVALID_CONFIGURATION;
  }

  /** The problem and its remedy, if no single text is at fault. */
  String explain() {
    // The body of a denial is not quoted: that is where servers echo keys, in any disguise.
    if (status == 401) {
      return "the endpoint refuses the key (401). Give a valid one by '%s' or '%s' in %s"
          .formatted(EndpointFile.KEY_FILE, EndpointFile.KEY_VARIABLE, EndpointFile.NAME);
    }
    if (status == 403) {
      return ("the endpoint denies access (403). Check that the key's project may use this model,"
              + " that no firewall or network rule keeps this machine out, and that '%s' or '%s'"
              + " in %s gives a valid key")
          .formatted(EndpointFile.KEY_FILE, EndpointFile.KEY_VARIABLE, EndpointFile.NAME);
    }
    if (status / 100 == 3) {
      return "the endpoint redirects (%d). Set '%s' in %s to the final address"
          .formatted(status, EndpointFile.URL, EndpointFile.NAME);
    }
    return "the endpoint responded with %d, \"%s\". %s".formatted(status, said, remedy());
  }

  /** The problem and its remedy, if the endpoint refuses this input and takes another. */
  String explainFor(String input) {
    return ("the endpoint takes other texts, but refuses the one of %d bytes that begins \"%s\""
            + " with %d, \"%s\". Change the text; if it is too long, lower '%s' in %s and restart"
            + " the process that embeds. Documents then get smaller chunks, and any other text is"
            + " cut at that size before it is embedded")
        .formatted(
            input.getBytes(StandardCharsets.UTF_8).length,
            start(input, QUOTED_OF_TEXT),
            status,
            said,
            EndpointFile.MAX_TEXT_BYTES,
            EndpointFile.NAME);
  }

  private String remedy() {
    if (status == 429) {
      return ("Try again later; if one request exceeds the quota of a minute, lower '%s' in %s"
              + " and restart the process that embeds")
          .formatted(EndpointFile.MAX_TEXTS, EndpointFile.NAME);
    }
    if (mayConcernTexts()) {
      return "It refuses a single short text too, so check '%s' and '%s' in %s"
          .formatted(EndpointFile.MODEL, EndpointFile.SEND_DIMENSIONS, EndpointFile.NAME);
    }
    if (status == 500) {
      return "Try again later; if the same texts always fail, lower '%s' in %s"
          .formatted(EndpointFile.MAX_TEXT_BYTES, EndpointFile.NAME);
    }
    return code() == ErrorCode.UNAVAILABLE
        ? "Try again later"
        : "Check '%s' and '%s' in %s"
            .formatted(EndpointFile.URL, EndpointFile.MODEL, EndpointFile.NAME);
  }

  private static String start(String text, int characters) {
    int count = Math.min(characters, text.codePointCount(0, text.length()));
    return text.substring(0, text.offsetByCodePoints(0, count));
  }
}
