package io.vicinal.embedding.endpoint;

import java.io.IOException;
import java.net.http.HttpRequest;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Holds a key, and gives it to nothing but a request's header. */
final class EndpointKey {
  static final EndpointKey NONE = new EndpointKey("");

  /** An echo may be shortened or escaped, so this many characters of the key count as one. */
  private static final int FRAGMENT = 6;

  private static final Pattern WORD = Pattern.compile("\\S+");

  private final String value;

  private EndpointKey(String value) {
    this.value = value;
  }

  /** Refuses what a header cannot hold, since the HTTP client's own error would quote it. */
  static EndpointKey parse(String setting, String text) throws IOException {
    String value = text.strip();
    if (!value.matches("\\p{Graph}+")) {
      throw new IOException(
          "'%s' leads to %s; expected one key of printable ASCII"
              .formatted(
                  setting, value.isEmpty() ? "an empty key" : "several words or other text"));
    }
    return new EndpointKey(value);
  }

  void authorize(HttpRequest.Builder request) {
    if (!value.isEmpty()) {
      request.header("Authorization", "Bearer " + value);
    }
  }

  /** The text without the words that have a fragment of the key. */
  String hideIn(String text) {
    return WORD.matcher(text).replaceAll(word -> isEchoedBy(word.group()) ? "[key]" : "$0");
  }

  private boolean isEchoedBy(String word) {
    int length = Math.min(FRAGMENT, value.length());
    return length > 0
        && IntStream.rangeClosed(0, value.length() - length)
            .anyMatch(from -> word.contains(value.substring(from, from + length)));
  }
}
