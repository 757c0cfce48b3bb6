package io.vicinal.server.model;

import io.vicinal.api.DenseVector;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.TextQuery;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.core.backup.Progress;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Measures the mean share of the k nearest records that the old and the new field both find. */
record Overlap(VectorCollection collection, FieldSuccession fields, int k, Progress progress) {
  /**
   * For texts.
   *
   * @param ofOldModel their vectors for the old field
   */
  OptionalDouble ofQueries(List<TextQuery> queries, List<DenseVector> ofOldModel) {
    List<DenseVector> ofNewModel = collection.embed(fields.successor(), queries);
    return IntStream.range(0, queries.size())
        .boxed()
        .flatMapToDouble(i -> of(ofOldModel.get(i), ofNewModel.get(i), Set.of()).stream())
        .average();
  }

  /**
   * For stored records, each without itself. Their vectors are the queries, so this embeds nothing
   * and does not need the old model.
   */
  OptionalDouble ofRecords(List<RecordId> ids) {
    return collection.get(ids, Projection.of(fields.former(), fields.successor())).stream()
        .flatMapToDouble(record -> of(record).stream())
        .average();
  }

  private OptionalDouble of(VectorRecord record) {
    DenseVector old = record.vectors().get(fields.former());
    DenseVector next = record.vectors().get(fields.successor());
    return old == null || next == null
        ? OptionalDouble.empty()
        : of(old, next, Set.of(record.id()));
  }

  private OptionalDouble of(DenseVector old, DenseVector next, Set<RecordId> excluded) {
    progress.checkCancelled();
    Set<RecordId> before = nearest(fields.former(), old, excluded);
    Set<RecordId> after = nearest(fields.successor(), next, excluded);
    double found = Math.max(before.size(), after.size());
    return found == 0
        ? OptionalDouble.empty()
        : OptionalDouble.of(before.stream().filter(after::contains).count() / found);
  }

  private Set<RecordId> nearest(String field, DenseVector query, Set<RecordId> excluded) {
    return collection
        .search(SearchRequest.nearest(field, query, k + excluded.size()))
        .neighbors()
        .stream()
        .map(neighbor -> neighbor.record().id())
        .filter(id -> !excluded.contains(id))
        .limit(k)
        .collect(Collectors.toSet());
  }
}
