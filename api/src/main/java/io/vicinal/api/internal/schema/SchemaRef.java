package io.vicinal.api.internal.schema;

/**
 * Identifies a {@link SchemaVersion} within its collection, in caches and between nodes.
 *
 * @param id the number of the version
 * @param extendedTo the later version whose added columns it has too, as a snapshot does; else
 *     {@code id}
 */
public record SchemaRef(int id, int extendedTo) {
  /** The schema that a collection is created with. */
  public static final SchemaRef FIRST = of(0);

  /** A version as its collection had it. */
  public static SchemaRef of(int id) {
    return new SchemaRef(id, id);
  }
}
