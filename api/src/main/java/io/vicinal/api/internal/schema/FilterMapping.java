package io.vicinal.api.internal.schema;

import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.FilterBinding;
import io.vicinal.api.internal.rules.TextProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Rewrites a filter for a later schema, in which its columns may have other names. */
public final class FilterMapping {
  private final CollectionSchema earlier;

  /** From the later schema back to the earlier one, which finds the later names. */
  private final SchemaMapping names;

  private boolean isExact = true;

  private FilterMapping(SchemaVersion earlier, SchemaVersion later) {
    this.earlier = earlier.schema();
    this.names = new SchemaMapping(later, earlier);
  }

  /**
   * The filter that is true of the same records. It is empty if one of its columns was dropped or
   * has another type or analyzer, since the same literal may then match other values.
   *
   * @param filter one that fits the earlier schema
   */
  public static Optional<Filter> of(Filter filter, SchemaVersion earlier, SchemaVersion later) {
    FilterMapping mapping = new FilterMapping(earlier, later);
    Filter mapped = mapping.map(filter);
    return mapping.isExact && FilterBinding.isAccepted(mapped, later.schema())
        ? Optional.of(mapped)
        : Optional.empty();
  }

  private Filter map(Filter filter) {
    if (filter instanceof Filter.Comparison each) {
      return new Filter.Comparison(compared(each.field()), each.operator(), each.literal());
    } else if (filter instanceof Filter.In in) {
      return new Filter.In(compared(in.field()), in.literals());
    } else if (filter instanceof Filter.ArrayContains contains) {
      return new Filter.ArrayContains(compared(contains.field()), contains.literal());
    } else if (filter instanceof Filter.StartsWith like) {
      return new Filter.StartsWith(renamed(like.field()), like.prefix());
    } else if (filter instanceof Filter.Like like) {
      return new Filter.Like(renamed(like.field()), like.pattern());
    } else if (filter instanceof Filter.Match match) {
      return new Filter.Match(analyzed(match.field()), match.query());
    } else if (filter instanceof Filter.IsNull isNull) {
      return new Filter.IsNull(renamed(isNull.field()));
    } else if (filter instanceof Filter.CaseMapped mapped) {
      return new Filter.CaseMapped(mapped.letters(), map(mapped.condition()));
    } else if (filter instanceof Filter.Is is) {
      return new Filter.Is(map(is.operand()), is.truth());
    } else if (filter instanceof Filter.And and) {
      return new Filter.And(and.operands().stream().map(this::map).toList());
    } else if (filter instanceof Filter.Or or) {
      return new Filter.Or(or.operands().stream().map(this::map).toList());
    }
    return new Filter.Not(map(((Filter.Not) filter).operand()));
  }

  private FieldReference compared(FieldReference field) {
    FieldReference renamed = renamed(field);
    isExact =
        isExact
            && FilterBinding.typeOf(field, earlier)
                .equals(FilterBinding.typeOf(renamed, names.source().schema()));
    return renamed;
  }

  private FieldReference analyzed(FieldReference field) {
    FieldReference renamed = renamed(field);
    isExact =
        isExact
            && TextProperties.analysis(earlier, field.name())
                .equals(TextProperties.analysis(names.source().schema(), renamed.name()));
    return renamed;
  }

  private FieldReference renamed(FieldReference field) {
    if (field.name().equals(earlier.idColumn())
        || !earlier.layout().order().contains(field.name())) {
      return FieldReference.of(names.source().schema().idColumn());
    }
    List<String> path = List.of(field.name());
    String column = laterName(path);
    List<String> steps = new ArrayList<>();
    for (String step : field.path()) {
      FieldReference parent =
          new FieldReference(field.name(), field.path().subList(0, steps.size()));
      boolean isField = FilterBinding.typeOf(parent, earlier) instanceof AttributeType.Struct;
      path = isField ? ColumnIds.child(path, step) : path;
      steps.add(isField ? laterName(path) : step);
    }
    return new FieldReference(column, steps);
  }

  private String laterName(List<String> path) {
    Optional<String> name = names.sourceName(path);
    isExact &= name.isPresent();
    return name.orElse("");
  }
}
