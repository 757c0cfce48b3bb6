package io.vicinal.server.backfill;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Printable;
import io.vicinal.api.ReadLevel;
import io.vicinal.api.ReadOptions;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.backfill.VectorFiller;
import io.vicinal.api.internal.document.TokenCounter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Finds the work that a backfill has left: the records with a text and no vector. */
record MissingVectors(VectorCollection collection, EmbeddingSource source) {
  private static final long MOST_WINDOW_BYTES = 16 << 20;

  /** The heap of a record in a window, without its text. */
  private static final int ROW_BYTES = 160;

  private static final int MOST_NAMED = 20;

  /** Holds as many of the records as fit a fixed amount of memory. */
  static final class Window {
    final Map<String, List<RecordId>> idsByText = new LinkedHashMap<>();
    final List<String> refusals = new ArrayList<>();
    long refused;
    private long bytes;
  }

  /** The next records whose texts the model has not refused. */
  Window next(RefusedTexts refused) {
    try (RecordCursor records = scan()) {
      return next(records, refused);
    }
  }

  /**
   * The next records whose texts the model has not refused, from the position of a {@link #scan}.
   */
  Window next(RecordCursor records, RefusedTexts refused) {
    Window window = new Window();
    visitWhile(
        records,
        (id, text) -> {
          Optional<String> reason = refused.reason(text);
          if (reason.isEmpty()) {
            window.bytes +=
                ROW_BYTES + (window.idsByText.containsKey(text) ? 0 : 2L * text.length());
            window.idsByText.computeIfAbsent(text, any -> new ArrayList<>(1)).add(id);
          } else if (window.refused++ < MOST_NAMED) {
            window.refusals.add(Printable.of("record " + id + ": " + reason.get()));
          }
          return window.bytes < MOST_WINDOW_BYTES;
        });
    return window;
  }

  /** Counts and samples all the records. */
  TextSample total(TokenCounter counter) {
    TextSample all = new TextSample(counter);
    scanWhile((id, text) -> {
      all.add(id, text);
      return true;
    });
    return all;
  }

  static int bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8).length;
  }

  RecordCursor scan() {
    return collection
        .reading(ReadOptions.of(ReadLevel.LINEARIZABLE))
        .scan(VectorFiller.scanOf(source));
  }

  private void scanWhile(BiPredicate<RecordId, String> visitor) {
    try (RecordCursor records = scan()) {
      visitWhile(records, visitor);
    }
  }

  private void visitWhile(RecordCursor records, BiPredicate<RecordId, String> visitor) {
    while (records.hasNext()) {
      VectorRecord record = records.next();
      if (record.attributes().get(source.column()) instanceof String text
          && !text.isBlank()
          && !visitor.test(record.id(), text)) {
        return;
      }
    }
  }
}
