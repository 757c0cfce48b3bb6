package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;

/** Says what a response without vectors means, and what to do about it. */
final class Refusals {
  private static final int QUOTED_CHARACTERS = 300;

  private Refusals() {}

  /** OpenAI's client retries the same, except a refused key, which an operator can replace. */
  static ErrorCode code(int status) {
    return switch (status) {
      case 429 -> ErrorCode.OVERLOADED;
      case 401, 403, 408, 409 -> ErrorCode.UNAVAILABLE;
      default -> status >= 500 ? ErrorCode.UNAVAILABLE : ErrorCode.INVALID_CONFIGURATION;
    };
  }

  static String explain(int status, byte[] body, EndpointKey key) {
    // Not quoted: these bodies are where servers echo keys, in any disguise.
    if (status == 401 || status == 403) {
      return "the endpoint refuses the key (%d). Give a valid one by '%s' or '%s' in %s"
          .formatted(status, EndpointFile.KEY_FILE, EndpointFile.KEY_VARIABLE, EndpointFile.NAME);
    }
    if (status / 100 == 3) {
      return "the endpoint redirects (%d). Set '%s' in %s to the final address"
          .formatted(status, EndpointFile.URL, EndpointFile.NAME);
    }
    String said = key.hideIn(EmbeddingsJson.errorMessage(body)).strip();
    return "the endpoint responded with %d, \"%s\". %s"
        .formatted(
            status, said.substring(0, Math.min(said.length(), QUOTED_CHARACTERS)), remedy(status));
  }

  private static String remedy(int status) {
    if (code(status) != ErrorCode.INVALID_CONFIGURATION) {
      return "Try again later";
    }
    if (status == 400 || status == 413 || status == 422) {
      return "Check '%s' in %s, or lower '%s' or '%s'"
          .formatted(
              EndpointFile.MODEL,
              EndpointFile.NAME,
              EndpointFile.MAX_TEXT_BYTES,
              EndpointFile.MAX_TEXTS);
    }
    return "Check '%s' and '%s' in %s"
        .formatted(EndpointFile.URL, EndpointFile.MODEL, EndpointFile.NAME);
  }
}
