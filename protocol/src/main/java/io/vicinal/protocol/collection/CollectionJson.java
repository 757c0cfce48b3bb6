package io.vicinal.protocol.collection;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.CollectionSpec;
import io.vicinal.api.ElementType;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.HnswParameters;
import io.vicinal.api.IdType;
import io.vicinal.api.IndexType;
import io.vicinal.api.Metric;
import io.vicinal.api.Precision;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Quantization;
import io.vicinal.api.Quantization.Scheme;
import io.vicinal.api.SearchEffort.RecallTarget;
import io.vicinal.api.SparseField;
import io.vicinal.api.Storage;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TableLayout;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.SharingRules;
import io.vicinal.protocol.json.Required;
import io.vicinal.protocol.json.SchemaCost;
import io.vicinal.protocol.json.TypeNames;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The JSON form of the definition from which a collection is created:
 *
 * <pre>{@code
 * {"name": "glosses", "shards": 1, "id": "int64",
 *  "vectors": {"embedding": {"dimension": 384, "metric": "cosine", "hnsw": {"m": 16}}},
 *  "sparse": {"words": {"metric": "dot"}},
 *  "attributes": {"title": "string", "tags": "list<string>"}}
 * }</pre>
 *
 * <p>The order of the keys under {@code vectors}, {@code sparse} and {@code attributes} is the
 * order of the fields. A table with another key, order of columns or constraints says so:
 *
 * <pre>{@code
 * {"name": "chunks", "primaryKey": ["doc", "chunk"], "columns": ["doc", "chunk", "v", "lang"],
 *  "vectors": {"v": {"dimension": 3, "metric": "dot", "nullable": true}},
 *  "attributes": {"doc": "string", "chunk": "int32", "lang": "varchar(2)"}, "notNull": ["lang"]}
 * }</pre>
 *
 * @param name the collection's name
 * @param shards 1 if absent
 * @param id the type of a key that is not among the attributes; int64 if absent
 * @param vectors by name; at least one
 * @param sparse sparse vector fields by name; none if absent
 * @param attributes types by name; none if absent
 * @param versionField see {@link CollectionSchema}; none if absent
 * @param primaryKey the key's columns: attributes, or one other name; {@code id} if absent
 * @param columns the declared order; key, vectors, sparse ones and attributes if absent
 * @param notNull the attributes that every record has
 * @param comments by the name of the column
 * @param properties of the table
 * @param partitionKey see {@link CollectionSchema#partitionKey}; none if absent
 * @param text text indexes by the names of string attributes. A collection keeps and describes them
 *     as properties
 * @param shared whether the segments are built once and passed through an object store. A
 *     collection keeps and describes that as a property
 */
public record CollectionJson(
    String name,
    @Nullable Integer shards,
    @Nullable IdType id,
    Map<String, VectorFieldJson> vectors,
    @Nullable Map<String, SparseFieldJson> sparse,
    @Nullable Map<String, AttributeType> attributes,
    @Nullable String versionField,
    @Nullable List<String> primaryKey,
    @Nullable List<String> columns,
    @Nullable List<String> notNull,
    @Nullable Map<String, String> comments,
    @Nullable Map<String, String> properties,
    @Nullable String partitionKey,
    @Nullable Map<String, TextFieldJson> text,
    @Nullable Boolean shared) {

  /** Refuses a JSON object without name or vectors, and fields that are null. */
  public CollectionJson {
    name = Required.present(name, "name");
    vectors = Required.values(vectors, "vectors");
    sparse = sparse == null ? null : Required.values(sparse, "sparse");
    attributes = attributes == null ? null : Required.values(attributes, "attributes");
    primaryKey = primaryKey == null ? null : Required.elements(primaryKey, "primaryKey");
    columns = columns == null ? null : Required.elements(columns, "columns");
    notNull = notNull == null ? null : Required.elements(notNull, "notNull");
    comments = comments == null ? null : Required.values(comments, "comments");
    properties = properties == null ? null : Required.values(properties, "properties");
    text = text == null ? null : Required.values(text, "text");
  }

  /** The JSON form of a collection, with every default spelled out that the first release knew. */
  public static CollectionJson of(CollectionSpec spec) {
    return of(spec.name(), spec.shards(), spec.schema());
  }

  /** The JSON form of a schema for a collection of any number of shards. */
  public static CollectionJson of(String name, CollectionSchema schema) {
    return of(name, null, schema);
  }

  private static CollectionJson of(String name, @Nullable Integer shards, CollectionSchema schema) {
    Map<String, VectorFieldJson> vectors = new LinkedHashMap<>();
    for (VectorField field : schema.vectorFields()) {
      vectors.put(field.name(), VectorFieldJson.of(field));
    }
    Map<String, SparseFieldJson> sparse = new LinkedHashMap<>();
    for (SparseField field : schema.sparseFields()) {
      sparse.put(field.name(), new SparseFieldJson(Metric.DOT));
    }
    Map<String, AttributeType> attributes = new LinkedHashMap<>();
    for (Attribute attribute : schema.attributes()) {
      attributes.put(attribute.name(), attribute.type());
    }
    TableLayout layout = schema.layout();
    List<String> key = layout.key().names();
    List<String> notNull =
        schema.attributes().stream()
            .filter(attribute -> !attribute.nullable() && !key.contains(attribute.name()))
            .map(Attribute::name)
            .toList();
    boolean plain = schema.hasPlainLayout();
    return new CollectionJson(
        name,
        shards,
        schema.idType(),
        vectors,
        // Clients that know no sparse fields refuse a JSON object with the key.
        sparse.isEmpty() ? null : sparse,
        attributes,
        schema.versionField().orElse(null),
        plain ? null : key,
        plain ? null : layout.order(),
        notNull.isEmpty() ? null : notNull,
        layout.comments().isEmpty() ? null : layout.comments(),
        layout.properties().isEmpty() ? null : layout.properties(),
        layout.partitionKey().orElse(null),
        null,
        null);
  }

  /**
   * This JSON object for the clients of releases 0.1 and 0.2, which refuse the keys {@code index}
   * and {@code precision}. Neither changes the records that a client sends or gets.
   */
  public CollectionJson withoutNewSettings() {
    return withVectors((field, document) -> document.with(null, null));
  }

  /** The inverse of that: a field without these keys gets what it has in a schema. */
  public CollectionJson withNewSettingsOf(CollectionSchema present) {
    return withVectors((field, document) ->
        present
            .findVectorField(field)
            .map(known ->
                document.with(
                    Objects.requireNonNullElse(document.index(), known.index()),
                    Objects.requireNonNullElse(document.precision(), known.precision())))
            .orElse(document));
  }

  private CollectionJson withVectors(BiFunction<String, VectorFieldJson, VectorFieldJson> change) {
    Map<String, VectorFieldJson> changed = new LinkedHashMap<>(vectors);
    changed.replaceAll(change);
    return new CollectionJson(
        name,
        shards,
        id,
        changed,
        sparse,
        attributes,
        versionField,
        primaryKey,
        columns,
        notNull,
        comments,
        properties,
        partitionKey,
        text,
        shared);
  }

  /**
   * As {@link #toSpec()}, for a node that is to create or alter the collection.
   *
   * @param requireStore throws if the node has no store. It runs for the key {@code shared}, but
   *     not for the property, which earlier releases took from any client
   */
  public CollectionSpec toSpec(Runnable requireStore) {
    CollectionSpec spec = toSpec();
    if (Boolean.TRUE.equals(shared)) {
      requireStore.run();
    }
    return spec;
  }

  /** What the JSON object describes; ranges are checked here. */
  public CollectionSpec toSpec() {
    SchemaCost.chargeShards(
        vectors.size() + (sparse == null ? 0 : sparse.size()),
        attributes == null ? 0 : attributes.size(),
        shards == null ? 1 : shards);
    List<String> key = primaryKey == null ? List.of(CollectionSchema.ID) : primaryKey;
    CollectionSchema schema = CollectionSchema.ofTable(tableColumns(key), key);
    if (id != null && id != schema.idType()) {
      throw Invalid.argument(
          "id %s with the primary key %s, whose ids are %s; leave it out"
              .formatted(TypeNames.ofConstant(id), key, TypeNames.ofConstant(schema.idType())));
    }
    schema =
        schema.withLayout(
            new TableLayout(
                schema.key(),
                columns == null ? schema.layout().order() : columns,
                comments == null ? Map.of() : comments,
                allProperties(),
                Optional.ofNullable(partitionKey)));
    if (versionField != null) {
      schema = schema.withVersionField(versionField);
    }
    if (text != null) {
      for (Map.Entry<String, TextFieldJson> index : text.entrySet()) {
        schema = schema.withTextField(index.getValue().toField(index.getKey()));
      }
    }
    for (Map.Entry<String, VectorFieldJson> field : vectors.entrySet()) {
      schema = field.getValue().declareIn(schema, field.getKey());
    }
    return new CollectionSpec(name, schema, shards == null ? 1 : shards);
  }

  private Map<String, String> allProperties() {
    Map<String, String> all = new LinkedHashMap<>(properties == null ? Map.of() : properties);
    String given = all.get(SharingRules.PROPERTY);
    if (shared != null && given != null && !given.equalsIgnoreCase(shared.toString())) {
      throw Invalid.argument(
          "shared is %s, but the property '%s' is '%s'; leave one out"
              .formatted(shared, SharingRules.PROPERTY, given));
    }
    if (Boolean.TRUE.equals(shared)) {
      all.putIfAbsent(SharingRules.PROPERTY, "true");
    }
    return all;
  }

  private List<TableColumn> tableColumns(List<String> key) {
    Map<String, AttributeType> types = attributes == null ? Map.of() : attributes;
    List<String> required = notNull == null ? List.of() : notNull;
    if (!types.keySet().containsAll(required)) {
      throw Invalid.argument(
          "notNull " + required + "; expected some of the attributes " + types.keySet());
    }
    List<TableColumn> all = new ArrayList<>();
    if (primaryKey == null || (key.size() == 1 && !types.containsKey(key.get(0)))) {
      all.addAll(PrimaryKey.of(key.get(0), id == null ? IdType.INT64 : id).columns());
    }
    vectors.forEach((field, document) -> all.add(document.toField(field)));
    if (sparse != null) {
      sparse.keySet().forEach(field -> all.add(new SparseField(field)));
    }
    types.forEach((field, type) -> all.add(new Attribute(field, type, !required.contains(field))));
    return all;
  }

  /**
   * A vector field as JSON.
   *
   * @param dimension number of components
   * @param metric cosine, euclidean, dot or manhattan
   * @param hnsw parameters of the index; the defaults if absent
   * @param quantization what a search walks on; auto if absent
   * @param oversampling see {@link Quantization}; its default if absent
   * @param storage where searches find the vectors; auto if absent
   * @param recallTarget see {@link VectorField}; none if absent
   * @param elementType the declared type of the components; float32 if absent
   * @param nullable whether a record may lack the vector; if absent, whether there is a source
   * @param index the kind of index; auto if absent
   * @param precision in which components are stored; float32 if absent
   * @param source the column of an {@link EmbeddingSource}. A collection keeps and describes this
   *     key and the next two as properties, which clients of all releases read
   * @param model that embeds the source; if absent, the one that the properties name, or else the
   *     built-in one
   * @param splitter splits the source of each document into chunks; none if absent
   */
  public record VectorFieldJson(
      Integer dimension,
      Metric metric,
      @Nullable HnswJson hnsw,
      @Nullable Scheme quantization,
      @Nullable Double oversampling,
      @Nullable Storage storage,
      @Nullable Double recallTarget,
      @Nullable ElementType elementType,
      @Nullable Boolean nullable,
      @Nullable IndexType index,
      @Nullable Precision precision,
      @Nullable String source,
      @Nullable String model,
      @Nullable SplitterJson splitter) {

    /** Refuses a JSON object without dimension or metric. */
    public VectorFieldJson {
      dimension = Required.present(dimension, "dimension");
      metric = Required.present(metric, "metric");
      if (model != null || splitter != null) {
        source = Required.present(source, "source");
      }
    }

    /** The JSON form of a field. */
    public static VectorFieldJson of(VectorField field) {
      Quantization codes = field.quantization();
      // Clients that know no quantization refuse a JSON object with the keys.
      return new VectorFieldJson(
          field.dimension(),
          field.metric(),
          HnswJson.of(field.hnsw()),
          codes.scheme() == Scheme.AUTO ? null : codes.scheme(),
          codes.oversampling() == Quantization.DEFAULT_OVERSAMPLING ? null : codes.oversampling(),
          field.storage() == Storage.AUTO ? null : field.storage(),
          field.recallTarget().map(RecallTarget::recall).orElse(null),
          field.elementType() == ElementType.FLOAT32 ? null : field.elementType(),
          field.nullable() ? Boolean.TRUE : null,
          field.index() == IndexType.AUTO ? null : field.index(),
          field.precision() == Precision.FLOAT32 ? null : field.precision(),
          null,
          null,
          null);
    }

    /** The field of that name; ranges are checked here. */
    public VectorField toField(String name) {
      HnswParameters parameters = hnsw == null ? HnswParameters.DEFAULT : hnsw.toParameters();
      return new VectorField(
          name,
          dimension,
          metric,
          parameters,
          toQuantization(),
          storage == null ? Storage.AUTO : storage,
          Optional.ofNullable(recallTarget).map(RecallTarget::new),
          elementType == null ? ElementType.FLOAT32 : elementType,
          nullable == null ? source != null : nullable,
          index == null ? IndexType.AUTO : index,
          precision == null ? Precision.FLOAT32 : precision);
    }

    /** The declaration of the field of that name, with a default for its model. */
    Optional<EmbeddingSource> toSource(String field, String defaultModel) {
      return Optional.ofNullable(source)
          .map(column ->
              new EmbeddingSource(field, column, Objects.requireNonNullElse(model, defaultModel)));
    }

    private CollectionSchema declareIn(CollectionSchema schema, String field) {
      Optional<EmbeddingSource> declared =
          toSource(
              field, EmbeddingModel.nameIn(schema, field).orElse(EmbeddingSource.BUILT_IN_MODEL));
      if (declared.isEmpty()) {
        return schema;
      }
      CollectionSchema next = declared.get().applyTo(schema);
      if (splitter == null) {
        return next;
      }
      if (schema.layout().properties().keySet().stream().anyMatch(ChunkingProperties::isSetting)) {
        throw Invalid.argument(
            ("Cannot give '%s' a splitter: another field or the properties 'chunking.*' have"
                    + " one; leave one out, since all fields share the chunks")
                .formatted(field));
      }
      return splitter.toChunking(declared.get()).applyTo(next);
    }

    private VectorFieldJson with(
        @Nullable IndexType otherIndex, @Nullable Precision otherPrecision) {
      return new VectorFieldJson(
          dimension,
          metric,
          hnsw,
          quantization,
          oversampling,
          storage,
          recallTarget,
          elementType,
          nullable,
          otherIndex,
          otherPrecision,
          source,
          model,
          splitter);
    }

    private Quantization toQuantization() {
      return new Quantization(
          quantization == null ? Scheme.AUTO : quantization,
          oversampling == null ? Quantization.DEFAULT_OVERSAMPLING : oversampling);
    }
  }

  /**
   * A sparse vector field as JSON.
   *
   * @param metric dot, the only one, which may be absent
   */
  public record SparseFieldJson(@Nullable Metric metric) {
    /** Refuses another metric. */
    public SparseFieldJson {
      if (metric != null && metric != Metric.DOT) {
        throw Invalid.argument(
            "metric " + TypeNames.ofConstant(metric) + " of a sparse vector field; expected dot");
      }
    }
  }

  /**
   * HNSW parameters as JSON; each absent one takes its default, which for maxM, maxM0 and
   * levelMultiplier follows from m.
   *
   * @param m see {@link HnswParameters}, as for the others
   * @param efConstruction width of the search while building
   * @param efSearch width of the search at query time
   * @param maxM greatest degree on upper layers
   * @param maxM0 greatest degree on the ground layer
   * @param levelMultiplier normalisation of the level draw
   */
  public record HnswJson(
      @Nullable Integer m,
      @Nullable Integer efConstruction,
      @Nullable Integer efSearch,
      @Nullable Integer maxM,
      @Nullable Integer maxM0,
      @Nullable Double levelMultiplier) {

    static HnswJson of(HnswParameters hnsw) {
      return new HnswJson(
          hnsw.m(),
          hnsw.efConstruction(),
          hnsw.efSearch(),
          hnsw.maxM(),
          hnsw.maxM0(),
          hnsw.levelMultiplier());
    }

    HnswParameters toParameters() {
      HnswParameters defaults = HnswParameters.DEFAULT;
      int chosenM = m == null ? defaults.m() : m;
      HnswParameters derived =
          HnswParameters.of(
              chosenM,
              efConstruction == null
                  ? Math.max(chosenM, defaults.efConstruction())
                  : efConstruction,
              efSearch == null ? defaults.efSearch() : efSearch);
      return new HnswParameters(
          chosenM,
          derived.efConstruction(),
          derived.efSearch(),
          maxM == null ? derived.maxM() : maxM,
          maxM0 == null ? derived.maxM0() : maxM0,
          levelMultiplier == null ? derived.levelMultiplier() : levelMultiplier);
    }
  }
}
