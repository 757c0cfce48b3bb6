package io.vicinal.core.engine.admission;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.MergeRules;
import io.vicinal.api.internal.rules.TombstoneRules;
import io.vicinal.arrow.WriteBatches;
import io.vicinal.core.engine.write.ChangeColumn;
import io.vicinal.core.key.Keys;
import java.util.List;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Refuses changes of unknown fields, incomplete merges, and conditions that no record can meet. */
final class ConditionValidator {
  private ConditionValidator() {}

  /**
   * Checks a batch with the columns of {@link io.vicinal.arrow.ArrowSchemas#conditionalWrites}.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, {@link ErrorCode#INVALID_RECORD} or
   *     {@link ErrorCode#INVALID_ARGUMENT}
   */
  static void check(VectorSchemaRoot batch, CollectionSchema schema) {
    List<String> fields = schema.fieldNames().subList(1, schema.fieldNames().size());
    boolean isChunked = schema.layout().properties().containsKey(ChunkingProperties.TEXT);
    ChangeColumn changes = ChangeColumn.of(batch);
    for (int row = 0; row < batch.getRowCount(); row++) {
      WriteBatches.condition(batch, row).check(schema);
      if (changes.isPartial(row)) {
        for (String name : WriteBatches.fields(batch, row)) {
          if (!fields.contains(name)) {
            throw new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                (changes.isMerge(row) ? "a merge of record " : "a patch of record ")
                    + Keys.id(WriteBatches.ids(batch), row)
                    + " changes '"
                    + name
                    + "'; expected some of "
                    + fields);
          }
        }
      }
      if (changes.isPartial(row) && isChunked) {
        ChunkingProperties.checkPatch(
            schema, Keys.id(WriteBatches.ids(batch), row), WriteBatches.fields(batch, row));
      }
      if (changes.isVersionedDelete(row)) {
        TombstoneRules.check(
            schema,
            Keys.id(WriteBatches.ids(batch), row),
            WriteBatches.deleteVersion(schema, batch, row));
      }
      if (changes.isReplace(row)) {
        WriteBatches.checkReplace(schema, batch, row);
      }
      if (changes.isMerge(row)) {
        MergeRules.check(
            schema, Keys.id(WriteBatches.ids(batch), row), WriteBatches.fields(batch, row));
      }
    }
  }
}
