package io.vicinal.api;

import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.api.internal.rules.TombstoneRules;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the records of a collection look like, and the table that they make. Immutable.
 *
 * <p>There are two views. <em>Storage</em> has the id, then vector fields, sparse ones and
 * attributes: see {@link #fieldNames}. The <em>table</em> has the {@link #columns} as they were
 * declared, among them those of the {@link PrimaryKey}, and does not show an id that is derived.
 *
 * @param idType the type of the ids
 * @param vectorFields one or more
 * @param sparseFields may be empty; a record may lack a vector in any
 * @param attributes may be empty; the columns of a derived key are among them
 * @param versionField the attribute, an integer or a timestamp, by which the newest state of a
 *     record is told, in whatever order its states arrive: the largest version wins, and of equal
 *     ones the last. A record without a value is older than all others. A delete has no version
 *     unless there is a {@link #tombstoneRetention}. One without leaves nothing to compare with, so
 *     that an older state that comes after it is taken. Empty: the last wins
 * @param layout keys, order of the columns, comments and properties
 */
public record CollectionSchema(
    IdType idType,
    List<VectorField> vectorFields,
    List<SparseField> sparseFields,
    List<Attribute> attributes,
    Optional<String> versionField,
    TableLayout layout) {
  /** The name of the key's column unless a table declares another; see {@link #idColumn}. */
  public static final String ID = "id";

  /** The types of attributes that can be the version. */
  public static final Set<AttributeType> VERSION_TYPES =
      Set.of(ScalarType.INT32, ScalarType.INT64, ScalarType.TIMESTAMP);

  /**
   * Refuses an empty list of vector fields, names that occur twice, a version field that is no
   * integer or timestamp, and a layout of other columns.
   */
  public CollectionSchema {
    vectorFields = List.copyOf(vectorFields);
    sparseFields = List.copyOf(sparseFields);
    attributes = List.copyOf(attributes);
    if (vectorFields.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "a schema without a vector field; expected one or more");
    }
    checkLayout(layout, idType, attributes, names(vectorFields, sparseFields, attributes));
    if (versionField.isPresent()) {
      checkVersionField(versionField.get(), attributes);
    }
    if (layout.partitionKey().isPresent()) {
      checkPartitionKey(layout.partitionKey().get(), layout.key(), attributes, versionField);
    }
  }

  /** A schema whose key is the column {@value #ID}, and whose table has the order of storage. */
  public CollectionSchema(
      IdType idType,
      List<VectorField> vectorFields,
      List<SparseField> sparseFields,
      List<Attribute> attributes,
      Optional<String> versionField) {
    this(
        idType,
        vectorFields,
        sparseFields,
        attributes,
        versionField,
        plainLayout(idType, names(vectorFields, sparseFields, attributes)));
  }

  /** A schema whose records have no version. */
  public CollectionSchema(
      IdType idType,
      List<VectorField> vectorFields,
      List<SparseField> sparseFields,
      List<Attribute> attributes) {
    this(idType, vectorFields, sparseFields, attributes, Optional.empty());
  }

  /** A schema without sparse fields. */
  public CollectionSchema(
      IdType idType, List<VectorField> vectorFields, List<Attribute> attributes) {
    this(idType, vectorFields, List.of(), attributes);
  }

  /**
   * The schema of a table.
   *
   * @param columns in their declared order
   * @param key the names of attributes among them, as {@link PrimaryKey#resolve} finds them; these
   *     become NOT NULL
   */
  public static CollectionSchema ofTable(List<? extends TableColumn> columns, List<String> key) {
    List<String> order = columns.stream().map(TableColumn::name).toList();
    List<Attribute> declared = ofKind(Attribute.class, columns);
    PrimaryKey primary =
        new PrimaryKey(key.stream().map(name -> keyColumn(name, declared)).toList());
    List<Attribute> attributes =
        declared.stream()
            .filter(each -> primary.isDerived() || !key.contains(each.name()))
            .map(each -> key.contains(each.name()) ? each.notNull() : each)
            .toList();
    return new CollectionSchema(
        primary.idType(),
        ofKind(VectorField.class, columns),
        ofKind(SparseField.class, columns),
        attributes,
        Optional.empty(),
        new TableLayout(primary, order, Map.of(), Map.of()));
  }

  /**
   * For how long a {@linkplain Mutation.Delete#version delete with a version} is remembered; empty
   * if such deletes are refused. It is the property {@code tombstone-retention} of the table.
   */
  public Optional<Duration> tombstoneRetention() {
    return TombstoneRules.retention(this);
  }

  /**
   * The same schema with a {@link #tombstoneRetention}.
   *
   * @param time a second to ten years
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} also without a version field
   */
  public CollectionSchema withTombstoneRetention(Duration time) {
    Map<String, String> properties = new HashMap<>(layout.properties());
    properties.put(TombstoneRules.PROPERTY, time.toString());
    CollectionSchema schema = withLayout(layout.withProperties(properties));
    TombstoneRules.checkProperty(schema);
    return schema;
  }

  /**
   * The same schema with a text index, in place of any other on its attribute.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} unless that is a string
   */
  public CollectionSchema withTextField(TextField field) {
    return withLayout(layout.withProperties(TextProperties.with(this, field)));
  }

  /**
   * The text index of an attribute.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD} if it has none, {@link
   *     ErrorCode#INVALID_ARGUMENT} if its properties are wrong
   */
  public TextField textField(String name) {
    return TextProperties.read(this, name);
  }

  /** The same schema with an attribute as version; see {@link #versionField}. */
  public CollectionSchema withVersionField(String attribute) {
    return new CollectionSchema(
        idType, vectorFields, sparseFields, attributes, Optional.of(attribute), layout);
  }

  /** The same schema with a column as {@link #partitionKey}. */
  public CollectionSchema withPartitionKey(String column) {
    return withLayout(layout.withPartitionKey(column));
  }

  /** The same schema with another order of columns, other comments or other properties. */
  public CollectionSchema withLayout(TableLayout other) {
    return new CollectionSchema(
        idType, vectorFields, sparseFields, attributes, versionField, other);
  }

  /** As {@link #withColumns}. */
  public CollectionSchema withAttributes(List<Attribute> added) {
    return withColumns(added);
  }

  /**
   * The same schema with more nullable attributes or vector fields, as the last columns of the
   * table. One that it has already stays as it is.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if another column has one's name,
   *     or as {@link #checkContinues} does
   */
  public CollectionSchema withColumns(List<? extends TableColumn> added) {
    return SchemaEvolution.withColumns(this, added);
  }

  /**
   * Whether it would change nothing to alter a collection from the other schema to this one: they
   * are equal, and no field has another storage, as {@linkplain VectorField#equals equal ones} may.
   */
  public boolean isIdenticalTo(CollectionSchema other) {
    return equals(other)
        && vectorFields.stream()
            .allMatch(field -> field.storage() == other.vectorField(field.name()).storage());
  }

  /**
   * Whether this is an earlier schema, or what has become of it by {@link #withColumns} and {@link
   * #withLayout}.
   */
  public boolean continues(CollectionSchema earlier) {
    return SchemaEvolution.obstacle(this, earlier).isEmpty();
  }

  /**
   * Refuses this schema unless it {@link #continues} an earlier one.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}, naming the column
   */
  public void checkContinues(CollectionSchema earlier) {
    Optional<String> obstacle = SchemaEvolution.obstacle(this, earlier);
    if (obstacle.isPresent()) {
      throw new VicinalException(ErrorCode.INVALID_ARGUMENT, obstacle.get());
    }
  }

  /** The primary key. */
  public PrimaryKey key() {
    return layout.key();
  }

  /**
   * The column whose value decides the shard of a record, in place of the id. A filter that names
   * its values asks only their shards. It has a type that a primary key can have, and is fixed when
   * the collection is created.
   */
  public Optional<String> partitionKey() {
    return layout.partitionKey();
  }

  /**
   * Whether there is a partition key outside the primary key, so that a write can move a record to
   * another shard. Its id stays unique; for that, every write and every read by id goes to all
   * shards.
   */
  public boolean hasMutablePartitionKey() {
    return partitionKey().isPresent() && !key().names().contains(partitionKey().get());
  }

  /** The columns of the table in their declared order; those of the key are attributes here. */
  public List<TableColumn> columns() {
    Map<String, TableColumn> byName = new HashMap<>();
    // No streams: every request over REST asks for them.
    for (List<? extends TableColumn> kind :
        List.of(key().columns(), vectorFields, sparseFields, attributes)) {
      for (TableColumn column : kind) {
        byName.put(column.name(), column);
      }
    }
    List<TableColumn> columns = new ArrayList<>(byName.size());
    for (String name : layout.order()) {
      columns.add(byName.get(name));
    }
    return Collections.unmodifiableList(columns);
  }

  /**
   * The name of the stored column with the ids: that of the key's column, or the system column
   * {@code _id} if they are derived.
   */
  public String idColumn() {
    return key().isDerived() ? systemColumn("_id") : key().columns().get(0).name();
  }

  /**
   * What a column that the database adds, such as {@code _distance}, is called beside this table's:
   * it gets one more underscore in front for as long as the table has a column of its name.
   */
  public String systemColumn(String name) {
    String free = name;
    while (layout.order().contains(free)) {
      free = "_" + free;
    }
    return free;
  }

  /** Whether a name is taken by a column that the collection stores beside the table's. */
  public boolean isSystemName(String name) {
    return SchemaEvolution.systemNames(this).contains(name) && !layout.order().contains(name);
  }

  /** Whether the key is {@value #ID}, the order that of storage, and nothing else is declared. */
  public boolean hasPlainLayout() {
    return layout.equals(plainLayout(idType, names(vectorFields, sparseFields, attributes)));
  }

  /** The vector field of that name, if there is one. */
  public Optional<VectorField> findVectorField(String name) {
    // Every search asks for it, more than once.
    for (VectorField field : vectorFields) {
      if (field.name().equals(name)) {
        return Optional.of(field);
      }
    }
    return Optional.empty();
  }

  /** The sparse field of that name, if there is one. */
  public Optional<SparseField> findSparseField(String name) {
    return sparseFields.stream().filter(field -> field.name().equals(name)).findFirst();
  }

  /** The attribute of that name, if there is one. */
  public Optional<Attribute> findAttribute(String name) {
    for (Attribute attribute : attributes) {
      if (attribute.name().equals(name)) {
        return Optional.of(attribute);
      }
    }
    return Optional.empty();
  }

  /**
   * The vector field of that name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the fields that exist
   */
  public VectorField vectorField(String name) {
    return findVectorField(name)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "no vector field '"
                    + name
                    + "'; the vector fields are "
                    + vectorFields.stream().map(VectorField::name).toList()));
  }

  /**
   * The sparse field of that name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the sparse fields that exist
   */
  public SparseField sparseField(String name) {
    return findSparseField(name)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "no sparse vector field '"
                    + name
                    + "'; the sparse vector fields are "
                    + sparseFields.stream().map(SparseField::name).toList()));
  }

  /**
   * The attribute of that name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the attributes that exist
   */
  public Attribute attribute(String name) {
    return findAttribute(name)
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.UNKNOWN_FIELD,
                "no attribute '"
                    + name
                    + "'; the attributes are "
                    + attributes.stream().map(each -> quotedIfOdd(each.name())).toList()));
  }

  /** So that a name with a comma or a space reads as one. */
  private static String quotedIfOdd(String name) {
    return name.matches("\\w+") ? name : '"' + name.replace("\"", "\"\"") + '"';
  }

  /**
   * The names of the stored columns: the {@link #idColumn}, vector fields, sparse ones, attributes.
   */
  public List<String> fieldNames() {
    return Stream.concat(Stream.of(idColumn()), names(vectorFields, sparseFields, attributes))
        .toList();
  }

  /**
   * Refuses a record that does not fit. It may leave the columns of a derived key to its id.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, {@link ErrorCode#INVALID_VECTOR} or,
   *     for a vector or attribute that the schema lacks, {@link ErrorCode#UNKNOWN_FIELD}
   */
  public void check(VectorRecord record) {
    RecordRules.checkRecord(this, record);
  }

  /**
   * Refuses an id of the wrong type, and one that no values of a derived key make.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public void checkId(RecordId id) {
    RecordRules.checkId(this, id);
  }

  /**
   * Refuses values of the key's columns that do not make that id.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public void checkKey(RecordId id, List<?> values) {
    if (!key().id(values).equals(id)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          "record %s has %s in its key columns %s; expected the values of its id"
              .formatted(id, values, key().names()));
    }
  }

  /** The record with those columns of a derived key that it lacks, taken from its id. */
  public VectorRecord withKeyColumns(VectorRecord record) {
    return RecordRules.withKeyColumns(this, record);
  }

  static <T> List<T> ofKind(Class<T> kind, List<? extends TableColumn> columns) {
    return columns.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private static Attribute keyColumn(String name, List<Attribute> attributes) {
    return attributes.stream()
        .filter(attribute -> attribute.name().equals(name))
        .findFirst()
        .orElseThrow(() ->
            new VicinalException(
                ErrorCode.INVALID_ARGUMENT,
                "primary key column '%s'; expected one of %s"
                    .formatted(name, attributes.stream().map(Attribute::name).toList())));
  }

  private static TableLayout plainLayout(IdType idType, Stream<String> fields) {
    List<String> order = Stream.concat(Stream.of(ID), fields).toList();
    return new TableLayout(PrimaryKey.of(ID, idType), order, Map.of(), Map.of());
  }

  private static void checkLayout(
      TableLayout layout, IdType idType, List<Attribute> attributes, Stream<String> fields) {
    PrimaryKey key = layout.key();
    Set<String> columns = new LinkedHashSet<>(key.isDerived() ? List.of() : key.names());
    for (String name : fields.toList()) {
      if (!columns.add(name)) {
        throw duplicate(name);
      }
    }
    if (layout.order().size() != columns.size() || !columns.equals(Set.copyOf(layout.order()))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the columns " + layout.order() + "; expected each of " + columns + " once");
    }
    if (key.idType() != idType || (key.isDerived() && !attributes.containsAll(key.columns()))) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "primary key %s with ids of type %s; expected %s, and its columns as NOT NULL attributes"
              .formatted(key.names(), idType, key.idType()));
    }
  }

  private static Stream<String> names(
      List<VectorField> vectorFields, List<SparseField> sparseFields, List<Attribute> attributes) {
    return Stream.of(
            vectorFields.stream().map(VectorField::name),
            sparseFields.stream().map(SparseField::name),
            attributes.stream().map(Attribute::name))
        .flatMap(each -> each);
  }

  private static void checkVersionField(String name, List<Attribute> attributes) {
    List<String> possible =
        attributes.stream()
            .filter(attribute -> VERSION_TYPES.contains(attribute.type()))
            .map(Attribute::name)
            .toList();
    if (!possible.contains(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "version field '"
              + name
              + "'; expected an attribute of type int32, int64 or timestamp, which are "
              + possible);
    }
  }

  private static void checkPartitionKey(
      String name, PrimaryKey key, List<Attribute> attributes, Optional<String> versionField) {
    List<String> possible =
        Stream.concat(key.columns().stream(), attributes.stream())
            .filter(column -> KeyText.supports(column.type()))
            .map(Attribute::name)
            .distinct()
            .toList();
    if (!possible.contains(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("partition key '%s'; expected one integer, decimal, string, UUID, date, time, timestamp,"
                  + " boolean or binary column, which are %s")
              .formatted(name, possible));
    }
    if (versionField.isPresent() && !key.names().contains(name)) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          ("partition key '%s' outside the primary key %s, with the version field '%s'; versions"
                  + " are compared within a shard, so add the partition key to the primary key")
              .formatted(name, key.names(), versionField.get()));
    }
  }

  static VicinalException duplicate(String name) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "field name '" + name + "' occurs twice; names are unique");
  }
}
