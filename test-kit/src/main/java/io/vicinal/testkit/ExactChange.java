package io.vicinal.testkit;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Mutation;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.ReplaceRules;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites records for one change of their schema, value by value and by name. The engine does none
 * of that: it keeps its files, and reads them by ids.
 *
 * @param after the schema that the change makes
 */
record ExactChange(SchemaChange change, CollectionSchema after) {
  /** Each of some changes, with the schema that it and those before it make. */
  static List<ExactChange> all(CollectionSchema schema, List<SchemaChange> changes) {
    List<ExactChange> all = new ArrayList<>();
    CollectionSchema next = schema;
    for (SchemaChange change : changes) {
      next = SchemaChange.applyAll(next, List.of(change));
      all.add(new ExactChange(change, next));
    }
    return all;
  }

  Mutation apply(Mutation mutation) {
    if (mutation instanceof Mutation.Upsert upsert) {
      return new Mutation.Upsert(apply(upsert.record()), upsert.condition());
    }
    if (mutation instanceof Mutation.Patch patch) {
      return new Mutation.Patch(
          apply(patch.changes()), columns(patch.removed()), patch.condition());
    }
    if (mutation instanceof Mutation.Replace replace) {
      return new Mutation.Replace(
          replace.id(),
          replace.chunks().stream().map(this::apply).toList(),
          replace.version(),
          inherited(replace.inherited()));
    }
    return mutation instanceof Mutation.Merge merge
        ? new Mutation.Merge(apply(merge.changes()), columns(merge.removed()), merge.condition())
        : mutation;
  }

  VectorRecord apply(VectorRecord record) {
    Map<String, Object> attributes = new LinkedHashMap<>();
    columns(record.attributes())
        .forEach((name, value) ->
            after
                .findAttribute(name)
                .ifPresent(now -> attributes.put(name, value(value, now.type(), List.of(name)))));
    return new VectorRecord(
        record.id(), columns(record.vectors()), columns(record.sparseVectors()), attributes);
  }

  /** A patch of a document also leaves alone the columns that its writer did not know. */
  private Set<String> inherited(Set<String> names) {
    Set<String> inherited = new HashSet<>(columns(names));
    if (change instanceof SchemaChange.Add add && add.parent().isEmpty() && !inherited.isEmpty()) {
      boolean isOfDocument =
          add.column() instanceof Attribute && !ReplaceRules.keepsNumbers(after, inherited);
      if (isOfDocument || ReplaceRules.isPatch(after, inherited)) {
        inherited.add(add.column().name());
      }
    }
    return inherited;
  }

  private Set<String> columns(Set<String> names) {
    return names.stream()
        .flatMap(name -> name(List.of(), name).stream())
        .collect(Collectors.toSet());
  }

  private <T> Map<String, T> columns(Map<String, T> values) {
    Map<String, T> next = new LinkedHashMap<>();
    values.forEach((name, value) -> name(List.of(), name).ifPresent(now -> next.put(now, value)));
    return next;
  }

  /** What a column or a field is called afterwards; empty if it is dropped. */
  private Optional<String> name(List<String> parent, String name) {
    List<String> path = child(parent, name);
    if (change instanceof SchemaChange.Rename rename && rename.path().equals(path)) {
      return Optional.of(rename.name());
    }
    return change.equals(new SchemaChange.Drop(path)) ? Optional.empty() : Optional.of(name);
  }

  private Object value(Object value, AttributeType type, List<String> path) {
    if (type instanceof AttributeType.Array array) {
      return ((List<?>) value).stream().map(each -> orNull(each, array.element(), path)).toList();
    }
    if (type instanceof AttributeType.Map map) {
      Map<Object, @Nullable Object> entries = new LinkedHashMap<>();
      ((Map<?, ?>) value).forEach((key, each) -> entries.put(key, orNull(each, map.value(), path)));
      return entries;
    }
    if (type instanceof AttributeType.Struct struct) {
      Map<String, @Nullable Object> fields = new LinkedHashMap<>();
      ((Map<?, ?>) value)
          .forEach((name, each) ->
              name(path, (String) name)
                  .flatMap(struct::findField)
                  .ifPresent(now ->
                      fields.put(now.name(), orNull(each, now.type(), child(path, now.name())))));
      return fields;
    }
    return value instanceof Number number ? number(number, type) : value;
  }

  private @Nullable Object orNull(@Nullable Object value, AttributeType type, List<String> path) {
    return value == null ? null : value(value, type, path);
  }

  private static Object number(Number value, AttributeType type) {
    if (type instanceof AttributeType.Decimal decimal) {
      return new BigDecimal(value.toString()).setScale(decimal.scale());
    }
    Map<AttributeType, Object> widened =
        Map.of(
            LogicalType.INT16, value.shortValue(),
            ScalarType.INT32, value.intValue(),
            ScalarType.INT64, value.longValue(),
            ScalarType.FLOAT64, value.doubleValue());
    return widened.getOrDefault(type, value);
  }

  private static List<String> child(List<String> path, String name) {
    return Stream.concat(path.stream(), Stream.of(name)).toList();
  }
}
