package io.vicinal.embedding.endpoint;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * Fits texts to the limits of the API. Those are in tokens, and the tokenizer is the endpoint's. A
 * token covers at least one byte of UTF-8, so bytes are counted in their place.
 */
final class Inputs {
  /** In one request to OpenAI. */
  static final int MOST_TEXTS = 2048;

  /** Of all texts of one request to OpenAI. */
  static final int MOST_TOKENS = 300_000;

  private Inputs() {}

  /** The inputs of each request, in the order of the texts. */
  static List<List<String>> ofRequests(
      List<String> texts, String prompt, Endpoint.Limits limits, IntConsumer truncated) {
    List<List<String>> requests = new ArrayList<>();
    List<String> request = new ArrayList<>();
    int bytes = 0;
    for (int i = 0; i < texts.size(); i++) {
      byte[] input = input(texts, i, prompt).getBytes(StandardCharsets.UTF_8);
      int length = lengthWithin(input, limits.textBytes());
      if (length < input.length) {
        truncated.accept(i);
      }
      if (request.size() == limits.texts() || bytes + length > MOST_TOKENS) {
        requests.add(request);
        request = new ArrayList<>();
        bytes = 0;
      }
      request.add(new String(input, 0, length, StandardCharsets.UTF_8));
      bytes += length;
    }
    if (!request.isEmpty()) {
      requests.add(request);
    }
    return requests;
  }

  /** The API refuses the empty string, to which a local model gives a vector. */
  private static String input(List<String> texts, int index, String prompt) {
    String text = texts.get(index);
    if (text == null) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "text %d of %d to embed: expected a string, found null".formatted(index, texts.size()));
    }
    return prompt.isEmpty() && text.isEmpty() ? " " : prompt + text;
  }

  /** The beginning of a text that has at most so many bytes. */
  static String beginning(String text, int mostBytes) {
    byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
    return new String(utf8, 0, lengthWithin(utf8, mostBytes), StandardCharsets.UTF_8);
  }

  /** Ends before a character, not within one. */
  private static int lengthWithin(byte[] utf8, int most) {
    int length = Math.min(utf8.length, most);
    while (length < utf8.length && (utf8[length] & 0xc0) == 0x80) {
      length--;
    }
    return length;
  }
}
