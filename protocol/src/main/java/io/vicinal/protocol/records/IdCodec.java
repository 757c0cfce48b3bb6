package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.arrow.ValueConversion;
import io.vicinal.protocol.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The ids of one schema as JSON: the value of the key's column, or an array of the values of
 * several, as in {@code ["doc-7", 3]}. Also read are that array as a string, and an object of the
 * key's columns. Values are converted as those of attributes are. Immutable.
 */
public final class IdCodec {
  private static final Pattern PADDING = Pattern.compile("^(?:\\+|(-))?0*(?=\\d)");

  private final CollectionSchema schema;
  private final PrimaryKey key;

  /** The codec of a schema. */
  public IdCodec(CollectionSchema schema) {
    this(schema, schema.key());
  }

  private IdCodec(CollectionSchema schema, PrimaryKey key) {
    this.schema = schema;
    this.key = key;
  }

  /** Reads the id of a document of a collection of chunks. */
  static RecordId decodeDocument(CollectionSchema chunks, JsonNode json, String place) {
    return new IdCodec(chunks, DocumentKey.of(chunks).ofDocuments())
        .decode(json, place + ", key 'document': ");
  }

  /** An id as JSON. */
  public JsonNode encode(RecordId id) {
    JsonNode plain = RecordCodec.encodeId(id);
    return key.columns().size() == 1 ? plain : Json.tree(id.toString()).orElse(plain);
  }

  /**
   * The ids that a request lists.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD} for a string or an int64 that is no
   *     id of this key, {@link ErrorCode#INVALID_ARGUMENT} for any other value that is none
   */
  public List<RecordId> decode(List<JsonNode> ids) {
    return ids.stream().map(this::decodeListed).toList();
  }

  private RecordId decodeListed(JsonNode json) {
    try {
      return decode(json);
    } catch (VicinalException e) {
      if (json.isTextual() || (json.isIntegralNumber() && json.canConvertToLong())) {
        throw e;
      }
      throw new VicinalException(ErrorCode.INVALID_ARGUMENT, String.valueOf(e.getMessage()), e);
    }
  }

  /** As {@link #decode(JsonNode)}, of an id in a URL, where 007 is the int64 7. */
  public RecordId parse(String text) {
    boolean int64 = key.columns().size() == 1 && key.columns().get(0).type() == ScalarType.INT64;
    return decode(TextNode.valueOf(int64 ? PADDING.matcher(text).replaceFirst("$1") : text));
  }

  /**
   * An id from JSON.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public RecordId decode(JsonNode json) {
    return decode(json, "");
  }

  /** The id of a record, which the columns of the key among its attributes may give or repeat. */
  RecordId ofRecord(JsonNode record, String place) {
    JsonNode attributes = record.path("attributes");
    if (!key.names().stream().allMatch(attributes::hasNonNull)) {
      return decode(record.path("id"), place + ": ");
    }
    List<Object> values = new ArrayList<>();
    for (Attribute column : key.columns()) {
      values.add(
          ValueJson.decode(
              column.type(),
              attributes.get(column.name()),
              place + ", attribute '" + column.name() + "'"));
    }
    if (record.hasNonNull("id")) {
      schema.checkKey(decode(record.get("id"), place + ": "), values);
    }
    return key.id(values);
  }

  private RecordId decode(JsonNode json, String prefix) {
    List<JsonNode> parts = parts(json);
    if (parts.size() != key.columns().size()) {
      throw refusal(json, prefix, null);
    }
    List<Object> values = new ArrayList<>();
    try {
      for (Attribute column : key.columns()) {
        values.add(ValueJson.decode(column.type(), parts.get(values.size()), column.name()));
      }
    } catch (VicinalException e) {
      throw refusal(json, prefix, e);
    }
    return key.id(values);
  }

  private List<JsonNode> parts(JsonNode json) {
    if (json.isObject() && json.size() == key.columns().size()) {
      return key.names().stream().map(json::path).toList();
    }
    if (key.columns().size() == 1) {
      return List.of(json);
    }
    JsonNode array = json.isTextual() ? Json.tree(json.textValue()).orElse(json) : json;
    List<JsonNode> parts = new ArrayList<>();
    if (array.isArray()) {
      array.forEach(parts::add);
    }
    return Collections.unmodifiableList(parts);
  }

  private VicinalException refusal(JsonNode json, String prefix, @Nullable VicinalException cause) {
    String expected =
        key.columns().size() == 1
            ? ValueConversion.expected(key.columns().get(0).type())
            : "an array of the values of "
                + key.names()
                + (cause == null ? "" : ", and found " + cause.getMessage());
    boolean isOfChunk =
        key.equals(schema.key())
            && schema.layout().properties().containsKey(ChunkingProperties.TEXT);
    String remedy = isOfChunk ? "; whole documents go to the route /documents" : "";
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        prefix + "id " + Json.show(json) + "; expected " + expected + remedy,
        cause);
  }
}
