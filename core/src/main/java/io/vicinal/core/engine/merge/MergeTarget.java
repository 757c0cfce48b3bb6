package io.vicinal.core.engine.merge;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.index.VectorIndexFormat;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.text.TextIndexes;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Says what a merged segment is like.
 *
 * @param version the schema that it is in
 * @param formats of its dense fields, by name
 * @param texts its text indexes
 * @param occasion why the shard looks for a merge
 */
record MergeTarget(
    SchemaVersion version,
    Map<String, VectorIndexFormat> formats,
    List<TextIndexes.Key> texts,
    MergePolicy.Occasion occasion) {
  CollectionSchema schema() {
    return version.schema();
  }

  VectorIndexFormat format(VectorField field) {
    return Objects.requireNonNull(formats.get(field.name()), field.name());
  }

  MergePolicy policy() {
    if (formats.isEmpty()) {
      return MergePolicy.LISTS;
    }
    return formats.values().stream().allMatch(VectorIndexFormat::staysOnDisk)
        ? MergePolicy.ofLists(occasion)
        : MergePolicy.ofGraphs(occasion);
  }

  /** Whether a field's index is built from nothing, since a source lacks it in that format. */
  boolean converts(VectorField field, List<SegmentView> sources) {
    return sources.stream()
        .map(each -> (SealedSegment) each.segment())
        .anyMatch(source ->
            source.unindexedComponents() > 0
                || !source
                    .format(version, field.name())
                    .orElse(format(field))
                    .equals(format(field)));
  }
}
