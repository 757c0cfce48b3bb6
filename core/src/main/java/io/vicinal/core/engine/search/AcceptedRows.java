package io.vicinal.core.engine.search;

import io.vicinal.api.internal.schema.SchemaRef;
import io.vicinal.core.engine.view.SegmentView;
import io.vicinal.core.filter.FilterPlanner;
import io.vicinal.core.filter.FilterPlanner.Plan;
import io.vicinal.core.rows.RowSet;
import io.vicinal.core.segment.SealedSegment;
import io.vicinal.core.segment.Segment;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Finds the live rows of a view that pass a filter, once for all searches of the view. Thread safe.
 */
public final class AcceptedRows {

  /** More rows are cached however cheap they were to find, since an index may derive from them. */
  private static final int FEW_ROWS = 128;

  private final Optional<FilterPlanner> planner;
  private final FilterCache.RowSets remembered;
  private final Map<SegmentView, SegmentMatches> found;

  /** Those of all rows that the filter of a planner is true on, if there is one. */
  public AcceptedRows(Optional<FilterPlanner> planner, FilterCache.RowSets remembered) {
    this.planner = planner;
    this.remembered = remembered;
    this.found = planner.isEmpty() ? Map.of() : new IdentityHashMap<>();
  }

  /** The rows of a segment; null if there is no filter. */
  public synchronized @Nullable SegmentMatches of(SegmentView segment) {
    return planner.isEmpty()
        ? null
        : found.computeIfAbsent(segment, each -> find(each, planner.get()));
  }

  private SegmentMatches find(SegmentView view, FilterPlanner planner) {
    Segment segment = view.segment();
    SchemaRef schema = segment.schema().ref();
    boolean isConstant =
        segment.stored() instanceof SealedSegment
            && view.overlay()
                .flatMap(overlay -> overlay.fieldIn(segment.schema()))
                .filter(field -> planner.filter().testsForNull(field.name()))
                .isEmpty();
    Optional<RowSet> known =
        isConstant ? remembered.find(segment.id(), schema, planner.filter()) : Optional.empty();
    if (known.isPresent()) {
      return new SegmentMatches(view, planner.filter(), known.get(), remembered);
    }
    Optional<Plan> plan = planner.plan(view.rows(), segment);
    RowSet matches =
        plan.isPresent()
            ? RowSet.copyOf(plan.get().rows().get())
            : RowSet.copyOf(planner.filter().matches(view.rows()));
    if (isConstant && (matches.count() > FEW_ROWS || plan.filter(Plan::isNegligible).isEmpty())) {
      remembered.put(segment.id(), schema, planner.filter(), matches);
    }
    return new SegmentMatches(view, planner.filter(), matches, null);
  }
}
