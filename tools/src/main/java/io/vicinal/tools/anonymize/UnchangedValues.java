package io.vicinal.tools.anonymize;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.tools.anonymize.ValuePath.Step;
import java.util.List;
import java.util.stream.Stream;

/** Names what no rule reaches, for the user to check. */
final class UnchangedValues {
  private UnchangedValues() {}

  /** Of a column that is not dropped, given the paths of all rules. */
  static Stream<String> of(TableColumn column, List<ValuePath> paths) {
    List<ValuePath> within = within(column.name(), paths);
    if (column instanceof Attribute attribute) {
      return of(column.name(), attribute.type(), within);
    }
    return within.isEmpty() ? Stream.of(column.name()) : Stream.empty();
  }

  private static Stream<String> of(String name, AttributeType type, List<ValuePath> paths) {
    if (paths.isEmpty()) {
      return Stream.of(name);
    } else if (type instanceof AttributeType.Array array) {
      return of(name, array.element(), paths);
    } else if (type instanceof AttributeType.Struct struct) {
      return struct.fields().stream()
          .flatMap(
              field -> of(name + "." + field.name(), field.type(), within(field.name(), paths)));
    } else if (type instanceof AttributeType.Map || type == ScalarType.JSON) {
      boolean all =
          paths.stream().anyMatch(path -> path.first().equals(Step.ANY) && path.rest().isEmpty());
      return Stream.of(
          all ? "keys in " + name + " without a rule for @key" : "the rest of " + name);
    }
    return Stream.empty();
  }

  private static List<ValuePath> within(String name, List<ValuePath> paths) {
    return paths.stream().filter(path -> path.first().matches(name)).map(ValuePath::rest).toList();
  }
}
