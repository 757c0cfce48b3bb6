package io.vicinal.api;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A {@link Mutation.Patch} without an id, for {@link VectorCollection#patchWhere}.
 *
 * @param vectors new vectors, by field
 * @param sparseVectors new sparse vectors, by field
 * @param attributes new values, by attribute; none is null
 * @param removed the nullable fields that become null
 */
public record RecordPatch(
    Map<String, DenseVector> vectors,
    Map<String, SparseVector> sparseVectors,
    Map<String, Object> attributes,
    Set<String> removed) {
  /** Copies the maps and the set. */
  public RecordPatch {
    vectors = Map.copyOf(vectors);
    sparseVectors = Map.copyOf(sparseVectors);
    attributes = Map.copyOf(attributes);
    removed = Set.copyOf(removed);
  }

  /** A patch that sets attributes. */
  public static RecordPatch setting(Map<String, Object> attributes) {
    return new RecordPatch(Map.of(), Map.of(), attributes, Set.of());
  }

  /** This patch, making these fields null. */
  public RecordPatch removing(String... fields) {
    return new RecordPatch(vectors, sparseVectors, attributes, Set.copyOf(List.of(fields)));
  }

  /** This patch for one record. */
  public Mutation.Patch forRecord(RecordId id) {
    return new Mutation.Patch(
        new VectorRecord(id, vectors, sparseVectors, attributes), removed, Condition.NONE);
  }

  /**
   * Refuses a patch that is empty, changes the primary key or does not fit a schema.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, {@link ErrorCode#INVALID_VECTOR} or
   *     {@link ErrorCode#UNKNOWN_FIELD}
   */
  public void check(CollectionSchema schema) {
    List<String> fields =
        Stream.of(vectors.keySet(), sparseVectors.keySet(), attributes.keySet(), removed)
            .flatMap(Set::stream)
            .toList();
    if (fields.isEmpty() || Set.copyOf(fields).size() < fields.size()) {
      throw invalid("a patch of the fields " + fields + "; expected one or more, each once");
    }
    for (String name : fields) {
      if (name.equals(schema.idColumn()) || schema.key().names().contains(name)) {
        throw invalid("a patch of '" + name + "'; expected fields outside the primary key");
      }
    }
    vectors.forEach(
        (name, vector) -> schema.vectorField(name).checkStored(vector.components(), "patch"));
    sparseVectors.keySet().forEach(schema::sparseField);
    attributes.forEach((name, value) -> checkValue(schema.attribute(name), value));
    removed.forEach(name -> checkNullable(schema, name));
  }

  private static void checkValue(Attribute attribute, Object value) {
    String fault = ValueRules.fault(attribute.type(), value);
    if (fault != null) {
      throw invalid("patch, attribute '" + attribute.name() + "': " + fault);
    }
  }

  private static void checkNullable(CollectionSchema schema, String name) {
    boolean nullable =
        schema.findSparseField(name).isPresent()
            || schema
                .findVectorField(name)
                .map(VectorField::nullable)
                .orElseGet(() -> schema.attribute(name).nullable());
    if (!nullable) {
      throw invalid("a patch removes '" + name + "', which is not nullable; expected a value");
    }
  }

  private static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_RECORD, message);
  }
}
