package io.vicinal.core.engine.write;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.filter.FilterParser;
import io.vicinal.api.filter.FilterText;
import io.vicinal.api.internal.request.RequestMeter;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.schema.FilterMapping;
import io.vicinal.api.internal.schema.SchemaMapping;
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.filter.FilterExtensions;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.rows.RowGroup;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * Holds the filter of a write by filter, which is logged with each of its batches. A change is
 * applied only if its record passes the filter then, so it cannot undo a write that came after the
 * scan.
 *
 * @param sql the filter
 * @param backfill present if the write is a backfill, whose guard also compares texts
 */
public record WriteGuard(String sql, Optional<Backfill> backfill) {
  /** A guard that no record passes. */
  static final WriteGuard NEVER = new WriteGuard("FALSE");

  /**
   * Names the columns of a backfill. They are logged, because a lenient source is not part of a
   * schema's version, so replicas may disagree on it.
   *
   * @param field the only field that the patches change
   * @param column in which each patch carries the text that its record must still have
   */
  public record Backfill(String field, String column) {}

  /** The guard of a filter in SQL. */
  public WriteGuard(String sql) {
    this(sql, Optional.empty());
  }

  /** Takes the text as UTF-8 keeps it, so that what is validated is what a replay reads. */
  public WriteGuard {
    sql = new String(sql.getBytes(StandardCharsets.UTF_8), StandardCharsets.UTF_8);
  }

  /** The guard of a filter. */
  public static WriteGuard of(Filter filter) {
    return new WriteGuard(FilterText.toSql(filter));
  }

  /** The guard of the patches of a backfill. */
  public static WriteGuard ofBackfill(EmbeddingSource source) {
    return ofBackfill(source.field(), source.column());
  }

  static WriteGuard ofBackfill(String field, String column) {
    Filter missing = SourceProperties.unembedded(column, Optional.of(field));
    return new WriteGuard(FilterText.toSql(missing), Optional.of(new Backfill(field, column)));
  }

  private Filter filter() {
    return FilterParser.parse(sql);
  }

  /** Names a part of the filter that release 0.2.0 cannot apply, if it has one. */
  public Optional<String> extension(CollectionSchema schema) {
    return FilterExtensions.in(filter(), schema).findFirst();
  }

  /** This guard for a later schema; empty if that has dropped or widened one of its columns. */
  Optional<WriteGuard> mapped(SchemaVersion own, SchemaVersion later) {
    if (backfill.isPresent()) {
      SchemaMapping names = new SchemaMapping(later, own);
      Optional<String> column = names.sourceName(List.of(backfill.get().column()));
      return names
          .sourceName(List.of(backfill.get().field()))
          .flatMap(field -> column.map(text -> ofBackfill(field, text)));
    }
    // What is logged must be applied, even if this thread's request is refused or abandoned.
    return RequestMeter.none()
        .call(() -> FilterMapping.of(filter(), own, later).map(WriteGuard::of));
  }

  /** A test of records, for one thread; throws if the filter does not fit the schema. */
  public Predicate<StoredRow> bind(CollectionSchema schema) {
    return new RowTest(RowFilter.verifying(FilterBinding.bind(filter(), schema)));
  }

  /** Keeps the filter compiled for the last row group: ids come in the order of a scan. */
  private static final class RowTest implements Predicate<StoredRow> {
    private final RowFilter filter;
    private @Nullable VectorSchemaRoot rowGroup;
    private IntPredicate passes = row -> false;

    RowTest(RowFilter filter) {
      this.filter = filter;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // A root's equals compares all of its values.
    public boolean test(StoredRow row) {
      if (row.columns() != rowGroup) {
        rowGroup = row.columns();
        passes = filter.on(row.rowGroup() == null ? RowGroup.of(row.columns()) : row.rowGroup());
      }
      return passes.test(row.row());
    }
  }
}
