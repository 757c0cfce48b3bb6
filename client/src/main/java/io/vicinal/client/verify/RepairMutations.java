package io.vicinal.client.verify;

import io.vicinal.api.Chunking;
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
    if (vectors.writesDigests()) {
      names.add(Chunking.DIGEST);
    }
    return Projection.of(names.stream().distinct().toArray(String[]::new));
  }

  /** The write that makes a record, which is null if it is missing, equal to its row. */
  Mutation of(VectorRecord row, @Nullable VectorRecord stored, Condition condition) {
    Map<String, DenseVector> dense = new HashMap<>(row.vectors());
    for (String field : columns.texts().keySet()) {
      vectors.find(field, row, stored).ifPresent(vector -> dense.put(field, vector));
    }
    Map<String, Object> attributes = new HashMap<>(row.attributes());
    Set<String> written = new HashSet<>(columns.fields());
    written.addAll(columns.texts().keySet());
    if (vectors.writesDigests()) {
      written.add(Chunking.DIGEST);
      vectors.digest(row, stored).ifPresent(digest -> attributes.put(Chunking.DIGEST, digest));
    }
    VectorRecord wanted = new VectorRecord(row.id(), dense, row.sparseVectors(), attributes);
    if (stored == null) {
      return new Mutation.Upsert(wanted, condition);
    }
    Set<String> removed = new HashSet<>(written);
    removed.removeAll(new Mutation.Patch(wanted).fields());
    return new Mutation.Patch(wanted.only(written), removed, condition);
  }
}
