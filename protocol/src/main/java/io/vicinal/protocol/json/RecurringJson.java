package io.vicinal.protocol.json;

import java.util.Arrays;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;

/**
 * Parses a short document once while it recurs. Those of successive searches are often the same,
 * since vectors and hits travel beside them. Callers share a document, and so must not change it or
 * its bytes. Thread safe.
 */
public final class RecurringJson<T> {
  private static final int SLOTS = 256;
  private static final int MOST_BYTES = 1024;

  private final Function<byte[], T> parser;
  private final AtomicReferenceArray<Parsed<T>> slots = new AtomicReferenceArray<>(SLOTS);

  @SuppressWarnings("ArrayRecordComponent") // It is never compared.
  private record Parsed<T>(byte[] json, T document) {}

  /** For the documents of a parser. */
  public RecurringJson(Function<byte[], T> parser) {
    this.parser = parser;
  }

  /** What the parser returns or throws. */
  public T parse(byte[] json) {
    if (json.length > MOST_BYTES) {
      return parser.apply(json);
    }
    int slot = Math.floorMod(Arrays.hashCode(json), SLOTS);
    Parsed<T> known = slots.get(slot);
    if (known == null || !Arrays.equals(known.json, json)) {
      known = new Parsed<>(json, parser.apply(json));
      slots.set(slot, known);
    }
    return known.document;
  }
}
