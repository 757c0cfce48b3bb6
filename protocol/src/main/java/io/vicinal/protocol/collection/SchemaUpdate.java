package io.vicinal.protocol.collection;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorDatabase;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.protocol.json.Required;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lists changes of a schema, which are made all or none: {@code {"changes": […]}}. With one of the
 * other keys it is a compare-and-set.
 *
 * @param schemaId the schema that the collection must have; any if absent
 * @param from the definition that it must have, with the properties, which no id covers; any if
 *     absent
 */
public record SchemaUpdate(
    List<SchemaChangeJson> changes, @Nullable Integer schemaId, @Nullable CollectionJson from) {
  /** Refuses a JSON object without changes. */
  public SchemaUpdate {
    changes = Required.elements(changes, "changes");
  }

  /** Changes of whichever schema the collection has. */
  public static SchemaUpdate of(List<? extends SchemaChange> changes) {
    return new SchemaUpdate(changes.stream().map(SchemaChangeJson::of).toList(), null, null);
  }

  /** These changes, only for a collection with that definition. */
  public SchemaUpdate onlyFor(CollectionJson present) {
    return new SchemaUpdate(changes, schemaId, present);
  }

  /** These changes, only for a collection with the schema of that number. */
  public SchemaUpdate onlyFor(int id) {
    return new SchemaUpdate(changes, id, from);
  }

  /**
   * Makes the changes.
   *
   * @throws VicinalException {@link ErrorCode#CONDITION_FAILED} if the collection has another
   *     schema than is expected; as {@link VectorDatabase#updateSchema} does
   */
  public VectorCollection applyTo(VectorDatabase database, String name) {
    List<SchemaChange> wanted =
        changes.stream().flatMap(each -> each.toChanges().stream()).toList();
    CollectionSchema expected = from == null ? null : from.toSpec().schema();
    return database.updateSchema(
        name,
        present -> {
          // If the id is of a later schema than the plan's, the database runs the plan again.
          if (schemaId != null) {
            requireId(name, database.collection(name).schemaId(), schemaId);
          }
          if (expected != null
              && !present.isIdenticalTo(TextProperties.asStored(expected, present))) {
            throw outdated(name, "its definition differs from 'from'");
          }
          return wanted;
        });
  }

  private static void requireId(String name, int found, int expected) {
    if (found != expected) {
      throw outdated(name, "it has schema %d, not %d".formatted(found, expected));
    }
  }

  private static VicinalException outdated(String name, String reason) {
    return new VicinalException(
        ErrorCode.CONDITION_FAILED,
        "Cannot change collection '%s': %s; read its schema again".formatted(name, reason));
  }
}
