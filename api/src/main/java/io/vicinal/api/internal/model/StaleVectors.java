package io.vicinal.api.internal.model;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.FieldSuccession;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Decides what becomes of the vectors of a lenient source that may be those of former texts.
 *
 * <p>A {@linkplain FieldSuccession#isStandby standby field} must not get such vectors, because an
 * undo can find a missing vector, but not a stale one. A comparison with the stored record would
 * miss a retry or a second edit. So each vector of an unnamed model is embedded again, unless the
 * record already has it for the same text.
 */
public record StaleVectors(VectorCollection collection, EmbeddingSource source) {
  private static final int RECORDS_PER_GET = 256;

  /** Says how a written vector relates to the text that is written with it. */
  public enum Verdict {
    /** The record has this vector for this text, so the vector stays. */
    UNCHANGED,
    /** The text is embedded. If the model fails, {@link StaleVectors#discardsUnproven} decides. */
    UNPROVEN,
    /** The record has this vector for another text. The new text is embedded. */
    STALE
  }

  /**
   * Holds the vectors that some texts have got.
   *
   * @param hasModel whether the model exists, even if it has failed
   */
  public record Embedded(Map<String, float[]> vectors, boolean hasModel) {}

  /** Whether the vectors that writers send need a {@link Verdict}. */
  public boolean isStandby() {
    return FieldSuccession.isStandby(collection.schema(), source.field());
  }

  /** Compares records that bring a vector with the stored ones, and returns a verdict for each. */
  public List<Verdict> judge(List<VectorRecord> written) {
    Projection fields = Projection.of(source.column(), source.field());
    List<Verdict> verdicts = new ArrayList<>();
    for (int first = 0; first < written.size(); first += RECORDS_PER_GET) {
      List<VectorRecord> some =
          written.subList(first, Math.min(written.size(), first + RECORDS_PER_GET));
      Map<RecordId, VectorRecord> stored = new HashMap<>();
      collection
          .get(some.stream().map(VectorRecord::id).distinct().toList(), fields)
          .forEach(record -> stored.put(record.id(), record));
      some.forEach(record -> verdicts.add(judge(record, stored.get(record.id()))));
    }
    return verdicts;
  }

  private Verdict judge(VectorRecord written, @Nullable VectorRecord stored) {
    String field = source.field();
    if (stored == null
        || !Objects.equals(written.vectors().get(field), stored.vectors().get(field))) {
      return Verdict.UNPROVEN;
    }
    return textOf(written).equals(textOf(stored)) ? Verdict.UNCHANGED : Verdict.STALE;
  }

  /**
   * Whether a record loses an unproven vector if the model fails on its text. The retry of a stale
   * write is unproven, so such a vector stays only if the text is blank or the field needs a
   * vector.
   */
  public boolean discardsUnproven(VectorRecord written) {
    return collection.schema().vectorField(source.field()).nullable() && !textOf(written).isBlank();
  }

  /** The text of a record, which is empty if it has none. */
  public String textOf(VectorRecord record) {
    return record.attributes().get(source.column()) instanceof String text ? text : "";
  }

  /**
   * Checks a record whose new text has got no vector.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} if a standby field would keep the
   *     former vector
   */
  public void checkUnembedded(RecordId id) {
    if (!collection.schema().vectorField(source.field()).nullable() && isStandby()) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          Printable.of(
              ("Cannot change '%s' of record %s: the old model gave no vector for '%s', which is"
                      + " not nullable. Send the vector of the new text, or drop the field to end"
                      + " the change of model")
                  .formatted(source.column(), id, source.field())));
    }
  }
}
