package io.vicinal.api.internal.rules;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingModel;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.api.VectorField;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads and validates the properties of an {@link EmbeddingSource}. Earlier releases kept any
 * property, so a stored one that is invalid declares nothing, and may stay.
 */
public final class SourceProperties {
  /** The value of {@link ColumnProperties#mode} for a lenient source. */
  public static final String LENIENT = "lenient";

  private static final String STRICT = "strict";

  private SourceProperties() {}

  /** See {@link EmbeddingSource#in}. */
  public static Optional<EmbeddingSource> read(CollectionSchema schema, String field) {
    return column(schema, field)
        .filter(any ->
            schema.findVectorField(field).filter(each -> fault(schema, each).isEmpty()).isPresent())
        .map(column ->
            new EmbeddingSource(field, column, EmbeddingModel.nameIn(schema, field).orElseThrow()));
  }

  /**
   * The sources that only fill missing vectors, as {@code embed=} declares them. They are not part
   * of a schema's version, so shards must not act on them. An invalid one lapses without an error.
   */
  public static List<EmbeddingSource> lenient(CollectionSchema schema) {
    List<EmbeddingSource> sources = new ArrayList<>();
    for (VectorField each : schema.vectorFields()) {
      String field = each.name();
      lenientColumn(schema, field)
          .filter(column -> isText(schema, column))
          .filter(column -> fitsChunking(schema, field, column))
          .flatMap(column ->
              EmbeddingModel.nameIn(schema, field)
                  .map(model -> new EmbeddingSource(field, column, model)))
          .ifPresent(sources::add);
    }
    return sources;
  }

  /**
   * Whether the field and the column are both those of the chunks, or neither is. No digest covers
   * a former field of the chunks, so each edit of a document would embed all its chunks into it.
   */
  private static boolean fitsChunking(CollectionSchema schema, String field, String column) {
    return ChunkingProperties.textOf(schema, field)
        .map(column::equals)
        .orElseGet(() -> !ChunkingProperties.isChunked(schema, column));
  }

  /** The column that a field's lenient source names, even if the source has lapsed. */
  public static Optional<String> lenientColumn(CollectionSchema schema, String field) {
    return namedColumn(schema, field).filter(any -> mode(schema, field).equals(LENIENT));
  }

  /** The strict sources, and then the lenient ones. */
  public static List<EmbeddingSource> all(CollectionSchema schema) {
    return Stream.concat(EmbeddingSource.allIn(schema).stream(), lenient(schema).stream()).toList();
  }

  /** The source of a field, in either mode. */
  public static Optional<EmbeddingSource> find(CollectionSchema schema, String field) {
    return all(schema).stream().filter(source -> source.field().equals(field)).findFirst();
  }

  /** Whether any field has a source, in either mode. */
  public static boolean hasAny(CollectionSchema schema) {
    return !EmbeddingSource.allIn(schema).isEmpty() || !lenient(schema).isEmpty();
  }

  /** The model of each field that keeps a sent vector only if the writer names that model. */
  public static Map<String, String> models(CollectionSchema schema) {
    return all(schema).stream()
        .filter(source ->
            read(schema, source.field()).isPresent()
                || FieldSuccession.isStandby(schema, source.field()))
        .collect(Collectors.toMap(EmbeddingSource::field, EmbeddingSource::model));
  }

  /**
   * Refuses a writer's option that embeds another column into a field than its source.
   *
   * @param texts the column of each vector field
   * @throws VicinalException {@link ErrorCode#INVALID_CONFIGURATION}
   */
  public static void checkOption(CollectionSchema schema, Map<String, String> texts) {
    for (EmbeddingSource source : EmbeddingSource.allIn(schema)) {
      String text = texts.getOrDefault(source.field(), source.column());
      boolean isSource =
          schema.layout().order().contains(text)
              ? text.equals(source.column())
              : text.equalsIgnoreCase(source.column());
      if (!isSource) {
        throw new VicinalException(
            ErrorCode.INVALID_CONFIGURATION,
            Printable.of(
                "Cannot embed '%s' into '%s', whose source is '%s'; leave out the embed option"
                    .formatted(text, source.field(), source.column())));
      }
    }
  }

  /**
   * The filter of the records with a text and no vector. A blank text passes it too.
   *
   * @param field empty if the schema does not have the vector field yet
   */
  public static Filter unembedded(String column, Optional<String> field) {
    Filter hasText = new Filter.Not(isNull(column));
    return field
        .<Filter>map(name -> new Filter.And(List.of(isNull(name), hasText)))
        .orElse(hasText);
  }

  private static Filter isNull(String column) {
    return new Filter.IsNull(new FieldReference(column, List.of()));
  }

  /** The schema in which no field has a source. The fields keep their models. */
  public static CollectionSchema removeAll(CollectionSchema schema) {
    Map<String, String> properties = new HashMap<>(schema.layout().properties());
    for (VectorField field : schema.vectorFields()) {
      properties.remove(ColumnProperties.source(field.name()));
      properties.remove(ColumnProperties.mode(field.name()));
    }
    return schema.withLayout(schema.layout().withProperties(properties));
  }

  /** Refuses an invalid declaration of a field, with {@link ErrorCode#INVALID_ARGUMENT}. */
  public static void check(CollectionSchema schema, VectorField field) {
    Optional<Long> unused = backfillRate(schema, field.name());
    Optional<String> fault = fault(schema, field);
    if (fault.isPresent()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          Printable.of(
              "Cannot make '%s' the source of vector field '%s' (property '%s'): %s"
                  .formatted(
                      column(schema, field.name()).orElseThrow(),
                      field.name(),
                      ColumnProperties.source(field.name()),
                      fault.get())));
    }
  }

  /** Refuses the invalid declarations that a change of a schema brings. */
  public static void checkChange(CollectionSchema before, CollectionSchema next) {
    List<Optional<String>> invalidBefore =
        before.vectorFields().stream()
            .filter(field -> fault(before, field).isPresent())
            .map(field -> column(before, field.name()))
            .toList();
    next.vectorFields().stream()
        .filter(field -> !invalidBefore.contains(column(next, field.name())))
        .forEach(field -> check(next, field));
  }

  /**
   * The limit of a field's backfill, in records per second.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} unless it is a positive number
   */
  public static Optional<Long> backfillRate(CollectionSchema schema, String field) {
    String key = ColumnProperties.backfillRate(field);
    String rate = schema.layout().properties().get(key);
    if (rate != null && !rate.matches("[1-9][0-9]{0,17}")) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          Printable.of(
              "property '%s' is '%s'; expected 1 or more records per second".formatted(key, rate)));
    }
    return Optional.ofNullable(rate).map(Long::valueOf);
  }

  private static Optional<String> fault(CollectionSchema schema, VectorField field) {
    Optional<String> column = column(schema, field.name());
    if (column.isEmpty()) {
      return Optional.empty();
    }
    if (!mode(schema, field.name()).equals(STRICT)) {
      return Optional.of(
          "the property '%s' is '%s'; expected '%s' or '%s'"
              .formatted(
                  ColumnProperties.mode(field.name()),
                  mode(schema, field.name()),
                  STRICT,
                  LENIENT));
    }
    if (!isText(schema, column.get())) {
      return Optional.of(
          "expected a string column outside the primary key, which are " + textColumns(schema));
    }
    if (!field.nullable()) {
      return Optional.of("a blank text has no vector; make the field nullable");
    }
    if (EmbeddingModel.nameIn(schema, field.name()).isEmpty()) {
      return Optional.of(
          "the field names no model; set the property '%s', or unset the source"
              .formatted(EmbeddingModel.property(field.name())));
    }
    return ChunkingProperties.textOf(schema, field.name())
        .filter(text -> !text.equals(column.get()))
        .map(text -> "the field has the chunks of '%s'; name that column".formatted(text));
  }

  private static List<String> textColumns(CollectionSchema schema) {
    return schema.attributes().stream()
        .map(Attribute::name)
        .filter(name -> isText(schema, name))
        .toList();
  }

  private static boolean isText(CollectionSchema schema, String column) {
    return schema
            .findAttribute(column)
            .filter(each ->
                each.type() == ScalarType.STRING || each.type() instanceof AttributeType.Text)
            .isPresent()
        && !schema.key().names().contains(column);
  }

  private static String mode(CollectionSchema schema, String field) {
    return schema.layout().properties().getOrDefault(ColumnProperties.mode(field), STRICT);
  }

  private static Optional<String> column(CollectionSchema schema, String field) {
    return namedColumn(schema, field).filter(any -> !mode(schema, field).equals(LENIENT));
  }

  private static Optional<String> namedColumn(CollectionSchema schema, String field) {
    return Optional.ofNullable(schema.layout().properties().get(ColumnProperties.source(field)));
  }
}
