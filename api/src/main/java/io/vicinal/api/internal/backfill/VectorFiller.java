package io.vicinal.api.internal.backfill;

import io.vicinal.api.DenseVector;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.model.TextVectors;
import io.vicinal.api.internal.rules.SourceProperties;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Embeds texts and writes their vectors in small steps, so that a kill loses little. Each distinct
 * text is embedded once, and only if a record still needs it. For one thread.
 *
 * @param textsPerCall the most that the model takes at a time
 */
public record VectorFiller(VectorField field, String column, int textsPerCall, Calls calls) {
  /** A local model takes too few texts in a call to be worth a log entry. */
  private static final int LEAST_TEXTS_PER_STEP = 64;

  private static final int MOST_BATCH_ROWS = 512;

  /** Characters and components together. */
  private static final int MOST_BATCH_SIZE = 256 << 10;

  /** Reaches the collection and the model. Each call retries what is worth it. */
  public interface Calls {
    /** Reads the latest state of records. */
    List<VectorRecord> get(List<RecordId> ids, Projection projection);

    /** Makes one call of the model. */
    TextVectors embed(List<String> texts);

    /** Writes vectors. */
    void write(List<VectorFill> fills);

    /** Notes a text that gets no vector. */
    void refused(String text, String reason);

    /** Runs before each step, when no vector is left to lose. Throws to stop. */
    void beforeStep();
  }

  /** The scan of the records that lack a vector. It also returns those with a blank text. */
  public static ScanRequest scanOf(EmbeddingSource source) {
    return ScanRequest.ALL
        .where(SourceProperties.unembedded(source.column(), Optional.of(source.field())))
        .returning(Projection.of(source.column()));
  }

  /** Fills records, which come as the ids of each distinct text. */
  public void fill(Iterator<List<RecordId>> texts) {
    while (texts.hasNext()) {
      calls.beforeStep();
      List<RecordId> ids = new ArrayList<>();
      for (int i = 0; i < Math.max(LEAST_TEXTS_PER_STEP, textsPerCall) && texts.hasNext(); i++) {
        ids.addAll(texts.next());
      }
      step(stillMissing(ids));
    }
  }

  /** A writer, or an earlier attempt of a task, may have embedded records since the scan. */
  private Map<String, List<RecordId>> stillMissing(List<RecordId> ids) {
    Map<String, List<RecordId>> missing = new LinkedHashMap<>();
    for (List<RecordId> some : slices(ids, MOST_BATCH_ROWS)) {
      for (VectorRecord record : calls.get(some, Projection.of(column, field.name()))) {
        if (!record.vectors().containsKey(field.name())
            && record.attributes().get(column) instanceof String text
            && !text.isBlank()) {
          missing.computeIfAbsent(text, any -> new ArrayList<>()).add(record.id());
        }
      }
    }
    return missing;
  }

  private void step(Map<String, List<RecordId>> missing) {
    // A model pads the texts of a call to the longest.
    List<String> sorted =
        missing.keySet().stream().sorted(Comparator.comparingInt(String::length)).toList();
    TextVectors embedded = new TextVectors();
    try {
      slices(sorted, textsPerCall).forEach(some -> embedded.addAll(calls.embed(some)));
    } finally {
      // The vectors of earlier calls are paid for.
      embedded.refusals().forEach(calls::refused);
      write(fills(missing, embedded.vectors()));
    }
  }

  private List<VectorFill> fills(
      Map<String, List<RecordId>> missing, Map<String, float[]> vectors) {
    List<VectorFill> fills = new ArrayList<>();
    missing.forEach((text, ids) -> {
      float[] components = vectors.get(text);
      if (components != null) {
        try {
          field.check(components, ids.get(0));
          DenseVector vector = DenseVector.of(components);
          ids.forEach(id -> fills.add(new VectorFill(id, text, vector)));
        } catch (VicinalException e) {
          calls.refused(text, String.valueOf(e.getMessage()));
        }
      }
    });
    return fills;
  }

  private void write(List<VectorFill> fills) {
    int first = 0;
    long size = 0;
    for (int end = 1; end <= fills.size(); end++) {
      size += fills.get(end - 1).text().length() + field.dimension();
      if (end == fills.size() || end - first == MOST_BATCH_ROWS || size >= MOST_BATCH_SIZE) {
        calls.write(fills.subList(first, end));
        first = end;
        size = 0;
      }
    }
  }

  private static <T> List<List<T>> slices(List<T> all, int size) {
    return IntStream.iterate(0, first -> first < all.size(), first -> first + size)
        .mapToObj(first -> all.subList(first, Math.min(all.size(), first + size)))
        .toList();
  }
}
