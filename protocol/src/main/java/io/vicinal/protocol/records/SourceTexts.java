package io.vicinal.protocol.records;

import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Asks for the vectors that upserts would get from a field's source, and writes nothing.
 *
 * @param field a vector field with a source
 */
public record SourceTexts(String field, List<Text> records) {
  /** The most records of one request. */
  public static final int MAX_RECORDS = 256;

  /** Refuses a JSON object that lacks a key. */
  public SourceTexts {
    field = Required.present(field, "field");
    records = Required.elements(records, "records");
  }

  /**
   * Holds the text of one record.
   *
   * @param id as text, even if it is a number. The stored record may have the vector already
   */
  public record Text(String id, String text) {
    /** Refuses a record that lacks a key. */
    public Text {
      id = Required.present(id, "id");
      text = Required.present(text, "text");
    }
  }

  /**
   * Holds a vector for each text, which is empty if the text gets none.
   *
   * @param warning present if the model of a lenient source has failed or is missing
   * @param hasModel false if the node lacks the model, or the field has no source
   */
  public record Answer(List<float[]> vectors, @Nullable String warning, boolean hasModel) {}
}
