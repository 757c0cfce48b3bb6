package io.vicinal.core.segment;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.arrow.ArrowSchemas;
import io.vicinal.core.attribute.AttributeColumns;
import io.vicinal.core.attribute.IndexedField;
import io.vicinal.core.rows.RowGroup;
import io.vicinal.core.rows.Rows;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.apache.arrow.vector.BaseVariableWidthVector;
import org.apache.arrow.vector.DecimalVector;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.types.pojo.ArrowType;
import org.apache.arrow.vector.types.pojo.Field;

/**
 * Chooses the attributes whose indexes a segment stores, so that sorting them is a small part of
 * writing it. Only the segment decides, so replicas choose alike. docs/internals/filters.md states
 * the rule.
 */
final class AttributeChoice {
  /** Fewer rows are sorted on demand in less time than a file is synced in. */
  static final int LEAST_ROWS = 4096;

  /** Texts that are longer on average are prose, which is rarely compared whole. */
  private static final int MOST_MEAN_BYTES = 64;

  /** All sorts together handle no more bytes than one in so many of the segment's. */
  private static final int SHARE = 8;

  /** Every segment may sort so much, which takes about as long as syncing its files. */
  private static final long LEAST_ALLOWANCE = 4 << 20;

  private AttributeChoice() {}

  /** The fields that a segment of a schema can store. */
  static List<IndexedField> possible(CollectionSchema schema) {
    List<IndexedField> fields = new ArrayList<>();
    for (Attribute attribute : schema.attributes()) {
      Field field = ArrowSchemas.attribute(attribute);
      boolean isList = field.getType() instanceof ArrowType.List;
      if (isComparable(isList ? field.getChildren().get(0) : field)) {
        fields.add(
            IndexedField.of(
                attribute.name(), isList ? IndexedField.Kind.ELEMENTS : IndexedField.Kind.VALUE));
      }
    }
    return fields;
  }

  private static boolean isComparable(Field field) {
    ArrowType type = field.getType();
    return !type.isComplex() && !(type instanceof ArrowType.Binary) && !ArrowSchemas.isJson(field);
  }

  /** The fields to store for some rows, whose segment has so many bytes without them. */
  static List<IndexedField> of(CollectionSchema schema, Rows rows, long segmentBytes) {
    if (rows.count() < LEAST_ROWS) {
      return List.of();
    }
    // Most filters name the partition key, if there is one.
    Comparator<Weight> order =
        Comparator.comparing(
            each -> !schema.partitionKey().equals(Optional.of(each.field().reference().name())));
    List<Weight> candidates =
        weigh(possible(schema), rows).stream()
            .filter(each -> each.values() > 0 && !isProse(each, schema))
            .sorted(order.thenComparingLong(Weight::sortingBytes))
            .toList();
    List<IndexedField> chosen = new ArrayList<>();
    long left = Math.max(LEAST_ALLOWANCE, segmentBytes / SHARE);
    for (Weight candidate : candidates) {
      if (candidate.sortingBytes() <= left) {
        left -= candidate.sortingBytes();
        chosen.add(candidate.field());
      }
    }
    return Collections.unmodifiableList(chosen);
  }

  /** A key column never is: the chunks of a document are found by it, even if it is a long URL. */
  private static boolean isProse(Weight column, CollectionSchema schema) {
    return column.bytes() > MOST_MEAN_BYTES * column.values()
        && !schema.key().names().contains(column.field().reference().name());
  }

  private static List<Weight> weigh(List<IndexedField> fields, Rows rows) {
    List<Weight> weights = new ArrayList<>();
    fields.forEach(field -> weights.add(new Weight(field, 0, 0, 0)));
    for (RowGroup rowGroup : rows.rowGroups()) {
      try (RowGroup open = rowGroup.open()) {
        weights.replaceAll(each -> each.plus(open.column(each.field().reference().name())));
      }
    }
    return weights;
  }

  /** A field has so many keys, of which some are of values, and these have so many bytes. */
  private record Weight(IndexedField field, long keys, long values, long bytes) {
    Weight plus(FieldVector column) {
      if (column instanceof ListVector lists) {
        return plus(lists.getDataVector());
      }
      long present = (long) column.getValueCount() - column.getNullCount();
      long more =
          column instanceof BaseVariableWidthVector texts
              ? texts.sizeOfValueBuffer()
              : present * (column instanceof DecimalVector ? DecimalVector.TYPE_WIDTH : Long.BYTES);
      return new Weight(field, keys + column.getValueCount(), values + present, bytes + more);
    }

    long sortingBytes() {
      return keys * AttributeColumns.SORTING_BYTES + bytes;
    }
  }
}
