package io.vicinal.client.verify;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Condition;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.Projection;
import io.vicinal.api.VectorRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Turns a source's rows into writes that keep the columns which the source lacks. */
record RepairMutations(CollectionSchema schema, ComparedColumns columns, RepairVectors vectors) {
  /** What has to be read of the stored records. */
  Projection neededFields() {
    List<String> names = new ArrayList<>(columns.texts().keySet());
    names.addAll(columns.texts().values());
    schema.versionField().ifPresent(names::add);
    if (schema.hasMutablePartitionKey()) {
      columns.uncompared(schema).forEach(column -> names.add(column.name()));
    }
    return Projection.of(names.stream().distinct().toArray(String[]::new));
  }

  /** The write that makes a record, which is null if it is missing, equal to its row. */
  Mutation of(VectorRecord row, @Nullable VectorRecord stored, Condition condition) {
    Map<String, DenseVector> dense = new HashMap<>(row.vectors());
    for (String field : columns.texts().keySet()) {
      vectors.find(field, row, stored).ifPresent(vector -> dense.put(field, vector));
    }
    VectorRecord wanted = new VectorRecord(row.id(), dense, row.sparseVectors(), row.attributes());
    if (stored == null) {
      return new Mutation.Upsert(wanted, condition);
    }
    Set<String> written = new HashSet<>(columns.fields());
    written.addAll(columns.texts().keySet());
    if (schema.hasMutablePartitionKey()) {
      // A patch cannot move a record to another shard.
      return new Mutation.Upsert(overlay(stored, wanted, written), condition);
    }
    Set<String> removed = new HashSet<>(written);
    removed.removeAll(new Mutation.Patch(wanted).fields());
    return new Mutation.Patch(wanted.only(written), removed, condition);
  }

  private static VectorRecord overlay(VectorRecord stored, VectorRecord row, Set<String> written) {
    return new VectorRecord(
        row.id(),
        overlay(stored.vectors(), row.vectors(), written),
        overlay(stored.sparseVectors(), row.sparseVectors(), written),
        overlay(stored.attributes(), row.attributes(), written));
  }

  private static <V> Map<String, V> overlay(
      Map<String, V> stored, Map<String, V> row, Set<String> written) {
    Map<String, V> values = new HashMap<>(stored);
    values.keySet().removeAll(written);
    values.putAll(row);
    return values;
  }
}
