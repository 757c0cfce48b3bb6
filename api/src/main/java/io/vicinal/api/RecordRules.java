package io.vicinal.api;

import io.vicinal.api.internal.rules.PlaceholderProperty;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Which records and patches a schema takes. No message is made for one that fits. */
final class RecordRules {
  private RecordRules() {}

  static void checkRecord(CollectionSchema schema, VectorRecord record) {
    checkId(schema, record.id());
    for (VectorField field : schema.vectorFields()) {
      if (!record.vectors().containsKey(field.name())) {
        field.checkAbsent(record.id());
      }
    }
    checkFields(schema, record);
    for (Attribute attribute : schema.attributes()) {
      if (!attribute.nullable()
          && !record.attributes().containsKey(attribute.name())
          && !schema.key().columns().contains(attribute)) {
        attribute.check(null, record.id());
      }
    }
  }

  static void checkPatch(CollectionSchema schema, VectorRecord changes, Set<String> removed) {
    RecordId id = changes.id();
    checkId(schema, id);
    checkFields(schema, changes);
    for (String name : removed) {
      if (schema.findVectorField(name).isPresent()) {
        schema.vectorField(name).checkAbsent(id);
      } else if (schema.findSparseField(name).isEmpty()) {
        schema.attribute(name).check(null, id);
      }
      if (changes.attributes().containsKey(name)
          || changes.vectors().containsKey(name)
          || changes.sparseVectors().containsKey(name)) {
        throw invalid("a patch of record " + id + " both sets and removes '" + name + "'");
      }
    }
  }

  static void checkId(CollectionSchema schema, RecordId id) {
    if (id.type() != schema.idType()) {
      throw invalid("id " + id + " is " + id.type() + "; expected " + schema.idType());
    }
    if (schema.key().isDerived()) {
      schema.key().values(id);
    }
  }

  private static void checkFields(CollectionSchema schema, VectorRecord record) {
    RecordId id = record.id();
    for (Map.Entry<String, DenseVector> vector : record.vectors().entrySet()) {
      schema.vectorField(vector.getKey()).check(vector.getValue(), id);
    }
    for (String name : record.sparseVectors().keySet()) {
      schema.sparseField(name);
    }
    PlaceholderProperty.check(schema, record);
    int known = 0;
    for (Attribute attribute : schema.attributes()) {
      Object value = record.attributes().get(attribute.name());
      if (value != null) {
        attribute.check(value, id);
        known++;
      }
    }
    if (known < record.attributes().size()) {
      record.attributes().keySet().forEach(schema::attribute);
    }
    if (schema.key().isDerived()) {
      Map<String, Object> all = withKeyColumns(schema, record).attributes();
      schema.checkKey(id, schema.key().names().stream().map(all::get).toList());
    }
  }

  static VectorRecord withKeyColumns(CollectionSchema schema, VectorRecord record) {
    PrimaryKey key = schema.key();
    if (!key.isDerived() || record.attributes().keySet().containsAll(key.names())) {
      return record;
    }
    Map<String, Object> attributes = new LinkedHashMap<>(record.attributes());
    List<Object> values = key.values(record.id());
    for (int i = 0; i < values.size(); i++) {
      attributes.putIfAbsent(key.columns().get(i).name(), values.get(i));
    }
    return record.withAttributes(attributes);
  }

  private static VicinalException invalid(String message) {
    return new VicinalException(ErrorCode.INVALID_RECORD, message);
  }
}
