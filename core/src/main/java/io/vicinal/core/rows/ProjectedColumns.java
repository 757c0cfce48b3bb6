package io.vicinal.core.rows;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.arrow.ColumnMapping;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;

/**
 * Holds the columns that readers in other versions of the schema have needed of one row group,
 * until that is freed. Versions share the columns that they have in common. Thread safe.
 */
final class ProjectedColumns {
  private final RowGroup rowGroup;
  private final Map<ColumnMapping, FieldVector> columns = new HashMap<>();
  private final Map<SchemaRef, RowGroup> rowGroups = new ConcurrentHashMap<>();

  ProjectedColumns(RowGroup rowGroup) {
    this.rowGroup = rowGroup;
  }

  /** The row group in a version; its columns are made at their first use. */
  RowGroup rowGroup(RowMapping mapping) {
    return rowGroups.computeIfAbsent(
        mapping.target(), ref -> rowGroup.reading(mapping, () -> root(mapping)));
  }

  private VectorSchemaRoot root(RowMapping mapping) {
    BufferAllocator allocator = rowGroup.ids().getAllocator();
    return new VectorSchemaRoot(
        mapping.columns().stream().map(ColumnMapping::field).toList(),
        mapping.columns().stream().map(each -> column(each, allocator)).toList(),
        rowGroup.rowCount());
  }

  /** Shared memory is verified where it is used, and a copy before it is made. */
  private synchronized FieldVector column(ColumnMapping mapping, BufferAllocator allocator) {
    Optional<FieldVector> source =
        mapping.source().map(mapping.readsValues() ? rowGroup::column : rowGroup::unverified);
    return mapping.isUnchanged()
        ? source.orElseThrow()
        : columns.computeIfAbsent(
            mapping, each -> each.apply(source.orElse(null), rowGroup.rowCount(), allocator));
  }

  synchronized void close() {
    columns.values().forEach(FieldVector::close);
  }
}
