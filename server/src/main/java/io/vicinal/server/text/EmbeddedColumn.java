package io.vicinal.server.text;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Fills a vector field from a string column of the same change, unless the change has the vector. A
 * blank text has no vector.
 *
 * @param schema of the changes, with both
 */
record EmbeddedColumn(CollectionSchema schema, String text, String vector) {
  /** The texts of a change that need a vector. */
  Stream<String> texts(Mutation change) {
    if (change instanceof Mutation.Replace replace
        && replace.inherited().contains(text)
        && replace.inherited().contains(vector)) {
      return Stream.empty();
    }
    return ChangedRecords.of(change)
        .filter(this::lacksVector)
        .flatMap(record -> textOf(record).stream());
  }

  private boolean lacksVector(VectorRecord record) {
    return !record.vectors().containsKey(vector);
  }

  /**
   * Refuses a change that has a vector of its own, or that would leave a record without one.
   *
   * @param field as the collection has it
   */
  void check(Mutation change, VectorField field) {
    for (VectorRecord record : ChangedRecords.of(change).toList()) {
      if (record.vectors().containsKey(vector)) {
        throw refusal(record, "it has a vector for that already; leave out one of the two");
      }
      if (!field.nullable() && textOf(record).isEmpty() && needsText(change)) {
        throw refusal(record, "the text is null or blank; give one, or make the field nullable");
      }
    }
  }

  private boolean needsText(Mutation change) {
    return !(change instanceof Mutation.Patch patch) || patch.fields().contains(text);
  }

  /** The change with the vectors of its {@link #texts}. A patch without the text keeps the old. */
  Mutation fill(Mutation change, Map<String, float[]> vectors) {
    if (change instanceof Mutation.Partial patch && lacksVector(patch.changes())) {
      Set<String> removed = new HashSet<>(patch.removed());
      if (textOf(patch.changes()).filter(vectors::containsKey).isPresent()) {
        removed.remove(vector);
      } else if (patch.fields().contains(text) && schema.vectorField(vector).nullable()) {
        removed.add(vector);
      }
      return patch.with(fill(patch.changes(), vectors), removed);
    }
    return ChangedRecords.map(change, record -> fill(record, vectors));
  }

  private VectorRecord fill(VectorRecord record, Map<String, float[]> vectors) {
    Map<String, DenseVector> all = new HashMap<>(record.vectors());
    textOf(record)
        .map(vectors::get)
        .ifPresent(found -> all.putIfAbsent(vector, DenseVector.of(found)));
    return new VectorRecord(record.id(), all, record.sparseVectors(), record.attributes());
  }

  private Optional<String> textOf(VectorRecord record) {
    int inKey = schema.key().names().indexOf(text);
    Object value =
        inKey < 0 ? record.attributes().get(text) : schema.key().values(record.id()).get(inKey);
    return Optional.ofNullable((String) value).filter(each -> !each.isBlank());
  }

  private VicinalException refusal(VectorRecord record, String why) {
    return new VicinalException(
        ErrorCode.INVALID_RECORD,
        "Cannot embed '%s' of record %s into '%s': %s".formatted(text, record.id(), vector, why));
  }
}
