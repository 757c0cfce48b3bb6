package io.vicinal.api;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the records of a collection look like: the type of the key {@value #ID}, one or more vector
 * fields, sparse ones, and attributes. Immutable.
 *
 * @param idType the type of the primary key
 * @param vectorFields one or more; every record has a vector in each
 * @param sparseFields may be empty; a record may lack a vector in any
 * @param attributes may be empty; all are nullable
 * @param versionField the attribute, an integer or a timestamp, by which the newest state of a
 *     record is told, in whatever order its states arrive: the largest version wins, and of equal
 *     ones the last. A record without a value is older than all others. A delete has no version: it
 *     leaves nothing to compare with, so that an older state that comes after it is taken. Empty:
 *     the last wins
 */
public record CollectionSchema(
    IdType idType,
    List<VectorField> vectorFields,
    List<SparseField> sparseFields,
    List<Attribute> attributes,
    Optional<String> versionField) {
  /** The name of the primary key's column. */
  public static final String ID = "id";

  /** The types of attributes that can be the version. */
  public static final Set<AttributeType> VERSION_TYPES =
      Set.of(ScalarType.INT32, ScalarType.INT64, ScalarType.TIMESTAMP);

  /**
   * Refuses an empty list of vector fields, names that occur twice, and a version field that is no
   * integer or timestamp.
   */
  public CollectionSchema {
    vectorFields = List.copyOf(vectorFields);
    sparseFields = List.copyOf(sparseFields);
    attributes = List.copyOf(attributes);
    if (vectorFields.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "a schema without a vector field; expected one or more");
    }
    Set<String> seen = new HashSet<>();
    names(vectorFields, sparseFields, attributes)
        .filter(name -> !seen.add(name))
        .findFirst()
        .ifPresent(CollectionSchema::refuseDuplicate);
    if (versionField.isPresent()) {
      checkVersionField(versionField.get(), attributes);
    }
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

  /** The same schema with an attribute as version; see {@link #versionField}. */
  public CollectionSchema withVersionField(String attribute) {
    return new CollectionSchema(
        idType, vectorFields, sparseFields, attributes, Optional.of(attribute));
  }

  /**
   * The same schema with more attributes behind its own. One that it has already stays as it is.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if another field has one's name
   */
  public CollectionSchema withAttributes(List<Attribute> added) {
    for (Attribute attribute : added) {
      AttributeType present = findAttribute(attribute.name()).orElse(attribute).type();
      if (!present.equals(attribute.type())) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "attribute '%s' of type %s; expected another name, or %s, which it has"
                .formatted(attribute.name(), attribute.type(), present));
      }
    }
    List<Attribute> all = Stream.concat(attributes.stream(), added.stream()).distinct().toList();
    return new CollectionSchema(idType, vectorFields, sparseFields, all, versionField);
  }

  /** Whether this is an earlier schema, or what has become of it by {@link #withAttributes}. */
  public boolean continues(CollectionSchema earlier) {
    int kept = Math.min(attributes.size(), earlier.attributes.size());
    return idType == earlier.idType
        && vectorFields.equals(earlier.vectorFields)
        && sparseFields.equals(earlier.sparseFields)
        && versionField.equals(earlier.versionField)
        && attributes.subList(0, kept).equals(earlier.attributes);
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
    return attributes.stream().filter(attribute -> attribute.name().equals(name)).findFirst();
  }

  /**
   * The vector field of that name.
   *
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}, naming the fields that exist
   */
  public VectorField vectorField(String name) {
    return findVectorField(name)
        .orElseThrow(
            () ->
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
        .orElseThrow(
            () ->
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
        .orElseThrow(
            () ->
                new VicinalException(
                    ErrorCode.UNKNOWN_FIELD,
                    "no attribute '"
                        + name
                        + "'; the attributes are "
                        + attributes.stream().map(Attribute::name).toList()));
  }

  /**
   * The names of everything that a record may have: the id, vector fields, sparse ones, attributes.
   */
  public List<String> fieldNames() {
    return Stream.concat(Stream.of(ID), names(vectorFields, sparseFields, attributes)).toList();
  }

  /**
   * Refuses a record that does not fit.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, {@link ErrorCode#INVALID_VECTOR} or,
   *     for a vector or attribute that the schema lacks, {@link ErrorCode#UNKNOWN_FIELD}
   */
  public void check(VectorRecord record) {
    checkId(record.id());
    for (VectorField field : vectorFields) {
      if (!record.vectors().containsKey(field.name())) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            "record "
                + record.id()
                + " has no vector in field '"
                + field.name()
                + "'; every vector field needs one");
      }
    }
    checkFields(record);
  }

  /**
   * Refuses a patch that does not fit; see {@link Mutation.Patch}.
   *
   * @throws VicinalException as {@link #check} does
   */
  void checkPatch(VectorRecord changes, Set<String> removed) {
    checkId(changes.id());
    checkFields(changes);
    for (String name : removed) {
      if (findVectorField(name).isPresent()) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            "record "
                + changes.id()
                + " without a vector in field '"
                + name
                + "'; every vector field needs one");
      }
      if (findSparseField(name).isEmpty()) {
        attribute(name);
      }
      if (changes.attributes().containsKey(name) || changes.sparseVectors().containsKey(name)) {
        throw new VicinalException(
            ErrorCode.INVALID_RECORD,
            "a patch of record " + changes.id() + " both sets and removes '" + name + "'");
      }
    }
  }

  private void checkFields(VectorRecord record) {
    String owner = "record " + record.id();
    for (Map.Entry<String, DenseVector> vector : record.vectors().entrySet()) {
      vectorField(vector.getKey()).check(vector.getValue(), owner);
    }
    record.sparseVectors().keySet().forEach(this::sparseField);
    record.attributes().forEach((name, value) -> checkAttribute(owner, attribute(name), value));
  }

  /**
   * Refuses an id of the wrong type.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}
   */
  public void checkId(RecordId id) {
    if (id.type() != idType) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD, "id " + id + " is " + id.type() + "; expected " + idType);
    }
  }

  private static void checkAttribute(String owner, Attribute attribute, Object value) {
    if (!attribute.type().accepts(value)) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          owner
              + ", attribute '"
              + attribute.name()
              + "': "
              + value.getClass().getSimpleName()
              + " '"
              + value
              + "'; expected "
              + attribute.type()
              + (value instanceof String ? " (of text: well-formed Unicode)" : ""));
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

  private static void refuseDuplicate(String name) {
    throw new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "field name '" + name + "' occurs twice; names are unique");
  }
}
