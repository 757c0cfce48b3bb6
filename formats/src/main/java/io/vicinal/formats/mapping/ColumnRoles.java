package io.vicinal.formats.mapping;

import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Tells a decoder what a reader does with the columns of the schema that messages are decoded for.
 * The roles are properties of that schema, so they also pass a user's converter that hands messages
 * on. No collection stores them.
 */
public final class ColumnRoles {
  private static final String PREFIX = "messages.role.";

  /** Says how a reader uses a column. */
  public enum Role {
    STORED,
    TEXT,
    COMPUTED,
    ALTERNATIVE
  }

  private ColumnRoles() {}

  /** The schema of the {@linkplain Chunking#documents documents} of some chunks, with its roles. */
  public static CollectionSchema ofDocuments(Chunking chunking, CollectionSchema chunks) {
    return withTexts(
        withComputed(chunking.documents(chunks), List.of(chunking.vector())),
        List.of(chunking.text()));
  }

  /** Names the columns that vectors or chunks are made of, which an empty value removes. */
  public static CollectionSchema withTexts(CollectionSchema schema, Collection<String> columns) {
    return with(schema, columns, Role.TEXT);
  }

  /** Names the columns that the reader fills, and that messages therefore lack. */
  public static CollectionSchema withComputed(CollectionSchema schema, Collection<String> columns) {
    return with(schema, columns, Role.COMPUTED);
  }

  /** Names the columns of the collection's other schemas, which a message may have instead. */
  public static CollectionSchema withAlternatives(
      CollectionSchema schema, Collection<String> columns) {
    return with(schema, columns, Role.ALTERNATIVE);
  }

  /** Returns the role of a column, which is {@code STORED} by default. */
  public static Role of(CollectionSchema schema, String column) {
    return Role.valueOf(
        schema.layout().properties().getOrDefault(PREFIX + column, Role.STORED.name()));
  }

  private static CollectionSchema with(
      CollectionSchema schema, Collection<String> columns, Role role) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    columns.forEach(column -> properties.put(PREFIX + column, role.name()));
    return schema.withLayout(schema.layout().withProperties(properties));
  }
}
