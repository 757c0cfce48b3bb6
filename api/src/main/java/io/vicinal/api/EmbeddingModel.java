package io.vicinal.api;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The model whose vectors a field holds. Vectors of two models cannot be compared, even if they
 * have one dimension, so a collection keeps the name in its property {@code embedding.FIELD.model}.
 *
 * @param name a plain one, or {@code LABEL@FINGERPRINT}: of that only the fingerprint tells models
 *     apart
 * @param dimension of its vectors
 */
public record EmbeddingModel(String name, int dimension) {
  /** The name of the property that has the model of a vector field. */
  public static String property(String field) {
    return "embedding." + field + ".model";
  }

  /** The name of the model of a vector field, if the collection keeps one. */
  public static Optional<String> nameIn(CollectionSchema schema, String field) {
    return Optional.ofNullable(schema.layout().properties().get(property(field)));
  }

  /**
   * Refuses a field that is no dense vector of this dimension, or that has another model.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public void check(CollectionSchema schema, String field) {
    Optional<VectorField> found = schema.findVectorField(field);
    if (found.isEmpty()) {
      throw refused(
          "no vector field '%s' to embed into; expected one of %s"
              .formatted(field, schema.vectorFields().stream().map(VectorField::name).toList()));
    }
    if (found.get().dimension() != dimension) {
      throw refused(
          "vector field '%s' has dimension %d; expected the %d of model '%s', or another model"
              .formatted(field, found.get().dimension(), dimension, name));
    }
    String kept = nameIn(schema, field).orElse(name);
    if (!isSame(kept, name)) {
      throw refused(
          ("vector field '%s' holds vectors of model '%s', not of '%s'; expected that model, or"
                  + " another field. If both give the same vectors, %s")
              .formatted(field, kept, name, advice(field)));
    }
  }

  /**
   * Makes this the model of a field that has neither a model nor vectors yet, which takes the role
   * {@code admin}. Changes nothing if the field has this model. Of two models that are registered
   * at once, one is refused.
   *
   * @return the collection's schema, with the property
   * @throws VicinalException as {@link #check} and {@link VectorDatabase#alterCollection} do;
   *     {@link ErrorCode#INVALID_CONFIGURATION} also if the field has vectors of an unknown model
   */
  public CollectionSchema register(VectorDatabase database, String collection, String field) {
    VectorCollection records = database.collection(collection);
    check(records.schema(), field);
    if (nameIn(records.schema(), field).isPresent()) {
      return records.schema();
    }
    boolean filled = hasVectors(records, field);
    // Read after the search: who wrote those vectors may have named its model just before.
    CollectionSchema schema = database.collection(collection).schema();
    check(schema, field);
    if (nameIn(schema, field).isPresent()) {
      return schema;
    }
    if (filled) {
      throw refused(
          ("vector field '%s' holds vectors of an unknown model; expected a field without vectors."
                  + " If they are of this model, %s")
              .formatted(field, advice(field)));
    }
    return store(database, collection, field);
  }

  /** Whether a field that names that model has the vectors of this one. */
  public boolean isNamed(String other) {
    return isSame(name, other);
  }

  /** The part of the name that tells models apart: from its {@code @} on, if it has one. */
  public String identity() {
    return identity(name);
  }

  private CollectionSchema store(VectorDatabase database, String collection, String field) {
    try {
      return database.alterCollection(collection, present -> named(present, field)).schema();
    } catch (VicinalException e) {
      if (e.code() != ErrorCode.FORBIDDEN) {
        throw e;
      }
      throw new VicinalException(
          ErrorCode.FORBIDDEN,
          ("vector field '%s' has no model yet, and naming one takes the role admin;"
                  + " with such a key, %s")
              .formatted(field, advice(field)),
          e);
    }
  }

  private CollectionSchema named(CollectionSchema schema, String field) {
    check(schema, field);
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    properties.putIfAbsent(property(field), name);
    return schema.withLayout(schema.layout().withProperties(properties));
  }

  private boolean hasVectors(VectorCollection records, String field) {
    float[] any = new float[dimension];
    Arrays.fill(any, 1);
    return !records
        .search(SearchRequest.nearest(field, DenseVector.of(any), 1))
        .neighbors()
        .isEmpty();
  }

  private String advice(String field) {
    return "set the collection's property '%s' to '%s'".formatted(property(field), name);
  }

  private static boolean isSame(String name, String other) {
    return identity(name).equals(identity(other));
  }

  private static String identity(String name) {
    return name.substring(Math.max(0, name.lastIndexOf('@')));
  }

  private static VicinalException refused(String message) {
    return new VicinalException(ErrorCode.INVALID_CONFIGURATION, message);
  }
}
