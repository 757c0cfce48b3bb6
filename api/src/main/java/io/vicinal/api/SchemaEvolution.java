package io.vicinal.api;

import io.vicinal.api.internal.rules.TextProperties;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** Checks a whole new schema against the present one. It may add columns, and changes none. */
final class SchemaEvolution {
  /** Write batches have these columns beside the user's, and all four give way together. */
  private static final List<String> WRITE_COLUMNS =
      List.of("_op", "_fields", "_if_absent", "_if_version");

  private SchemaEvolution() {}

  static CollectionSchema withColumns(CollectionSchema schema, List<? extends TableColumn> added) {
    List<TableColumn> columns = new ArrayList<>(schema.columns());
    List<VectorField> vectorFields = new ArrayList<>(schema.vectorFields());
    List<SparseField> sparseFields = new ArrayList<>(schema.sparseFields());
    List<Attribute> attributes = new ArrayList<>(schema.attributes());
    for (TableColumn column : added) {
      Optional<TableColumn> present =
          columns.stream().filter(each -> each.name().equals(column.name())).findFirst();
      if (present.isPresent()) {
        requireSame(column, present.get());
        continue;
      }
      columns.add(column);
      if (column instanceof VectorField vector) {
        vectorFields.add(vector);
      } else if (column instanceof SparseField sparse) {
        sparseFields.add(sparse);
      } else {
        attributes.add((Attribute) column);
      }
    }
    TableLayout layout =
        schema.layout().withOrder(columns.stream().map(TableColumn::name).toList());
    CollectionSchema next =
        new CollectionSchema(
            schema.idType(), vectorFields, sparseFields, attributes, schema.versionField(), layout);
    next.checkContinues(schema);
    return next;
  }

  private static void requireSame(TableColumn column, TableColumn present) {
    if (column instanceof Attribute added && present instanceof Attribute attribute) {
      if (!added.type().equals(attribute.type())) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            "attribute '%s' of type %s; expected another name, or %s, which it has"
                .formatted(added.name(), added.type(), attribute.type()));
      }
    } else if (!column.equals(present)) {
      throw CollectionSchema.duplicate(column.name());
    }
  }

  /** A whole schema, unless it lacks a column, a comment or a property of the present one. */
  static CollectionSchema losingNothing(CollectionSchema given, CollectionSchema present) {
    CollectionSchema next = TextProperties.asStored(given, present);
    next.checkContinues(present);
    requireKept("the comment on", present.layout().comments(), next.layout().comments());
    requireKept("property", present.layout().properties(), next.layout().properties());
    return next;
  }

  private static void requireKept(
      String kind, Map<String, String> present, Map<String, String> next) {
    present.forEach((name, value) -> {
      if (!value.equals(next.get(name))) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            ("%s '%s' is '%s', which the new schema would lose; keep it, or say which schema is"
                    + " altered: send {\"from\": PRESENT, \"to\": NEW}, or in Java pass"
                    + " a function")
                .formatted(kind, name, value));
      }
    });
  }

  /** Why a schema cannot follow an earlier one; empty if it can. */
  static Optional<String> obstacle(CollectionSchema next, CollectionSchema earlier) {
    if (!next.key().equals(earlier.key()) || !next.versionField().equals(earlier.versionField())) {
      return Optional.of("the primary key and the version field cannot be changed");
    }
    if (!next.partitionKey().equals(earlier.partitionKey())) {
      return Optional.of(
          "the partition key cannot be changed; copy the records to a new collection");
    }
    if (!next.sparseFields().equals(earlier.sparseFields())) {
      return Optional.of(
          "sparse vector fields cannot be added, changed or dropped by a whole schema; send a list"
              + " of changes (updateSchema)");
    }
    return changedPrecision(next, earlier)
        .or(() -> obstacle(next.vectorFields(), earlier.vectorFields()))
        .or(() -> obstacle(next.attributes(), earlier.attributes()))
        .or(() -> takenSystemName(next, earlier));
  }

  private static Optional<String> obstacle(
      List<? extends TableColumn> next, List<? extends TableColumn> earlier) {
    for (int i = 0; i < earlier.size(); i++) {
      if (i >= next.size() || !isStoredAlike(next.get(i), earlier.get(i))) {
        return Optional.of(
            ("column '%s' cannot be changed or dropped by a whole schema; expected the present"
                    + " columns, then new ones, or a list of changes (updateSchema)")
                .formatted(earlier.get(i).name()));
      }
    }
    return next.stream()
        .skip(earlier.size())
        .filter(column -> !column.nullable())
        .findFirst()
        .map(column ->
            "column '%s' cannot be added as NOT NULL, as present records lack it;"
                    .formatted(column.name())
                + " declare it nullable");
  }

  private static Optional<String> changedPrecision(
      CollectionSchema next, CollectionSchema earlier) {
    return earlier.vectorFields().stream()
        .filter(field ->
            next.findVectorField(field.name())
                .filter(now -> now.precision() != field.precision())
                .isPresent())
        .findFirst()
        .map(field ->
            ("the precision of vector field '%s' is %s, and cannot be changed; add a"
                    + " field of the other precision, or copy the records to a new"
                    + " collection")
                .formatted(field.name(), field.precision().name().toLowerCase(Locale.ROOT)));
  }

  private static boolean isStoredAlike(TableColumn next, TableColumn earlier) {
    return (next instanceof VectorField field && earlier instanceof VectorField before)
        ? field
            .withSearchDefaults(before.hnsw().efSearch(), before.recallTarget())
            .with(IndexType.AUTO)
            .with(before.storage())
            .equals(before.with(IndexType.AUTO))
        : next.equals(earlier);
  }

  /** The names of the id's column, and of those that writes and segments add. */
  static List<String> systemNames(CollectionSchema earlier) {
    List<String> taken = new ArrayList<>(WRITE_COLUMNS);
    while (taken.stream().anyMatch(earlier.layout().order()::contains)) {
      taken.replaceAll(name -> "_" + name);
    }
    taken.add(earlier.idColumn());
    taken.add(earlier.systemColumn("_seq"));
    return taken;
  }

  private static Optional<String> takenSystemName(CollectionSchema next, CollectionSchema earlier) {
    List<String> taken = systemNames(earlier);
    return next.layout().order().stream()
        .filter(name -> taken.contains(name) && !earlier.layout().order().contains(name))
        .findFirst()
        .map(name ->
            "column '%s' cannot be added, since the collection stores a system column of that"
                    .formatted(name)
                + " name; choose another name, or create a table that has the column");
  }
}
