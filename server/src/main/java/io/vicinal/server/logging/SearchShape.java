package io.vicinal.server.logging;

import io.vicinal.api.FusedRequest;
import io.vicinal.api.Printable;
import io.vicinal.api.SearchEffort;
import io.vicinal.api.SearchMode;
import io.vicinal.api.SearchRequest;
import io.vicinal.api.Selection;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import java.util.List;
import java.util.Optional;

/** A search as text, without its query and the values of its filter, which may be confidential. */
final class SearchShape {
  /** Of a shape or a plan. A filter may have a million operands. */
  static final int MAX_CHARACTERS = 2000;

  private final StringBuilder text = new StringBuilder();

  private SearchShape() {}

  static String of(SearchRequest request) {
    SearchShape shape = new SearchShape();
    shape.options(request);
    return shape.withFilter(request.filter());
  }

  static String of(FusedRequest request) {
    SearchShape shape = new SearchShape();
    shape.text.append("hybrid k=").append(request.k());
    for (SearchRequest branch : request.searches()) {
      shape.text.append(" [");
      shape.options(branch);
      shape.text.append(']');
    }
    return shape.withFilter(request.filter());
  }

  /** The beginning of a text, on one line and without control characters. */
  static String excerpt(CharSequence text) {
    return text.length() <= MAX_CHARACTERS
        ? Printable.of(text.toString())
        : Printable.of(text.subSequence(0, MAX_CHARACTERS) + "...");
  }

  private void options(SearchRequest request) {
    Selection selection = request.selection();
    text.append("field=").append(request.vectorField()).append(" k=").append(selection.k());
    if (selection.offset() > 0) {
      text.append(" offset=").append(selection.offset());
    }
    request.effort().map(SearchShape::effort).ifPresent(text::append);
    selection.grouping().ifPresent(groups -> text.append(" groupBy=").append(groups.attribute()));
    text.append(selection.mmr().isPresent() ? " mmr" : "");
    text.append(request.mode() == SearchMode.EXACT ? " exact" : "");
  }

  private static String effort(SearchEffort effort) {
    return effort instanceof SearchEffort.Width width
        ? " ef=" + width.ef()
        : " recallTarget=" + ((SearchEffort.RecallTarget) effort).recall();
  }

  private String withFilter(Optional<Filter> filter) {
    if (filter.isPresent()) {
      text.append(" filter=");
      filter(filter.get());
    }
    return excerpt(text);
  }

  private void filter(Filter filter) {
    if (filter instanceof Filter.Comparison comparison) {
      field(comparison.field()).append(' ').append(comparison.operator().sql()).append(" ?");
    } else if (filter instanceof Filter.In in) {
      field(in.field()).append(" IN (").append(in.literals().size()).append(" values)");
    } else if (filter instanceof Filter.StartsWith prefix) {
      field(prefix.field()).append(" LIKE ?%");
    } else if (filter instanceof Filter.Like like) {
      field(like.field()).append(" LIKE ?");
    } else if (filter instanceof Filter.Match match) {
      field(match.field()).append(" MATCH ").append(match.query().operator()).append(" ?");
    } else if (filter instanceof Filter.IsNull isNull) {
      field(isNull.field()).append(" IS NULL");
    } else if (filter instanceof Filter.ArrayContains contains) {
      text.append("ARRAY_CONTAINS(");
      field(contains.field()).append(", ?)");
    } else if (filter instanceof Filter.And and) {
      operands(and.operands(), " AND ");
    } else if (filter instanceof Filter.Or or) {
      operands(or.operands(), " OR ");
    } else if (filter instanceof Filter.Not not) {
      text.append("NOT ");
      filter(not.operand());
    } else if (filter instanceof Filter.Is is) {
      operands(List.of(is.operand()), "");
      text.append(" IS ?");
    } else if (filter instanceof Filter.CaseMapped mapped) {
      text.append(mapped.letters()).append(' ');
      filter(mapped.condition());
    }
  }

  private void operands(List<Filter> operands, String separator) {
    for (int i = 0; i < operands.size() && text.length() <= MAX_CHARACTERS; i++) {
      text.append(i == 0 ? "(" : separator);
      filter(operands.get(i));
    }
    text.append(')');
  }

  private StringBuilder field(FieldReference field) {
    text.append(field.name());
    field.path().forEach(key -> text.append('.').append(key));
    return text;
  }
}
