package io.vicinal.core.engine.search;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Selection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.search.ValuePath;
import io.vicinal.api.internal.size.HeapSize;
import io.vicinal.core.distance.MetricDistance;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Wraps a record from another node or cluster as a hit.
 *
 * @param record with the {@linkplain #fields fields} that its search needs
 */
public record RecordHit(
    float distance, VectorRecord record, SearchRequest request, CollectionSchema schema)
    implements Hit {
  /** What a request returns, and what it chooses neighbours by. */
  public static Projection fields(SearchRequest request, CollectionSchema schema) {
    if (isPlain(request.selection())) {
      return request.projection();
    }
    Set<String> fields = request.projection().allFields(schema);
    request
        .selection()
        .grouping()
        .map(by -> ValuePath.of(schema, by.attribute()).attribute().name())
        .ifPresent(fields::add);
    request.selection().mmr().ifPresent(mmr -> fields.add(request.vectorField()));
    return Projection.of(fields.toArray(String[]::new));
  }

  private static boolean isPlain(Selection selection) {
    return selection.grouping().isEmpty() && selection.mmr().isEmpty();
  }

  @Override
  public RecordId id() {
    return record.id();
  }

  @Override
  public Optional<Object> group() {
    ValuePath path = ValuePath.of(schema, request.selection().grouping().orElseThrow().attribute());
    return path.group(record.attributes().get(path.attribute().name()));
  }

  @Override
  public void copyVector(float[] into) {
    VectorField field = schema.vectorField(request.vectorField());
    Objects.requireNonNull(record.vectors().get(field.name())).copyTo(into, 0);
    MetricDistance.of(field.metric()).prepare(into, 0, into.length);
  }

  @Override
  public VectorRecord read() {
    VectorRecord wanted =
        isPlain(request.selection()) ? record : record.only(request.projection().allFields(schema));
    RequestMeter.current().take(HeapSize.of(wanted));
    return wanted;
  }
}
