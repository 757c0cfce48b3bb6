package io.vicinal.server.backfill;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.core.backup.Progress;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.IntUnaryOperator;

/**
 * Samples texts uniformly (Algorithm R), and estimates what a model reads of all. For one thread.
 */
public final class TextSample {
  private static final int SIZE = 2000;

  /** Fixed, so that a repeated command reports the same figures. */
  private static final long SEED = 1;

  private record Text(RecordId id, int tokens) {}

  private final TokenCounter counter;
  private final Random random = new Random(SEED);
  private final List<Text> sample = new ArrayList<>();
  private long texts;
  private long bytes;

  TextSample(TokenCounter counter) {
    this.counter = counter;
  }

  /** Samples all texts of a column that are not blank. */
  public static TextSample of(
      VectorCollection collection, String column, TokenCounter counter, Progress progress) {
    TextSample all = new TextSample(counter);
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL.returning(Projection.of(column)))) {
      while (cursor.hasNext()) {
        progress.checkCancelled();
        VectorRecord record = cursor.next();
        if (record.attributes().get(column) instanceof String text && !text.isBlank()) {
          all.add(record.id(), text);
        }
      }
    }
    Collections.shuffle(all.sample, all.random);
    return all;
  }

  void add(RecordId id, String text) {
    bytes += text.getBytes(StandardCharsets.UTF_8).length;
    long place = random.nextLong(++texts);
    if (sample.size() < SIZE) {
      sample.add(new Text(id, counter.count(text)));
    } else if (place < SIZE) {
      sample.set((int) place, new Text(id, counter.count(text)));
    }
  }

  /** The number of all texts. */
  public long texts() {
    return texts;
  }

  long bytes() {
    return bytes;
  }

  /** Estimates the tokens that the model reads of all texts. */
  public long tokens() {
    return extrapolate(tokens -> Math.min(tokens, counter.limit()));
  }

  /** Estimates the number of texts whose end the model ignores. */
  public long truncatedTexts() {
    return extrapolate(tokens -> tokens > counter.limit() ? 1 : 0);
  }

  /** The ids of the sample, which {@link #of} puts in random order. */
  public List<RecordId> ids() {
    return sample.stream().map(Text::id).toList();
  }

  private long extrapolate(IntUnaryOperator measure) {
    return Math.round(
        texts * sample.stream().mapToInt(Text::tokens).map(measure).average().orElse(0));
  }
}
