package io.vicinal.api.internal.rules;

import io.vicinal.api.EmbeddingModel;
import java.util.ArrayList;
import java.util.List;

/** Knows the properties of a table that belong to one column, and go where it goes. */
public final class ColumnProperties {
  /** The column that Spark's sync embeds. */
  public static final String SYNC_TEXT = "sync.embed";

  /** The column that has those embeddings. */
  public static final String SYNC_VECTOR = "sync.embed-into";

  /** The name of their model, or for the one on the class path some numbers, with commas. */
  public static final String SYNC_MODEL = "sync.model";

  private ColumnProperties() {}

  /** The property that names the former field of a {@link FieldSuccession}. */
  public static String replaces(String successor) {
    return "vicinal.embedding." + successor + ".replaces";
  }

  /** The property that is {@code true} once a {@link FieldSuccession} is switched. */
  public static String switched(String successor) {
    return "vicinal.embedding." + successor + ".switched";
  }

  /**
   * The property that names the text column which a vector field is embedded from. Its prefix keeps
   * a user's own property, such as {@code embedding.v.source}, from declaring a source.
   */
  public static String source(String vectorField) {
    return "vicinal.embedding." + vectorField + ".source";
  }

  /** The property that is {@code true} while a vector field awaits its backfill. */
  public static String incomplete(String vectorField) {
    return "vicinal.embedding." + vectorField + ".incomplete";
  }

  /**
   * The property that names the runner of a field's backfill. With the value {@code manual}, the
   * nodes start no backfill by themselves.
   */
  public static String backfill(String vectorField) {
    return "vicinal.embedding." + vectorField + ".backfill";
  }

  /** The property that limits a field's backfill, in records per second. */
  public static String backfillRate(String vectorField) {
    return backfill(vectorField) + "-rate";
  }

  /** The property that makes a source {@linkplain SourceProperties#lenient lenient}. */
  public static String mode(String vectorField) {
    return "vicinal.embedding." + vectorField + ".mode";
  }

  /** Those of its embedding model and its text index, in the same order for every column. */
  public static List<String> names(String column) {
    List<String> names = new ArrayList<>(TextProperties.names(column));
    names.add(replaces(column));
    names.add(switched(column));
    names.add(EmbeddingModel.property(column));
    names.add(source(column));
    names.addAll(List.of(incomplete(column), backfill(column), backfillRate(column)));
    names.add(mode(column));
    return names;
  }
}
