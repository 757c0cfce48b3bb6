package io.vicinal.core.segment;

import io.vicinal.api.FieldStatistics;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorField;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.attribute.AttributeIndexes;
import io.vicinal.core.index.VectorIndex;
import io.vicinal.core.rows.RowMapping;
import io.vicinal.core.rows.Rows;
import io.vicinal.core.rows.VectorOrdinals;
import io.vicinal.core.sparse.SparseIndex;
import io.vicinal.core.text.TextIndexes;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Shows a segment in another version of the schema than the one that it was written in. Columns are
 * matched by their ids, and those that the segment lacks are null. Thread safe.
 */
public final class ProjectedSegment implements Segment {
  private final Segment stored;
  private final SchemaMapping names;
  private final RowMapping rows;
  private final AttributeIndexes attributeIndexes;

  /** The stored name of each column that the segment has. */
  private final Map<String, String> fields = new HashMap<>();

  /** An empty index for each other dense field. */
  private final Map<String, VectorIndex> added = new ConcurrentHashMap<>();

  private ProjectedSegment(Segment stored, SchemaVersion version) {
    this.stored = stored;
    this.names = new SchemaMapping(stored.schema(), version);
    this.rows = RowMapping.of(names);
    this.attributeIndexes = stored.attributeIndexes().sharing(rows::isUnchanged, rows::unconverted);
    for (String name : version.schema().layout().order()) {
      names.sourceName(List.of(name)).ifPresent(source -> fields.put(name, source));
    }
  }

  /** Some rows of the segment in this version. A user of either is a user of both. */
  public Rows project(Rows some) {
    return some.as(rows);
  }

  @Override
  public long id() {
    return stored.id();
  }

  @Override
  public SchemaVersion schema() {
    return names.target();
  }

  @Override
  public Segment stored() {
    return stored;
  }

  @Override
  public ProjectedSegment as(SchemaVersion version) {
    return stored.as(version);
  }

  @Override
  public Optional<String> storedName(String column) {
    return Optional.ofNullable(fields.get(column));
  }

  @Override
  public VectorIndex index(String vectorField) {
    String name = fields.get(vectorField);
    return name != null
        ? stored.index(name)
        : added.computeIfAbsent(
            vectorField, each -> IndexFormats.empty(schema().schema().vectorField(each)));
  }

  @Override
  public FieldStatistics statistics(VectorField field) {
    return storedName(field.name())
        .map(name -> stored.statistics(field.named(name)))
        .orElse(FieldStatistics.NONE);
  }

  @Override
  public VectorOrdinals ordinals(String vectorField) {
    String name = fields.get(vectorField);
    return name == null ? VectorOrdinals.NONE : stored.ordinals(name);
  }

  @Override
  public SparseIndex sparseIndex(String sparseField) {
    String name = fields.get(sparseField);
    return name == null ? IndexFormats.NO_POSTINGS : stored.sparseIndex(name);
  }

  @Override
  public TextIndexes textIndexes() {
    return stored.textIndexes();
  }

  @Override
  public AttributeIndexes attributeIndexes() {
    return attributeIndexes;
  }

  @Override
  public int find(RecordId id, Rows visible) {
    return stored.find(id, visible);
  }

  @Override
  public void release() {
    stored.release();
  }

  /** Keeps the projections of one segment until that is freed. Thread safe. */
  public static final class Cache {
    private final Map<SchemaRef, ProjectedSegment> projections = new ConcurrentHashMap<>();
    private volatile boolean closed;

    /** The projection of the segment that this cache belongs to. */
    public ProjectedSegment of(Segment segment, SchemaVersion version) {
      ProjectedSegment known = projections.get(version.ref());
      if (known == null) {
        known =
            projections.computeIfAbsent(
                version.ref(), ref -> new ProjectedSegment(segment, version));
        if (closed) {
          close();
        }
      }
      return known;
    }

    /** Gives the memory of their attribute indexes back. Readers that remain test the rows. */
    public void close() {
      closed = true;
      projections.values().forEach(each -> each.attributeIndexes.close());
    }
  }
}
