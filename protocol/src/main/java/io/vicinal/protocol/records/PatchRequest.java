package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.protocol.json.Required;

/**
 * A patch by filter: {@code {"filter": "year < 1950", "patch": {"attributes": {"old": true}}}}.
 *
 * @param filter a condition in SQL
 * @param patch a record without its id, with the fields that change; null removes one
 */
public record PatchRequest(String filter, JsonNode patch) {
  /** Refuses a request that lacks a key, and an empty filter. */
  public PatchRequest {
    filter = Required.filter(filter);
    patch = Required.present(patch, "patch");
  }

  /** The JSON form of a patch that fits the schema. */
  public static PatchRequest of(Filter filter, RecordPatch patch, CollectionSchema schema) {
    return new PatchRequest(FilterText.toSql(filter), new RecordCodec(schema).encodePatch(patch));
  }

  /** Parses the filter. */
  public Filter toFilter() {
    return FilterParser.parse(filter);
  }

  /** Decodes the patch. */
  public RecordPatch toPatch(CollectionSchema schema) {
    return new RecordCodec(schema).decodePatch(patch);
  }
}
