package io.vicinal.kafka.batch;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Mutation;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.schema.ColumnIds;
import io.vicinal.formats.mapping.ColumnRoles;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Finds the fields of a message that one schema of its collection lacks and another has. Immutable.
 *
 * <p>Messages are decoded for a schema that has these as further columns. So they are matched as
 * any column is, and {@code unknown-fields=ignore} cannot lose the value of a renamed one.
 */
public final class ForeignFields {
  private final CollectionSchema own;

  /** By path, each with its latest type. */
  private final Map<List<String>, TableColumn> foreign = new LinkedHashMap<>();

  /** The fields of other schemas, oldest first, that one schema lacks in every letter case. */
  public ForeignFields(CollectionSchema own, List<CollectionSchema> others) {
    this.own = own;
    Set<List<String>> paths = paths(own).keySet();
    others.forEach(other -> foreign.putAll(paths(other)));
    foreign.keySet().removeIf(path -> !isFreeSibling(path, paths));
  }

  private static boolean isFreeSibling(List<String> path, Set<List<String>> paths) {
    List<String> siblings =
        paths.stream()
            .filter(each -> parent(each).equals(parent(path)))
            .map(ForeignFields::name)
            .toList();
    return !siblings.isEmpty() && siblings.stream().noneMatch(name(path)::equalsIgnoreCase);
  }

  private static List<String> parent(List<String> path) {
    return path.subList(0, path.size() - 1);
  }

  private static String name(List<String> path) {
    return path.get(path.size() - 1);
  }

  /** All columns and fields of structs, as nullable columns. */
  private static Map<List<String>, TableColumn> paths(CollectionSchema schema) {
    Map<List<String>, TableColumn> paths = new LinkedHashMap<>();
    for (TableColumn column : schema.columns()) {
      if (column instanceof Attribute attribute) {
        collect(List.of(column.name()), attribute.type(), paths);
      } else {
        paths.put(
            List.of(column.name()),
            column instanceof VectorField field ? field.asNullable() : column);
      }
    }
    return paths;
  }

  private static void collect(
      List<String> path, AttributeType type, Map<List<String>, TableColumn> paths) {
    paths.putIfAbsent(path, new Attribute(name(path), type));
    if (type instanceof AttributeType.Array array) {
      collect(path, array.element(), paths);
    } else if (type instanceof AttributeType.Map map) {
      collect(path, map.value(), paths);
    } else if (type instanceof AttributeType.Struct struct) {
      struct
          .fields()
          .forEach(field -> collect(ColumnIds.child(path, field.name()), field.type(), paths));
    }
  }

  /** Whether only other schemas have a column of that name. */
  public boolean hasColumn(String name) {
    return foreign.containsKey(List.of(name));
  }

  /** A schema for messages, with the foreign fields that it does not have as texts to embed. */
  public CollectionSchema addedTo(CollectionSchema messages) {
    Set<List<String>> present = paths(messages).keySet();
    CollectionSchema all =
        SchemaChange.applyAll(
            messages,
            foreign.entrySet().stream()
                .filter(field -> !present.contains(field.getKey()))
                .filter(
                    field -> field.getKey().size() > 1 || !own.isSystemName(name(field.getKey())))
                .map(field -> new SchemaChange.Add(parent(field.getKey()), field.getValue()))
                .toList());
    List<String> added = new ArrayList<>(all.layout().order());
    added.removeAll(messages.layout().order());
    return ColumnRoles.withAlternatives(all, added);
  }

  /** The first foreign field that a change sets or clears, as {@code column.field}. */
  public Optional<String> firstIn(Mutation change, CollectionSchema decodedFor) {
    if (foreign.isEmpty() || change instanceof Mutation.Delete) {
      return Optional.empty();
    }
    VectorRecord record = record(change);
    Set<String> removed = change instanceof Mutation.Partial patch ? patch.removed() : Set.of();
    return foreign.keySet().stream()
        .filter(path -> {
          String column = path.get(0);
          return path.size() == 1
              ? removed.contains(column)
                  || record.attributes().containsKey(column)
                  || record.vectors().containsKey(column)
                  || record.sparseVectors().containsKey(column)
              : decodedFor
                  .findAttribute(column)
                  .filter(attribute ->
                      holds(
                          record.attributes().get(column),
                          attribute.type(),
                          path.subList(1, path.size())))
                  .isPresent();
        })
        .map(path -> String.join(".", path))
        .findFirst();
  }

  private static boolean holds(@Nullable Object value, AttributeType type, List<String> path) {
    if (value == null || path.isEmpty()) {
      return value != null;
    }
    if (type instanceof AttributeType.Array array) {
      return ((List<?>) value).stream().anyMatch(each -> holds(each, array.element(), path));
    }
    if (type instanceof AttributeType.Map map) {
      return ((Map<?, ?>) value).values().stream().anyMatch(each -> holds(each, map.value(), path));
    }
    return type instanceof AttributeType.Struct struct
        && struct
            .findField(path.get(0))
            .filter(field ->
                holds(
                    ((Map<?, ?>) value).get(field.name()),
                    field.type(),
                    path.subList(1, path.size())))
            .isPresent();
  }

  /** A change without some attributes. */
  public static Mutation without(Mutation change, Set<String> attributes) {
    if (attributes.isEmpty() || change instanceof Mutation.Delete) {
      return change;
    }
    Map<String, Object> kept = new LinkedHashMap<>(record(change).attributes());
    kept.keySet().removeAll(attributes);
    VectorRecord record = record(change).withAttributes(kept);
    if (change instanceof Mutation.Partial patch) {
      Set<String> removed = new HashSet<>(patch.removed());
      removed.removeAll(attributes);
      return patch.with(record, removed);
    }
    return new Mutation.Upsert(record, change.condition());
  }

  private static VectorRecord record(Mutation change) {
    return change instanceof Mutation.Partial patch
        ? patch.changes()
        : ((Mutation.Upsert) change).record();
  }
}
