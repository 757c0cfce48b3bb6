package io.vicinal.testkit;

import static io.vicinal.testkit.ValueGenerator.oneOf;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ElementType;
import io.vicinal.api.LogicalType;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.SparseField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.Widening;
import io.vicinal.api.internal.schema.ColumnIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;

/**
 * Changes of schemas. Their names are few, so that dropped ones come back and others are swapped.
 */
public final class ChangeGenerator {
  private static final List<String> NAMES = List.of("x", "y", "X", "id", "n", "_op", "a.b");
  private static final List<AttributeType> WIDE =
      List.of(
          LogicalType.INT16,
          ScalarType.INT32,
          ScalarType.INT64,
          ScalarType.FLOAT64,
          ScalarType.STRING,
          new AttributeType.Decimal(21, 2),
          new AttributeType.Decimal(38, 18),
          AttributeType.Text.limited(40));

  private ChangeGenerator() {}

  /** One to three changes that a schema takes, one after the other. */
  public static List<SchemaChange> any(CollectionSchema schema, SplittableRandom random) {
    List<SchemaChange> changes = new ArrayList<>();
    CollectionSchema next = schema;
    for (int wanted = random.nextInt(1, 4); changes.size() < wanted; ) {
      SchemaChange change = candidate(next, random);
      Optional<CollectionSchema> changed = attempt(next, change);
      changed.ifPresent(each -> changes.add(change));
      next = changed.orElse(next);
    }
    return changes;
  }

  private static Optional<CollectionSchema> attempt(CollectionSchema schema, SchemaChange change) {
    try {
      return Optional.of(SchemaChange.applyAll(schema, List.of(change)));
    } catch (VicinalException refused) {
      return Optional.empty();
    }
  }

  private static SchemaChange candidate(CollectionSchema schema, SplittableRandom random) {
    List<String> path = oneOf(ColumnIds.paths(schema), random);
    String name = oneOf(random.nextBoolean() ? NAMES : schema.layout().order(), random);
    return switch (random.nextInt(14)) {
      case 0, 1 -> new SchemaChange.Add(SchemaGenerator.added(name, random));
      case 2 -> new SchemaChange.Add(new SparseField(name));
      case 3, 4 -> new SchemaChange.Add(path, new Attribute(name, TypeGenerator.any(random)));
      case 5 -> new SchemaChange.Drop(path);
      case 6, 7 -> new SchemaChange.Rename(path, name);
      case 8 -> new SchemaChange.MakeNullable(path);
      case 9 -> new SchemaChange.Move(path, Optional.of(name).filter(any -> random.nextBoolean()));
      case 10 -> new SchemaChange.WidenVector(path.get(0), ElementType.FLOAT64);
      case 11 -> new SchemaChange.Widen(path, oneOf(WIDE, random));
      default -> {
        Optional<AttributeType> type = schema.findAttribute(path.get(0)).map(Attribute::type);
        yield new SchemaChange.Widen(path.get(0), wider(type.orElse(ScalarType.INT64), random));
      }
    };
  }

  private static AttributeType wider(AttributeType type, SplittableRandom random) {
    if (type instanceof AttributeType.Array array) {
      return AttributeType.Array.of(wider(array.element(), random), true);
    }
    if (type instanceof AttributeType.Map map) {
      return new AttributeType.Map(map.key(), wider(map.value(), random), map.nullableValues());
    }
    if (type instanceof AttributeType.Struct struct) {
      return new AttributeType.Struct(
          struct.fields().stream()
              .map(each -> new AttributeType.Struct.Field(each.name(), wider(each.type(), random)))
              .toList());
    }
    List<AttributeType> choices = WIDE.stream().filter(each -> Widening.holds(each, type)).toList();
    return choices.isEmpty() ? type : oneOf(choices, random);
  }
}
