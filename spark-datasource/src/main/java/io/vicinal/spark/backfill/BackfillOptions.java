package io.vicinal.spark.backfill;

import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.VicinalException;
import io.vicinal.spark.functions.FolderModel;
import java.util.Map;
import java.util.Optional;
import org.apache.spark.sql.util.CaseInsensitiveStringMap;

/**
 * Holds the options of a call of {@code backfill}.
 *
 * @param rate the most records per second, of all tasks together
 */
record BackfillOptions(FolderModel model, Optional<Long> rate, boolean estimatesOnly) {
  private static final String EMBED_MODEL = "embed-model";
  private static final String RATE = "rate";
  private static final String ESTIMATE = "estimate";
  private static final Map<String, String> PATTERNS =
      Map.of(EMBED_MODEL, ".+", RATE, "[1-9][0-9]{0,17}", ESTIMATE, "(?i)true|false");

  static BackfillOptions of(Map<String, String> call) {
    CaseInsensitiveStringMap given = new CaseInsensitiveStringMap(call);
    given.forEach((name, value) -> {
      String pattern = PATTERNS.get(name);
      if (pattern == null || value == null || !value.matches(pattern)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            Printable.of(
                ("Cannot backfill with the option '%s' = '%s'; expected '%s' with"
                        + " a folder, '%s' with 1 or more records per second, or '%s' with"
                        + " true or false")
                    .formatted(name, value, EMBED_MODEL, RATE, ESTIMATE)));
      }
    });
    return new BackfillOptions(
        Optional.ofNullable(given.get(EMBED_MODEL))
            .map(FolderModel::new)
            .orElse(FolderModel.BUILT_IN),
        Optional.ofNullable(given.get(RATE)).map(Long::valueOf),
        given.getBoolean(ESTIMATE, false));
  }

  void checkModel(EmbeddingSource source) {
    if (!model.model().isNamed(source.model())) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          Printable.of(
              ("Cannot backfill '%s' with the model '%s'; pass the folder of its model"
                      + " '%s' in the option '%s'")
                  .formatted(source.field(), model.model().name(), source.model(), EMBED_MODEL)));
    }
  }
}
