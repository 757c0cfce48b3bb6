package io.vicinal.formats;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.formats.FormatOptions.UnknownFields;
import io.vicinal.formats.FormatOptions.WriteMode;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Fills the fields of a collection from those of a message, by name. */
final class FieldMapping {
  private final CollectionSchema schema;
  private final UnknownFields unknownFields;
  private final AttributeValues values;
  private final Map<String, AttributeType> attributeTypes;

  /** From the names of a message to those of the collection. */
  private final Map<String, String> targets = new HashMap<>();

  /** The names that messages have for attributes of type JSON. */
  private final List<String> jsonFields;

  FieldMapping(FormatOptions options, CollectionSchema schema) {
    this.schema = schema;
    this.unknownFields = options.unknownFields;
    this.values = new AttributeValues(options.timestampUnit);
    this.attributeTypes =
        schema.attributes().stream().collect(Collectors.toMap(Attribute::name, Attribute::type));
    Set<String> names = new TreeSet<>(schema.fieldNames());
    names.remove(CollectionSchema.ID);
    options.renames.forEach((source, target) -> checkRename(source, target, names));
    names.removeAll(options.renames.values());
    names.forEach(name -> targets.put(name, name));
    targets.putAll(options.renames);
    this.jsonFields =
        targets.keySet().stream()
            .filter(source -> attributeTypes.get(targets.get(source)) == ScalarType.JSON)
            .toList();
  }

  /** Whether a field of a message goes to the collection. */
  boolean takes(Object field) {
    return targets.containsKey(field);
  }

  /** Whether it goes to a dense or sparse vector. */
  boolean takesAsVector(Object field) {
    return takes(field) && !attributeTypes.containsKey(targets.get(field));
  }

  /**
   * The fields of a message in JSON, whose strings are JSON values where those of other formats are
   * JSON texts.
   */
  Map<?, ?> withJsonStringsQuoted(Map<?, ?> fields) {
    if (jsonFields.isEmpty()) {
      return fields;
    }
    Map<Object, @Nullable Object> quoted = new LinkedHashMap<>(fields);
    for (String name : jsonFields) {
      if (fields.get(name) instanceof String text) {
        quoted.put(name, JsonValues.write(text));
      }
    }
    return quoted;
  }

  /** The change, which is not yet checked against the schema. In a patch a null removes. */
  Mutation change(RecordIds.Found id, Map<?, ?> fields, WriteMode mode) {
    Parts parts = new Parts();
    for (Map.Entry<?, ?> field : fields.entrySet()) {
      String source = String.valueOf(field.getKey());
      String target = targets.get(source);
      if (target != null) {
        parts.add(source, target, field.getValue());
      } else if (unknownFields == UnknownFields.FAIL && !source.equals(id.field())) {
        throw unknown(source);
      }
    }
    VectorRecord record = new VectorRecord(id.id(), parts.dense, parts.sparse, parts.attributes);
    return switch (mode) {
      case UPSERT -> new Mutation.Upsert(record);
      case PATCH -> new Mutation.Patch(record, parts.nulls, Condition.NONE);
    };
  }

  private VicinalException unknown(String field) {
    return new VicinalException(
        ErrorCode.UNKNOWN_FIELD,
        "unknown field %s; expected one of %s, or the option '%s' to be 'ignore'"
            .formatted(
                Refusal.show(field),
                new TreeSet<>(targets.keySet()),
                FormatOptions.UNKNOWN_FIELDS));
  }

  private static void checkRename(String source, String target, Set<String> names) {
    if (!names.contains(target)) {
      throw FormatOptions.refused(
          FormatOptions.RENAME + source,
          "is '%s'; expected one of %s (the option '%s' names the id)"
              .formatted(target, names, FormatOptions.ID_FIELD));
    }
  }

  /** A record while it is put together. */
  private final class Parts {
    final Map<String, DenseVector> dense = new HashMap<>();
    final Map<String, SparseVector> sparse = new HashMap<>();
    final Map<String, Object> attributes = new LinkedHashMap<>();
    final Set<String> nulls = new HashSet<>();

    void add(String source, String target, @Nullable Object value) {
      AttributeType type = attributeTypes.get(target);
      try {
        if (value == null) {
          nulls.add(target);
        } else if (type != null) {
          attributes.put(target, values.of(type, value));
        } else if (schema.findVectorField(target).isPresent()) {
          dense.put(target, VectorValues.dense(value));
        } else {
          sparse.put(target, VectorValues.sparse(value));
        }
      } catch (VicinalException e) {
        throw Refusal.at("field '" + source + "'", e);
      }
    }
  }
}
