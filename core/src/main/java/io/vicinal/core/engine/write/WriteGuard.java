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
import io.vicinal.api.internal.schema.SchemaVersion;
import io.vicinal.core.engine.view.StoredRow;
import io.vicinal.core.filter.FilterExtensions;
import io.vicinal.core.filter.RowFilter;
import io.vicinal.core.rows.RowGroup;
import java.nio.charset.StandardCharsets;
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
 * <p>The guard of a backfill also compares texts. Each of its patches changes only a vector field,
 * and carries the text that the record must still have in the column that the filter names.
 *
 * @param sql the filter as the log has it, after {@value #SAME_TEXT} if texts are compared
 */
public record WriteGuard(String sql) {
  /** A guard that no record passes. */
  static final WriteGuard NEVER = new WriteGuard("FALSE");

  /** No filter begins like this. */
  private static final String SAME_TEXT = "=";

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
    Filter missing = SourceProperties.unembedded(source.column(), Optional.of(source.field()));
    return new WriteGuard(SAME_TEXT + FilterText.toSql(missing));
  }

  /** Whether it is the guard of a backfill. */
  public boolean comparesTexts() {
    return sql.startsWith(SAME_TEXT);
  }

  /**
   * The column whose texts the guard of a backfill compares. It is read from the filter, because a
   * lenient source is not part of a schema's version, so replicas may disagree on it.
   */
  Optional<String> comparedColumn() {
    return comparesTexts()
            && filter() instanceof Filter.And both
            && both.operands().get(1) instanceof Filter.Not hasText
            && hasText.operand() instanceof Filter.IsNull text
        ? Optional.of(text.field().name())
        : Optional.empty();
  }

  private Filter filter() {
    return FilterParser.parse(comparesTexts() ? sql.substring(SAME_TEXT.length()) : sql);
  }

  private WriteGuard with(Filter other) {
    return new WriteGuard((comparesTexts() ? SAME_TEXT : "") + FilterText.toSql(other));
  }

  /** Names a part of the filter that release 0.2.0 cannot apply, if it has one. */
  public Optional<String> extension(CollectionSchema schema) {
    return FilterExtensions.in(filter(), schema).findFirst();
  }

  /** This guard for a later schema; empty if that has dropped or widened one of its columns. */
  Optional<WriteGuard> mapped(SchemaVersion own, SchemaVersion later) {
    // What is logged must be applied, even if this thread's request is refused or abandoned.
    return RequestMeter.none().call(() -> FilterMapping.of(filter(), own, later).map(this::with));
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
    public boolean test(StoredRow row) {
      if (row.columns() != rowGroup) {
        rowGroup = row.columns();
        passes = filter.on(row.rowGroup() == null ? RowGroup.of(row.columns()) : row.rowGroup());
      }
      return passes.test(row.row());
    }
  }
}
