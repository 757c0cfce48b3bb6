package io.vicinal.api.internal.schema;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Expiry;
import io.vicinal.api.Printable;
import io.vicinal.api.SchemaChange;
import io.vicinal.api.TableColumn;
import io.vicinal.api.TableLayout;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ColumnProperties;
import io.vicinal.api.internal.rules.FieldSuccession;
import io.vicinal.api.internal.rules.PurgeRules;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.api.internal.rules.TextDefaults;
import io.vicinal.api.internal.rules.TextProperties;
import io.vicinal.api.internal.rules.TombstoneRules;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Holds one schema of a collection with the ids of its columns. Data names the version that it was
 * written in, and is read in any other by these ids. Immutable.
 *
 * @param schema the view that users have of it
 * @param origin what made it
 */
public record SchemaVersion(SchemaRef ref, CollectionSchema schema, ColumnIds ids, Origin origin) {
  /** What makes a version. The names are a part of the format. */
  public enum Origin {
    /** The creation of the collection, or a change of its schema. */
    ALTERED,
    /** A failed job took back the version before, whose columns nobody may write any more. */
    REVERTED,
    /** A snapshot was restored, so earlier versions need not lead to this one. */
    RESTORED
  }

  /** The version that a collection is created with. */
  public static SchemaVersion first(CollectionSchema schema) {
    return new SchemaVersion(SchemaRef.FIRST, schema, ColumnIds.first(schema), Origin.ALTERED);
  }

  /** Its number: 0 for the first version of a collection, and on without gaps. */
  public int id() {
    return ref.id();
  }

  /**
   * The version after some changes.
   *
   * @throws VicinalException as {@link SchemaChange#applyAll} does
   */
  public SchemaVersion after(List<? extends SchemaChange> changes) {
    CollectionSchema next = schema;
    ColumnIds nextIds = ids;
    for (SchemaChange change : changes) {
      next = SchemaChange.applyAll(next, List.of(change));
      if (change instanceof SchemaChange.Rename rename) {
        nextIds = nextIds.renamed(rename.path(), rename.name());
      }
      nextIds = nextIds.fitting(next);
    }
    return successor(next, nextIds, Origin.ALTERED);
  }

  /**
   * The version with a schema that {@linkplain CollectionSchema#continues continues} this one's.
   *
   * @throws VicinalException as {@link CollectionSchema#checkContinues} does
   */
  public SchemaVersion continuedAs(CollectionSchema next) {
    next.checkContinues(schema);
    return successor(next, ids.fitting(next), Origin.ALTERED);
  }

  /** The version that returns to a schema which this one's continues. */
  public SchemaVersion revertedTo(CollectionSchema before) {
    return successor(before, ids.fitting(before), Origin.REVERTED);
  }

  /**
   * Properties, storage and the defaults of searches change within a version. The retention of
   * tombstones does not: replicas must change it at the same entry. Nor do text indexes, whose
   * settings each segment names by its version, nor sources, whose models each write names by its
   * version. A snapshot keeps the properties of its moment.
   */
  private SchemaVersion successor(CollectionSchema next, ColumnIds nextIds, Origin cause) {
    if (!Objects.equals(
        next.layout().properties().get(TombstoneRules.PROPERTY),
        schema.layout().properties().get(TombstoneRules.PROPERTY))) {
      TombstoneRules.checkProperty(next);
    }
    ChunkingProperties.checkChange(schema, next, column -> nameIn(next, nextIds, column));
    SourceProperties.checkChange(schema, next);
    PurgeRules.checkChange(schema, next);
    if (!expirySettings(next).equals(expirySettings(schema))) {
      Expiry.in(next);
    }
    boolean hasSameColumns =
        nextIds.equals(ids)
            && haveSameVersionedSettings(next, schema)
            && next.continues(schema)
            && next.layout().withProperties(Map.of()).equals(layoutWithoutProperties());
    return hasSameColumns
        ? new SchemaVersion(ref, next, ids, origin)
        : new SchemaVersion(SchemaRef.of(id() + 1), next, nextIds, cause);
  }

  /** What another schema calls a column of this version, if it has that column. */
  private Optional<String> nameIn(CollectionSchema other, ColumnIds otherIds, String column) {
    Integer id = ids.byPath().get(List.of(column));
    return other.layout().order().stream()
        .filter(name -> id != null && id.equals(otherIds.byPath().get(List.of(name))))
        .findFirst();
  }

  /** The columns that were added after an earlier version. */
  public Set<String> columnsAddedSince(SchemaVersion earlier) {
    return schema.layout().order().stream()
        .filter(column -> ids.of(List.of(column)) > earlier.ids.last())
        .collect(Collectors.toSet());
  }

  private TableLayout layoutWithoutProperties() {
    return schema.layout().withProperties(Map.of());
  }

  /** Whether it has the columns of an earlier version unchanged, and perhaps new ones. */
  public boolean continues(SchemaVersion earlier) {
    return schema.continues(earlier.schema) && ids.continues(earlier.ids);
  }

  /**
   * Refuses a reader who knows an earlier version, if one of its names is another column's in this.
   *
   * @param isRead which columns count, by their positions in that version's table
   * @throws VicinalException {@link ErrorCode#UNKNOWN_FIELD}
   */
  public void requireNamesOf(SchemaVersion earlier, IntPredicate isRead) {
    List<String> order = earlier.schema.layout().order();
    for (List<String> path : ColumnIds.paths(earlier.schema)) {
      Integer id = ids.byPath().get(path);
      if (id != null && id != earlier.ids.of(path) && isRead.test(order.indexOf(path.get(0)))) {
        throw new VicinalException(
            ErrorCode.UNKNOWN_FIELD,
            ("Cannot read column '%s': another column has its name now; ask the database for the"
                    + " collection again")
                .formatted(String.join(".", path)));
      }
    }
  }

  /** Whether an earlier version has the field of a source, but not with this column and model. */
  boolean isRedeclaredSince(SchemaVersion earlier, EmbeddingSource source) {
    Optional<String> field = nameIn(earlier.schema, earlier.ids, source.field());
    Optional<String> column = nameIn(earlier.schema, earlier.ids, source.column());
    return field.isPresent()
        && EmbeddingSource.in(earlier.schema, field.get())
            .filter(known ->
                source.hasModel(known.model()) && column.equals(Optional.of(known.column())))
            .isEmpty();
  }

  /**
   * Refuses a writer who knows an earlier version, if one of its vector fields has got another
   * source or model since. A first source counts too: until then, the model may change within a
   * version, so the writer may know another.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT}
   */
  void requireSourcesOf(SchemaVersion earlier) {
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      if (isRedeclaredSince(earlier, source)) {
        throw new VicinalException(
            ErrorCode.INVALID_ARGUMENT,
            Printable.of(
                ("Cannot write in schema %d: vector field '%s' has since come to be embedded from"
                        + " '%s' by the model '%s'; ask the database for the collection again")
                    .formatted(earlier.id(), source.field(), source.column(), source.model())));
      }
    }
  }

  /**
   * This version with the mark {@link ColumnProperties#incomplete} on each field that has got its
   * source since an earlier version, if stored texts lack its vectors. A field that already named
   * the model is not marked, because searches by text rely on it.
   *
   * @param hasRecords tells whether any record passes a filter in the earlier version
   */
  public SchemaVersion markingIncomplete(SchemaVersion earlier, Predicate<Filter> hasRecords) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    for (VectorField each : schema.vectorFields()) {
      Optional<String> field = nameIn(earlier.schema, earlier.ids, each.name());
      Optional<String> former =
          field
              .flatMap(name -> EmbeddingSource.in(earlier.schema, name))
              .map(EmbeddingSource::column);
      Optional<EmbeddingSource> source = EmbeddingSource.in(schema, each.name());
      Optional<String> column =
          source.flatMap(it -> nameIn(earlier.schema, earlier.ids, it.column()));
      if (source.isEmpty() && former.isPresent()) {
        properties.remove(ColumnProperties.incomplete(each.name()));
      } else if (column.isPresent()
          && !column.equals(former)
          && field
              .flatMap(name -> EmbeddingModel.nameIn(earlier.schema, name))
              .filter(source.get()::hasModel)
              .isEmpty()
          && field.map(name -> earlier.schema.vectorField(name).nullable()).orElse(true)
          && hasRecords.test(SourceProperties.unembedded(column.get(), field))) {
        properties.put(ColumnProperties.incomplete(each.name()), "true");
      }
    }
    return withProperties(properties);
  }

  /** This version with {@link TextDefaults} for the indexes that differ from an earlier one's. */
  public SchemaVersion withTextDefaults(SchemaVersion earlier) {
    CollectionSchema completed =
        TextDefaults.addedTo(
            schema, earlier.schema, column -> nameIn(earlier.schema, earlier.ids, column));
    return completed.equals(schema) ? this : earlier.successor(completed, ids, origin);
  }

  /** Whether it equals another; see {@link CollectionSchema#isIdenticalTo}. */
  public boolean isIdenticalTo(SchemaVersion other) {
    return equals(other) && schema.isIdenticalTo(other.schema);
  }

  /** The same version with other properties, which must fit its columns. */
  SchemaVersion withProperties(Map<String, String> properties) {
    return properties.equals(schema.layout().properties())
        ? this
        : new SchemaVersion(
            ref, schema.withLayout(schema.layout().withProperties(properties)), ids, origin);
  }

  /**
   * This version with the columns of a later one that were added since, if their names are free. It
   * keeps its own properties. The added columns bring their text indexes, so that a filter may
   * match them, but no model, which would make a search by text ambiguous.
   */
  SchemaVersion extendedTo(SchemaVersion later) {
    List<TableColumn> columns =
        later.schema.columns().stream()
            .filter(each -> later.ids.of(List.of(each.name())) > ids.last() && isFree(each.name()))
            .toList();
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    for (TableColumn column : columns) {
      for (String name : TextProperties.names(column.name())) {
        properties.compute(name, (key, own) -> later.schema.layout().properties().get(key));
      }
      if (FieldSuccession.isSuccessor(later.schema.layout().properties(), column.name())) {
        // Searches that name no field pass it over.
        properties.put(ColumnProperties.replaces(column.name()), FieldSuccession.DROPPED);
      }
    }
    if (later.continues(this)) {
      SchemaVersion whole = later.withProperties(properties);
      if (haveSameVersionedSettings(whole.schema, later.schema)) {
        return whole;
      }
    }
    CollectionSchema added = schema;
    Map<List<String>, Integer> allIds = new HashMap<>(later.ids.byPath());
    allIds.putAll(ids.byPath());
    for (TableColumn column : columns) {
      // Only a change refuses the parameters of an index that earlier releases took.
      added =
          column instanceof VectorField
              ? added.withColumns(List.of(column))
              : SchemaChange.applyAll(added, List.of(new SchemaChange.Add(column)));
    }
    return new SchemaVersion(
            new SchemaRef(id(), later.id()),
            added,
            new ColumnIds(allIds, later.ids.last()).fitting(added),
            origin)
        .withProperties(properties);
  }

  /** Compares the properties that do not change within a version. */
  private static boolean haveSameVersionedSettings(CollectionSchema one, CollectionSchema other) {
    return one.tombstoneRetention().equals(other.tombstoneRetention())
        && EmbeddingSource.allIn(one).equals(EmbeddingSource.allIn(other))
        && TextProperties.settings(one).equals(TextProperties.settings(other));
  }

  /** SQL engines ignore the case of names. */
  private boolean isFree(String name) {
    return schema.layout().order().stream().noneMatch(name::equalsIgnoreCase)
        && !schema.isSystemName(name);
  }

  /** What decides whether an expiry is valid. Earlier releases kept any property. */
  private static List<Optional<?>> expirySettings(CollectionSchema schema) {
    Map<String, String> properties = schema.layout().properties();
    Optional<String> column = Optional.ofNullable(properties.get(Expiry.COLUMN));
    return List.of(
        column,
        column.flatMap(schema::findAttribute).map(Attribute::type),
        Optional.ofNullable(properties.get(Expiry.AFTER)));
  }
}
