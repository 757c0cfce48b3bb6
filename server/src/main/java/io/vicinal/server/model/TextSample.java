package io.vicinal.server.model;

import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.document.TokenCounter;
import io.vicinal.core.backup.Progress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * Samples the texts of a column uniformly (Algorithm R), and estimates what a model reads of all.
 *
 * @param texts the number of all texts that are not blank
 * @param ids those of the sample, in random order
 */
record TextSample(long texts, long tokens, long truncatedTexts, List<RecordId> ids) {
  private static final int SIZE = 2000;

  /** Fixed, so that a repeated command reports the same overlap. */
  private static final long SEED = 1;

  private record Text(RecordId id, int tokens) {}

  static TextSample of(
      VectorCollection collection, String column, TokenCounter counter, Progress progress) {
    Random random = new Random(SEED);
    List<Text> sample = new ArrayList<>();
    long seen = 0;
    try (RecordCursor cursor = collection.scan(ScanRequest.ALL.returning(Projection.of(column)))) {
      while (cursor.hasNext()) {
        progress.checkCancelled();
        VectorRecord record = cursor.next();
        if (record.attributes().get(column) instanceof String text && !text.isBlank()) {
          long place = random.nextLong(++seen);
          if (sample.size() < SIZE) {
            sample.add(new Text(record.id(), counter.count(text)));
          } else if (place < SIZE) {
            sample.set((int) place, new Text(record.id(), counter.count(text)));
          }
        }
      }
    }
    Collections.shuffle(sample, random);
    double weight = (double) seen / Math.max(1, sample.size());
    long tokens = sample.stream().mapToLong(each -> Math.min(each.tokens(), counter.limit())).sum();
    long truncated = sample.stream().filter(each -> each.tokens() > counter.limit()).count();
    return new TextSample(
        seen,
        Math.round(weight * tokens),
        Math.round(weight * truncated),
        sample.stream().map(Text::id).toList());
  }
}
