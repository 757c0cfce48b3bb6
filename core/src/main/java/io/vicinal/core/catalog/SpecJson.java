package io.vicinal.core.catalog;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ElementType;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.ListType;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Quantization;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SearchEffort.RecallTarget;
import io.vicinal.api.SparseField;
import io.vicinal.api.StagedName;
import io.vicinal.api.Storage;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TableLayout;
import io.vicinal.api.TypeText;
import io.vicinal.api.VectorField;
import io.vicinal.core.io.FormatVersions;
import io.vicinal.core.io.PlainNames;
import io.vicinal.core.text.TextIndexes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * What a collection was created from, as JSON on disk and in the log of the metadata.
 *
 * <p>Version 1 has no sparse fields, quantization, storage and recall targets; its readers pass
 * over what they do not know. So a specification with one of them is of version 2. One with a
 * version field is of version 3. One that declares a table beyond {@code id}, vectors and nullable
 * attributes of plain names and types is of version 4. One that names a kind of index or a
 * precision is of version 5, and every other one of version 1.
 */
public final class SpecJson {
  /** The first version with keys, orders of columns, names and types as tables have them. */
  public static final int WITH_TABLES = 4;

  /** The first version with more than one schema; see {@link SchemaJson}. */
  public static final int WITH_HISTORY = 5;

  /** The first version in which a vector field may name its kind of index, or its precision. */
  public static final int WITH_INDEX_TYPES = WITH_HISTORY;

  /** The versions read. */
  public static final FormatVersions VERSIONS = new FormatVersions(1, WITH_HISTORY);

  private static final String LAYOUT = "layout";
  private static final String PARTITION_KEY = "partitionKey";
  private static final String TYPE_NAME = "typeName";
  private static final String NULLABLE = "nullable";
  private static final String INDEX = "index";
  private static final String PRECISION = "precision";
  private static final String ELEMENT_TYPE = "elementType";

  private SpecJson() {}

  /** The oldest version that has every field of a specification. */
  public static int version(CollectionSpec spec) {
    if (needsIndexTypes(spec.schema())) {
      return WITH_INDEX_TYPES;
    }
    if (StagedName.is(spec.name())
        || !spec.schema().hasPlainLayout()
        || !spec.schema().columns().stream().skip(1).allMatch(SpecJson::isPlain)) {
      return WITH_TABLES;
    }
    boolean first =
        spec.schema().sparseFields().isEmpty()
            && spec.schema().vectorFields().stream().allMatch(SpecJson::isOfVersion1);
    if (spec.schema().versionField().isPresent()) {
      return 3;
    }
    return first ? 1 : 2;
  }

  /** Whether a schema needs {@link #WITH_INDEX_TYPES}. */
  public static boolean needsIndexTypes(CollectionSchema schema) {
    return schema.vectorFields().stream()
            .anyMatch(
                field -> field.index() != IndexType.AUTO || field.precision() != Precision.FLOAT32)
        || !TextIndexes.Key.of(schema).isEmpty();
  }

  /** Whether versions before {@link #WITH_TABLES} can have a column that is not the key. */
  static boolean isPlain(TableColumn column) {
    if (column instanceof Attribute attribute
        && !(attribute.nullable() && isPlain(attribute.type()))) {
      return false;
    }
    if (column instanceof VectorField field
        && (field.nullable() || field.elementType() != ElementType.FLOAT32)) {
      return false;
    }
    return PlainNames.includes(column.name());
  }

  private static boolean isPlain(AttributeType type) {
    return type instanceof ScalarType
        || (type instanceof ListType list && !list.nullableElements());
  }

  /** Adds the fields of a specification to a JSON object. */
  public static void write(CollectionSpec spec, ObjectNode json) {
    json.put("name", spec.name());
    json.put("shards", spec.shards());
    write(spec.schema(), json);
  }

  /** Adds the fields of a schema to a JSON object. */
  static void write(CollectionSchema schema, ObjectNode json) {
    json.put("idType", schema.idType().name());
    ArrayNode fields = json.putArray("vectorFields");
    for (VectorField field : schema.vectorFields()) {
      ObjectNode node = fields.addObject();
      node.put("name", field.name());
      node.put("dimension", field.dimension());
      node.put("metric", field.metric().name());
      write(field.hnsw(), node.putObject("hnsw"));
      // Left out where it is the default: what was written before there was a choice reads so, too.
      if (!isAuto(field)) {
        node.put("quantization", field.quantization().scheme().name());
        node.put("oversampling", field.quantization().oversampling());
      }
      if (field.storage() != Storage.AUTO) {
        node.put("storage", field.storage().name());
      }
      field.recallTarget().ifPresent(target -> node.put("recallTarget", target.recall()));
      if (field.elementType() != ElementType.FLOAT32) {
        node.put(ELEMENT_TYPE, field.elementType().name());
      }
      if (field.nullable()) {
        node.put(NULLABLE, true);
      }
      if (field.index() != IndexType.AUTO) {
        node.put(INDEX, field.index().name());
      }
      if (field.precision() != Precision.FLOAT32) {
        node.put(PRECISION, field.precision().name());
      }
    }
    // A key of version 2 is there only where it is needed.
    if (!schema.sparseFields().isEmpty()) {
      ArrayNode sparse = json.putArray("sparseFields");
      schema.sparseFields().forEach(field -> sparse.addObject().put("name", field.name()));
    }
    schema.versionField().ifPresent(name -> json.put("versionField", name));
    writeAttributes(schema.attributes(), json);
    if (!schema.hasPlainLayout()) {
      write(schema.layout(), json.putObject(LAYOUT));
    }
  }

  private static void write(TableLayout layout, ObjectNode json) {
    writeAttributes(layout.key().columns(), json.putObject("key"));
    layout.order().forEach(json.putArray("order")::add);
    layout.comments().forEach(json.putObject("comments")::put);
    layout.properties().forEach(json.putObject("properties")::put);
    layout.partitionKey().ifPresent(column -> json.put(PARTITION_KEY, column));
  }

  private static TableLayout readLayout(JsonNode json) {
    return new TableLayout(
        new PrimaryKey(readAttributes(json.path("key"))),
        StreamSupport.stream(json.path("order").spliterator(), false)
            .map(JsonNode::asText)
            .toList(),
        readTexts(json.path("comments")),
        readTexts(json.path("properties")),
        Optional.ofNullable(json.path(PARTITION_KEY).textValue()));
  }

  private static Map<String, String> readTexts(JsonNode json) {
    Map<String, String> texts = new HashMap<>();
    json.properties().forEach(entry -> texts.put(entry.getKey(), entry.getValue().asText()));
    return texts;
  }

  /** Adds attributes to a JSON object, as a specification has them. */
  public static void writeAttributes(List<Attribute> all, ObjectNode json) {
    ArrayNode attributes = json.putArray("attributes");
    for (Attribute attribute : all) {
      ObjectNode node = attributes.addObject();
      node.put("name", attribute.name());
      if (!attribute.nullable()) {
        node.put(NULLABLE, false);
      }
      if (!isPlain(attribute.type())) {
        node.put(TYPE_NAME, TypeText.format(attribute.type()));
      } else if (attribute.type() instanceof ListType list) {
        node.put("listOf", list.element().name());
      } else {
        node.put("type", ((ScalarType) attribute.type()).name());
      }
    }
  }

  /**
   * The inverse of {@link #write}.
   *
   * @throws IllegalArgumentException when a name in the JSON is not one of ours
   */
  public static CollectionSpec read(JsonNode json) {
    return new CollectionSpec(
        json.path("name").asText(), readSchema(json), json.path("shards").asInt());
  }

  static CollectionSchema readSchema(JsonNode json) {
    List<VectorField> fields = new ArrayList<>();
    for (JsonNode node : json.path("vectorFields")) {
      fields.add(
          new VectorField(
              node.path("name").asText(),
              node.path("dimension").asInt(),
              Metric.valueOf(node.path("metric").asText()),
              readHnsw(node.path("hnsw")),
              readQuantization(node),
              node.has("storage") ? Storage.valueOf(node.path("storage").asText()) : Storage.AUTO,
              node.has("recallTarget")
                  ? Optional.of(new RecallTarget(node.path("recallTarget").asDouble()))
                  : Optional.empty(),
              ElementType.valueOf(node.path(ELEMENT_TYPE).asText(ElementType.FLOAT32.name())),
              node.path(NULLABLE).asBoolean(false),
              IndexType.valueOf(node.path(INDEX).asText(IndexType.AUTO.name())),
              Precision.valueOf(node.path(PRECISION).asText(Precision.FLOAT32.name()))));
    }
    List<SparseField> sparse = new ArrayList<>();
    for (JsonNode node : json.path("sparseFields")) {
      sparse.add(new SparseField(node.path("name").asText()));
    }
    IdType idType = IdType.valueOf(json.path("idType").asText());
    List<Attribute> attributes = readAttributes(json);
    Optional<String> version = Optional.ofNullable(json.path("versionField").textValue());
    return json.has(LAYOUT)
        ? new CollectionSchema(
            idType, fields, sparse, attributes, version, readLayout(json.path(LAYOUT)))
        : new CollectionSchema(idType, fields, sparse, attributes, version);
  }

  /**
   * The inverse of {@link #writeAttributes}; none where none were written.
   *
   * @throws IllegalArgumentException when a type in the JSON is not one of ours
   */
  public static List<Attribute> readAttributes(JsonNode json) {
    List<Attribute> attributes = new ArrayList<>();
    for (JsonNode node : json.path("attributes")) {
      attributes.add(
          new Attribute(
              node.path("name").asText(), readType(node), node.path(NULLABLE).asBoolean(true)));
    }
    return attributes;
  }

  private static boolean isOfVersion1(VectorField field) {
    return isAuto(field) && field.storage() == Storage.AUTO && field.recallTarget().isEmpty();
  }

  private static boolean isAuto(VectorField field) {
    return field.quantization().equals(Quantization.AUTO);
  }

  private static void write(HnswParameters hnsw, ObjectNode json) {
    json.put("m", hnsw.m());
    json.put("efConstruction", hnsw.efConstruction());
    json.put("efSearch", hnsw.efSearch());
    json.put("maxM", hnsw.maxM());
    json.put("maxM0", hnsw.maxM0());
    json.put("levelMultiplier", hnsw.levelMultiplier());
  }

  private static HnswParameters readHnsw(JsonNode json) {
    return new HnswParameters(
        json.path("m").asInt(),
        json.path("efConstruction").asInt(),
        json.path("efSearch").asInt(),
        json.path("maxM").asInt(),
        json.path("maxM0").asInt(),
        json.path("levelMultiplier").asDouble());
  }

  private static Quantization readQuantization(JsonNode field) {
    return field.has("quantization")
        ? new Quantization(
            Quantization.Scheme.valueOf(field.path("quantization").asText()),
            field.path("oversampling").asDouble())
        : Quantization.AUTO;
  }

  private static AttributeType readType(JsonNode json) {
    if (json.has(TYPE_NAME)) {
      return TypeText.parse(json.path(TYPE_NAME).asText());
    }
    return json.has("listOf")
        ? new ListType(ScalarType.valueOf(json.path("listOf").asText()))
        : ScalarType.valueOf(json.path("type").asText());
  }
}
