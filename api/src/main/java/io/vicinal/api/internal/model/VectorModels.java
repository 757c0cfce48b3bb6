package io.vicinal.api.internal.model;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import java.util.HashMap;
import java.util.Map;

/**
 * Parses and checks the option by which a connector's user names the models of the vectors in rows.
 */
public final class VectorModels {
  private VectorModels() {}

  /**
   * The model of each field, from pairs such as {@code v=MODEL} with commas between them.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static Map<String, String> parse(String option, String pairs) {
    Map<String, String> models = new HashMap<>();
    for (String pair : pairs.split(",", -1)) {
      String[] parts = pair.split("=", 2);
      if (parts.length < 2
          || parts[0].isBlank()
          || parts[1].isBlank()
          || models.put(parts[0].strip(), parts[1].strip()) != null) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            "option '%s' is '%s'; expected FIELD=MODEL once for each field, with commas between"
                .formatted(option, Printable.of(pairs)));
      }
    }
    return Map.copyOf(models);
  }

  /** Refuses a field that the schema lacks, or that has another model. */
  public static void check(Map<String, String> models, CollectionSchema schema) {
    models.forEach((field, name) ->
        new EmbeddingModel(name, schema.vectorField(field).dimension()).check(schema, field));
  }
}
