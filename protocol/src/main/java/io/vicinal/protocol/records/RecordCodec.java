package io.vicinal.protocol.records;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.RecordPatch;
import io.vicinal.api.SparseField;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.arrow.Faults;
import io.vicinal.protocol.json.Json;
import io.vicinal.protocol.json.UnknownKeys;
import io.vicinal.protocol.json.VectorNode;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Records of one schema as JSON: {@code {"id": 1, "vectors": {"embedding": [0.1, 0.2]},
 * "attributes": {"title": "…"}}}. A sparse vector, among the others, is a {@link SparseVectorJson}.
 * Attributes look as {@link ValueJson} says, ids as {@link IdCodec} does; null and absent are the
 * same. The columns of a key other than {@code id} are among the attributes as well, and a record
 * that has them there may leave out its id. Immutable.
 */
public final class RecordCodec {
  private static final JsonNodeFactory NODES = JsonNodeFactory.instance;
  private static final List<String> KEYS = List.of("id", "vectors", "attributes");
  private static final List<String> FIELD_KEYS = List.of("vectors", "attributes");

  private final CollectionSchema schema;
  private final IdCodec ids;

  /** The columns that are shown as attributes, in the order of the table. */
  private final List<Attribute> shown = new ArrayList<>();

  /** The codec of a schema. */
  public RecordCodec(CollectionSchema schema) {
    this.schema = schema;
    this.ids = new IdCodec(schema);
    for (TableColumn column : schema.columns()) {
      if (column instanceof Attribute attribute && !isPlainId(attribute.name())) {
        shown.add(attribute);
      }
    }
  }

  /** A record as JSON; {@code vectors} and {@code attributes} are left out where empty. */
  public ObjectNode encode(VectorRecord record) {
    ObjectNode json = NODES.objectNode();
    json.set("id", ids.encode(record.id()));
    if (!record.vectors().isEmpty() || !record.sparseVectors().isEmpty()) {
      ObjectNode vectors = json.putObject("vectors");
      for (VectorField field : schema.vectorFields()) {
        DenseVector vector = record.vectors().get(field.name());
        if (vector != null) {
          vectors.set(field.name(), encodeVector(vector));
        }
      }
      for (SparseField field : schema.sparseFields()) {
        SparseVector vector = record.sparseVectors().get(field.name());
        if (vector != null) {
          vectors.set(field.name(), encodeSparse(vector));
        }
      }
    }
    ObjectNode attributes = encodeAttributes(record);
    return attributes.isEmpty() ? json : json.set("attributes", attributes);
  }

  /** Not by way of Jackson's tree of a record, which makes doubles of floats. */
  private static ObjectNode encodeSparse(SparseVector vector) {
    SparseVectorJson document = SparseVectorJson.of(vector);
    return NODES
        .objectNode()
        .<ObjectNode>set("indices", document.indices())
        .set("values", document.values());
  }

  private ObjectNode encodeAttributes(VectorRecord record) {
    ObjectNode json = NODES.objectNode();
    Map<String, Object> values = schema.withKeyColumns(record).attributes();
    for (Attribute attribute : shown) {
      Object value = values.get(attribute.name());
      if (value != null) {
        json.set(attribute.name(), encode(attribute.type(), value));
      } else if (attribute.name().equals(schema.idColumn())) {
        json.set(attribute.name(), encodeId(record.id()));
      }
    }
    return json;
  }

  private boolean isPlainId(String name) {
    return name.equals(CollectionSchema.ID) && name.equals(schema.idColumn());
  }

  /** Decodes a record that stands alone, and not in a list. */
  public VectorRecord decode(JsonNode json) {
    return decode(json, "a record");
  }

  /**
   * A record from JSON. Whether it is complete is left to {@link CollectionSchema#check}.
   *
   * @param place names the record in messages until its id is known, as in {@code "records[3]"}
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, {@link ErrorCode#INVALID_VECTOR} or
   *     {@link ErrorCode#UNKNOWN_FIELD}, naming the record and the field
   */
  public VectorRecord decode(JsonNode json, String place) {
    requireKeys(json, place, KEYS);
    RecordId id = ids.ofRecord(json, place);
    try {
      return decodeFields(json, id, "record " + id);
    } catch (VicinalException e) {
      // The schema knows no record; the other faults name theirs.
      throw e.code() == ErrorCode.UNKNOWN_FIELD
          ? new VicinalException(e.code(), place + ": " + e.getMessage(), e)
          : e;
    }
  }

  private static void requireKeys(JsonNode json, String place, List<String> known) {
    requireObject(json, place, "with the keys " + known);
    json.fieldNames()
        .forEachRemaining(key -> {
          if (!known.contains(key)) {
            throw Invalid.record(place + ": " + UnknownKeys.explain(key, known));
          }
        });
  }

  private VectorRecord decodeFields(JsonNode json, RecordId id, String owner) {
    Faults faults = new Faults();
    Map<String, DenseVector> vectors = new LinkedHashMap<>();
    Map<String, SparseVector> sparse = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : properties(json, "vectors", owner)) {
      faults.attempt(() -> decodeVector(entry.getKey(), entry.getValue(), owner, vectors, sparse));
    }
    Map<String, Object> attributes = new LinkedHashMap<>();
    for (Map.Entry<String, JsonNode> entry : properties(json, "attributes", owner)) {
      faults.attempt(() -> decodeAttribute(entry.getKey(), entry.getValue(), owner, attributes));
    }
    faults.check();
    return new VectorRecord(id, vectors, sparse, attributes);
  }

  private void decodeVector(
      String name,
      JsonNode json,
      String owner,
      Map<String, DenseVector> dense,
      Map<String, SparseVector> sparse) {
    if (schema.findSparseField(name).isEmpty()) {
      String place = owner + ", vector field '" + schema.vectorField(name).name() + "'";
      if (!json.isNull()) {
        dense.put(name, decodeVector(json, place));
      }
    } else if (!json.isNull()) {
      sparse.put(name, decodeSparse(name, json, owner));
    }
  }

  private void decodeAttribute(
      String name, JsonNode json, String owner, Map<String, Object> values) {
    if (!name.equals(schema.idColumn())) {
      Attribute attribute = schema.attribute(name);
      if (!json.isNull()) {
        values.put(name, decodeAttribute(attribute, json, owner));
      }
    }
  }

  /**
   * A patch from JSON: as a record, where null removes a field. Whether it fits is left to {@link
   * Mutation#check}.
   *
   * @throws VicinalException as {@link #decode(JsonNode, String)} does
   */
  Mutation.Patch decodePatch(JsonNode json, Condition condition, String place) {
    return new Mutation.Patch(decode(json, place), nullFields(json, place), condition);
  }

  /** Decodes a patch that has no id. */
  RecordPatch decodePatch(JsonNode json) {
    requireKeys(json, "patch", FIELD_KEYS);
    if (json.path("attributes").has(schema.idColumn())) {
      throw Invalid.record(
          "a patch of '" + schema.idColumn() + "'; expected fields outside the primary key");
    }
    VectorRecord fields = decodeFields(json, RecordId.of(0), "patch");
    return new RecordPatch(
        fields.vectors(), fields.sparseVectors(), fields.attributes(), nullFields(json, "patch"));
  }

  /** The inverse of {@link #decodePatch(JsonNode)}. */
  ObjectNode encodePatch(RecordPatch patch) {
    ObjectNode json = NODES.objectNode();
    ObjectNode vectors = json.putObject("vectors");
    ObjectNode attributes = json.putObject("attributes");
    patch.vectors().forEach((name, vector) -> vectors.set(name, encodeVector(vector)));
    patch.sparseVectors().forEach((name, vector) -> vectors.set(name, encodeSparse(vector)));
    patch
        .attributes()
        .forEach((name, value) -> attributes.set(name, encodeValue(name, Optional.of(value))));
    for (String name : patch.removed()) {
      (schema.findAttribute(name).isPresent() ? attributes : vectors).putNull(name);
    }
    return json;
  }

  private static Set<String> nullFields(JsonNode json, String place) {
    Set<String> removed = new HashSet<>();
    for (String key : FIELD_KEYS) {
      for (Map.Entry<String, JsonNode> entry : properties(json, key, place)) {
        if (entry.getValue().isNull()) {
          removed.add(entry.getKey());
        }
      }
    }
    return removed;
  }

  private static SparseVector decodeSparse(String field, JsonNode json, String owner) {
    String place = owner + ", sparse vector field '" + field + "'";
    if (!json.isObject()) {
      throw Invalid.vector(
          place + ": " + Json.show(json) + "; expected an object with the keys indices and values");
    }
    return Json.read(json, SparseVectorJson.class, place).toVector(place);
  }

  /** An id as JSON. */
  public static JsonNode encodeId(RecordId id) {
    return id instanceof RecordId.Int64 number
        ? NODES.numberNode(number.value())
        : NODES.textNode(id.toString());
  }

  /**
   * An id of the schema's type.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public RecordId decodeId(JsonNode json) {
    return ids.decode(json);
  }

  /** A vector as a JSON array of numbers. */
  public static ArrayNode encodeVector(DenseVector vector) {
    ArrayNode json = NODES.arrayNode(vector.dimension());
    for (int i = 0; i < vector.dimension(); i++) {
      json.add(vector.component(i));
    }
    return json;
  }

  /**
   * A vector from a JSON array of numbers, each rounded to the nearest float32.
   *
   * @param owner what the vector belongs to, for the message
   * @throws VicinalException {@link ErrorCode#INVALID_VECTOR}
   */
  public static DenseVector decodeVector(JsonNode json, String owner) {
    if (json instanceof VectorNode packed) {
      return packed.vector();
    }
    if (!json.isArray()) {
      throw Invalid.vector(owner + ": " + Json.show(json) + "; expected an array of numbers");
    }
    float[] components = new float[json.size()];
    for (int i = 0; i < components.length; i++) {
      JsonNode component = json.get(i);
      if (!component.isNumber()) {
        throw Invalid.vector(
            owner + ": component " + i + " is " + Json.show(component) + "; expected a number");
      }
      components[i] = component.floatValue();
      if (Float.isInfinite(components[i])) {
        // No number in JSON is infinite: rounding made it so.
        throw Invalid.vector(
            owner
                + ": component "
                + i
                + " is "
                + Json.show(component)
                + ", which is outside of float32; expected a number from -3.4e38 to 3.4e38");
      }
    }
    return DenseVector.of(components);
  }

  /** The value of that attribute, or at that path, as JSON; null if there is none. */
  public JsonNode encodeValue(String attribute, Optional<Object> value) {
    AttributeType type = ValuePath.of(schema, attribute).type();
    return value.map(each -> encode(type, each)).orElseGet(NODES::nullNode);
  }

  /** The inverse of {@link #encodeValue}. */
  public Optional<Object> decodeValue(String attribute, JsonNode json) {
    ValuePath path = ValuePath.of(schema, attribute);
    return json.isNull()
        ? Optional.empty()
        : Optional.of(path.received(decodeAttribute(path.column(), json, "a value")));
  }

  /** A value of an attribute as JSON. */
  public static JsonNode encode(AttributeType type, Object value) {
    return ValueJson.encode(type, value);
  }

  private static Object decodeAttribute(Attribute attribute, JsonNode json, String owner) {
    return ValueJson.decode(
        attribute.type(), json, owner + ", attribute '" + attribute.name() + "'");
  }

  private static Iterable<Map.Entry<String, JsonNode>> properties(
      JsonNode json, String key, String owner) {
    JsonNode value = json.path(key);
    if (value.isMissingNode()) {
      return List.of();
    }
    requireObject(value, owner + ", key '" + key + "'", "of fields by name");
    return value.properties();
  }

  private static void requireObject(JsonNode json, String what, String detail) {
    if (!json.isObject()) {
      throw Invalid.record(what + " is " + Json.show(json) + "; expected an object " + detail);
    }
  }
}
