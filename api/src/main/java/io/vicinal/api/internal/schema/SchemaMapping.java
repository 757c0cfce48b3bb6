package io.vicinal.api.internal.schema;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.AttributeType.Array;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VicinalException;
import io.vicinal.api.Widening;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Matches the columns and fields of one version of a schema with those of another, by their ids.
 * Immutable.
 */
public final class SchemaMapping {
  private final SchemaVersion source;
  private final SchemaVersion target;
  private final Map<Integer, String> sourceNames = new HashMap<>();
  private final Map<String, TableColumn> sourceColumns = new HashMap<>();

  /** Maps data that was written in one version to the version in which it is read. */
  public SchemaMapping(SchemaVersion source, SchemaVersion target) {
    this.source = source;
    this.target = target;
    source.ids().byPath().forEach((path, id) -> sourceNames.put(id, path.get(path.size() - 1)));
    source.schema().columns().forEach(column -> sourceColumns.put(column.name(), column));
  }

  /** The version that the data was written in. */
  public SchemaVersion source() {
    return source;
  }

  /** The version that it is read in. */
  public SchemaVersion target() {
    return target;
  }

  /** What the source calls a column or a field of the target; empty if it lacks it. */
  public Optional<String> sourceName(List<String> path) {
    return Optional.ofNullable(sourceNames.get(target.ids().of(path)));
  }

  /** A column of the target as the source has it; empty if it lacks it. */
  public Optional<TableColumn> sourceColumn(String name) {
    return sourceName(List.of(name)).map(sourceColumns::get);
  }

  /**
   * The first column of the target whose values cannot be told from the source: the source is the
   * later version, and has dropped or widened it or one of its fields.
   */
  public Optional<String> lostColumn() {
    return target.schema().columns().stream()
        .filter(column -> !isReadable(column))
        .map(TableColumn::name)
        .findFirst();
  }

  private boolean isReadable(TableColumn column) {
    List<String> path = List.of(column.name());
    TableColumn stored = sourceColumn(column.name()).orElse(null);
    if (stored == null) {
      return isAddedLater(path);
    }
    return (column.nullable() || !stored.nullable())
        && (!(column instanceof Attribute attribute)
            || isReadable(path, attribute.type(), ((Attribute) stored).type()));
  }

  private boolean isReadable(List<String> path, AttributeType type, AttributeType stored) {
    if (type instanceof Array array && stored instanceof Array other) {
      return (array.nullableElements() || !other.nullableElements())
          && isReadable(path, array.element(), other.element());
    }
    if (type instanceof AttributeType.Map map && stored instanceof AttributeType.Map other) {
      return (map.nullableValues() || !other.nullableValues())
          && isReadable(path, map.value(), other.value());
    }
    if (type instanceof Struct struct && stored instanceof Struct other) {
      return struct.fields().stream()
          .allMatch(field -> isReadable(ColumnIds.child(path, field.name()), field, other));
    }
    return Widening.holds(type, stored);
  }

  private boolean isReadable(List<String> path, Struct.Field field, Struct parent) {
    return sourceName(path)
        .flatMap(parent::findField)
        .map(stored ->
            (field.nullable() || !stored.nullable())
                && isReadable(path, field.type(), stored.type()))
        .orElseGet(() -> isAddedLater(path));
  }

  private boolean isAddedLater(List<String> path) {
    return target.ids().of(path) > source.ids().last();
  }

  /**
   * Refuses a reader of the target if there is a {@link #lostColumn}.
   *
   * @throws VicinalException {@link ErrorCode#UNAVAILABLE}
   */
  public void requireReadable() {
    Optional<String> lost = lostColumn();
    if (lost.isPresent()) {
      throw new VicinalException(
          ErrorCode.UNAVAILABLE,
          ("Cannot read in schema %d: column '%s' was dropped or changed by schema %d; ask the"
                  + " database for the collection again")
              .formatted(target.id(), lost.get(), source.id()));
    }
  }
}
