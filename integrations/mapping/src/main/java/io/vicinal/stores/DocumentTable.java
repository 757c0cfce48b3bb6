package io.vicinal.stores;

import static io.vicinal.stores.StoreLayout.METADATA;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.LogicalType;
import io.vicinal.api.Neighbor;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.convert.Numbers;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Maps documents to the records of one schema.
 *
 * <p>A metadata key is the column of its name, or where that is null, a key in the column {@code
 * metadata}. So documents keep their values when a column is added after they were written.
 */
final class DocumentTable {
  private final VectorCollection collection;
  private final CollectionSchema schema;
  private final String text;
  private final VectorField vector;
  private final Optional<Attribute> rest;
  private final DocumentIds ids;

  /** The columns that are metadata keys. They include the parts of a composite key. */
  private final Map<String, Attribute> columns = new LinkedHashMap<>();

  /** Refuses a collection that does not fit the layout. */
  DocumentTable(VectorCollection collection, StoreLayout layout) {
    this.collection = collection;
    this.schema = collection.schema();
    this.text = textColumn(schema, layout);
    this.vector = vectorColumn(schema, layout);
    this.rest = schema.findAttribute(METADATA).filter(column -> hasKeys(column.type()));
    this.ids = new DocumentIds(collection);
    for (Attribute column : schema.attributes()) {
      boolean isId = schema.key().names().equals(List.of(column.name()));
      if (!isId && !column.name().equals(text) && !rest.equals(Optional.of(column))) {
        columns.put(column.name(), column);
      }
    }
  }

  private static String textColumn(CollectionSchema schema, StoreLayout layout) {
    List<String> strings =
        schema.attributes().stream()
            .filter(each -> isString(each.type()))
            .map(Attribute::name)
            .toList();
    if (!strings.contains(layout.textColumn())) {
      throw unfit(
          layout,
          "it has no string column '%s'; set the text column to one of %s"
              .formatted(layout.textColumn(), strings));
    }
    return layout.textColumn();
  }

  private static VectorField vectorColumn(CollectionSchema schema, StoreLayout layout) {
    List<String> names = schema.vectorFields().stream().map(VectorField::name).toList();
    Optional<String> chosen =
        layout.vectorColumn().or(() -> names.stream().filter(any -> names.size() == 1).findAny());
    if (chosen.filter(names::contains).isEmpty()) {
      String problem =
          chosen
              .map(name -> "it has no vector column '" + name + "'")
              .orElse("it has " + names.size() + " vector columns");
      throw unfit(layout, problem + "; set the vector column to one of " + names);
    }
    VectorField field = schema.vectorField(chosen.orElseThrow());
    if (layout.metric().isPresent() && layout.metric().get() != field.metric()) {
      throw unfit(
          layout,
          "its metric is %s, not %s; leave the metric out, or use a new collection"
              .formatted(field.metric(), layout.metric().get()));
    }
    return field;
  }

  private static VicinalException unfit(StoreLayout layout, String problem) {
    return new VicinalException(
        ErrorCode.INVALID_CONFIGURATION,
        "Cannot use collection '%s' as a store: %s".formatted(layout.collection(), problem));
  }

  VectorCollection collection() {
    return collection;
  }

  DocumentIds ids() {
    return ids;
  }

  String vectorColumn() {
    return vector.name();
  }

  /** A filter that no record passes, because a key column is never null. */
  Filter nothing() {
    return new Filter.IsNull(FieldReference.of(schema.key().names().get(0)));
  }

  /** All attributes, and of the vectors only the store's own. */
  Projection withVector() {
    Stream<String> attributes = schema.attributes().stream().map(Attribute::name);
    return Projection.of(
        Stream.concat(attributes, Stream.of(vector.name())).toArray(String[]::new));
  }

  VectorRecord record(Entry entry) {
    Map<String, Object> others = MetadataValues.plain(entry);
    Map<String, Object> attributes = new LinkedHashMap<>();
    for (Attribute column : columns.values()) {
      Object value = others.remove(column.name());
      if (value != null) {
        attributes.put(column.name(), toColumn(entry, column, value));
      }
    }
    RecordId id = ids.assign(entry.id(), attributes);
    if (rest.isPresent()) {
      attributes.put(METADATA, toColumn(entry, rest.get(), others));
    } else if (!others.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_FIELD,
          "Cannot add document '%s': %s".formatted(entry.id(), noColumn(others.keySet())));
    }
    if (entry.text() != null) {
      attributes.put(text, entry.text());
    }
    return schema.withKeyColumns(
        new VectorRecord(id, Map.of(vector.name(), entry.vector()), attributes));
  }

  private static Object toColumn(Entry entry, Attribute column, Object value) {
    return ColumnValues.toColumn(
        column, value, problem -> MetadataValues.refused(entry.id(), column.name(), problem));
  }

  private String noColumn(Object keys) {
    return "collection '%s' has no column for the metadata %s; use its columns %s, or add the"
            .formatted(collection.name(), keys, columns.keySet())
        + " json column 'metadata'";
  }

  Hit hit(Neighbor neighbor) {
    VectorRecord record = neighbor.record();
    return new Hit(
        record.id().toString(),
        (String) record.attributes().get(text),
        metadata(record),
        Optional.ofNullable(record.vectors().get(vector.name())),
        vector.metric(),
        neighbor.distance());
  }

  Map<String, Object> metadata(VectorRecord record) {
    Map<String, Object> metadata = new LinkedHashMap<>();
    if (rest.isPresent()) {
      Object stored = ColumnValues.fromColumn(rest.get().type(), record.attributes().get(METADATA));
      if (stored instanceof Map<?, ?> fields) {
        fields.forEach((key, value) -> metadata.put(key.toString(), value));
      } else {
        metadata.put(METADATA, stored);
      }
    }
    for (Attribute column : columns.values()) {
      Object value = ColumnValues.fromColumn(column.type(), record.attributes().get(column.name()));
      if (value != null) {
        metadata.put(column.name(), value);
      }
    }
    metadata.values().removeIf(Objects::isNull);
    return metadata;
  }

  /**
   * Returns where a key's value may be, in order of precedence. A key with dots is a path into
   * nested metadata, unless a document has that very key.
   */
  List<FieldReference> places(String key) {
    return typedPlaces(key).stream().map(Place::field).toList();
  }

  /** Those of the places that take the literals of the first one. The node refuses the others. */
  List<FieldReference> comparablePlaces(String key) {
    List<Place> places = typedPlaces(key);
    AttributeType first = family(places.get(0).type());
    return places.stream()
        .filter(place -> place.type() == ScalarType.JSON || family(place.type()).equals(first))
        .map(Place::field)
        .toList();
  }

  private List<Place> typedPlaces(String key) {
    Attribute own = columns.get(key);
    if (own != null && (!own.nullable() || schema.partitionKey().equals(Optional.of(key)))) {
      // It was not added later, and a second place would make a search ask every shard.
      return List.of(new Place(FieldReference.of(key), own.type()));
    }
    List<Place> places = new ArrayList<>(placesOf(List.of(key)));
    List<String> steps = List.of(key.split("\\.", -1));
    if (steps.size() > 1 && !steps.contains("")) {
      places.addAll(placesOf(steps));
    }
    if (places.isEmpty()) {
      throw new VicinalException(
          ErrorCode.UNKNOWN_FIELD, "Cannot filter: " + noColumn("'" + key + "'"));
    }
    return Collections.unmodifiableList(places);
  }

  private record Place(FieldReference field, AttributeType type) {}

  private List<Place> placesOf(List<String> path) {
    Optional<Place> inColumn =
        Optional.ofNullable(columns.get(path.get(0)))
            .flatMap(column -> place(column, path.subList(1, path.size())));
    Optional<Place> inRest = rest.flatMap(column -> place(column, path));
    return Stream.concat(inColumn.stream(), inRest.stream()).toList();
  }

  private static Optional<Place> place(Attribute column, List<String> path) {
    Optional<AttributeType> type = Optional.of(column.type());
    for (String step : path) {
      type = type.flatMap(outer -> ColumnValues.inside(outer, step));
    }
    return type.map(inner -> new Place(new FieldReference(column.name(), path), inner));
  }

  /** The types of one family take the same literals. */
  private static AttributeType family(AttributeType type) {
    if (Numbers.bits(type) > 0
        || type == ScalarType.FLOAT32
        || type instanceof AttributeType.Decimal) {
      return ScalarType.FLOAT64;
    }
    return isString(type) || type == LogicalType.UUID ? ScalarType.STRING : type;
  }

  private static boolean isString(AttributeType type) {
    return type == ScalarType.STRING || type instanceof AttributeType.Text;
  }

  private static boolean hasKeys(AttributeType type) {
    return type == ScalarType.JSON
        || type instanceof AttributeType.Map
        || type instanceof AttributeType.Struct;
  }
}
