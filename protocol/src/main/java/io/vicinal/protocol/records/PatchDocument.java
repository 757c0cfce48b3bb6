package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.WriteResult;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.protocol.json.Required;
import java.util.function.UnaryOperator;

/**
 * A patch by filter: {@code {"filter": "year < 1950", "patch": {"attributes": {"old": true}}}}.
 *
 * @param filter a condition in SQL
 * @param patch a record without its id, with the fields that change; null removes one
 */
public record PatchDocument(String filter, JsonNode patch) {
  /** Refuses a document that lacks a key, and an empty filter. */
  public PatchDocument {
    filter = Required.filter(filter);
    patch = Required.present(patch, "patch");
  }

  /** The document of a patch that fits the schema. */
  public static PatchDocument of(Filter filter, RecordPatch patch, CollectionSchema schema) {
    return new PatchDocument(FilterText.toSql(filter), new RecordCodec(schema).encodePatch(patch));
  }

  /** Patches the records with what a function makes of the patch, such as its embeddings. */
  public WriteResult applyTo(VectorCollection collection, UnaryOperator<RecordPatch> completion) {
    return collection.patchWhere(
        FilterParser.parse(filter),
        completion.apply(new RecordCodec(collection.schema()).decodePatch(patch)));
  }
}
