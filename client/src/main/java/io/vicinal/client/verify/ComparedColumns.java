package io.vicinal.client.verify;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.EmbeddingSource;
import io.vicinal.api.Metric;
import io.vicinal.api.Printable;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.api.internal.rules.ChunkDigest;
import io.vicinal.api.internal.rules.PlaceholderProperty;
import io.vicinal.api.internal.rules.SourceProperties;
import io.vicinal.protocol.DigestJson;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Says which columns of a collection are compared with a source.
 *
 * @param fields the columns that both sides have, apart from the key
 * @param texts for each vector field that the source lacks, the compared column that it embeds. Of
 *     such a vector, only its presence is checked
 */
public record ComparedColumns(List<String> fields, SortedMap<String, String> texts)
    implements Serializable {
  private static final long serialVersionUID = 1L;

  /**
   * Chooses the columns.
   *
   * @param given the collection's columns that the source has
   * @param embedded text columns by vector field, beside those that the collection declares
   * @throws VicinalException if the source lacks the key, or an embedded column is no string or
   *     contradicts the declaration of its field
   */
  public static ComparedColumns of(
      CollectionSchema schema, Set<String> given, Map<String, String> embedded) {
    List<String> key = schema.key().names();
    if (!given.containsAll(key)) {
      throw Invalid.argument(
          "Cannot verify: the source lacks a column of the primary key %s; give it these columns"
              .formatted(key));
    }
    embedded.forEach((field, text) -> checkEmbedded(schema, field, text));
    SourceProperties.checkOption(schema, embedded);
    SortedMap<String, String> texts = new TreeMap<>();
    for (VectorField field : schema.vectorFields()) {
      Optional.ofNullable(embedded.get(field.name()))
          .or(() -> declaredText(schema, field.name()))
          .filter(text -> given.contains(text) && !given.contains(field.name()))
          .ifPresent(text -> texts.put(field.name(), text));
    }
    return new ComparedColumns(
        schema.layout().order().stream()
            .filter(name -> given.contains(name) && !key.contains(name))
            .toList(),
        texts);
  }

  private static void checkEmbedded(CollectionSchema schema, String field, String text) {
    VectorField target = schema.vectorField(field);
    if (!stringColumns(schema).contains(text)) {
      throw Invalid.argument(
          "Cannot embed '%s' into '%s'; expected one of the string columns %s"
              .formatted(Printable.of(text), target.name(), stringColumns(schema)));
    }
  }

  private static Optional<String> declaredText(CollectionSchema schema, String field) {
    return EmbeddingSource.in(schema, field)
        .map(EmbeddingSource::column)
        .or(() -> Chunking.in(schema).filter(cut -> cut.vector().equals(field)).map(Chunking::text))
        .or(() ->
            SourceProperties.lenientColumn(schema, field).filter(stringColumns(schema)::contains));
  }

  private static List<String> stringColumns(CollectionSchema schema) {
    return schema.columns().stream()
        .filter(column ->
            column instanceof Attribute attribute
                && (attribute.type() == ScalarType.STRING
                    || attribute.type() instanceof AttributeType.Text))
        .map(TableColumn::name)
        .toList();
  }

  /** The schema that the source's rows must fit. It requires no column that the source lacks. */
  public CollectionSchema sourceSchema(CollectionSchema schema) {
    List<TableColumn> lacking = uncompared(schema);
    List<TableColumn> columns = new ArrayList<>(schema.columns());
    columns.removeAll(lacking);
    if (columns.stream().noneMatch(VectorField.class::isInstance)) {
      // Every schema needs a vector field. Nulls take the least room in one of a single dimension.
      columns.add(VectorField.of(schema.vectorFields().get(0).name(), 1, Metric.DOT).asNullable());
    }
    CollectionSchema table = CollectionSchema.ofTable(columns, schema.key().names());
    Optional<String> placeholder = PlaceholderProperty.in(schema);
    if (placeholder.isPresent()) {
      table =
          table.withLayout(
              table.layout().withProperties(Map.of(PlaceholderProperty.NAME, placeholder.get())));
    }
    return schema
        .versionField()
        .filter(fields::contains)
        .map(table::withVersionField)
        .orElse(table);
  }

  /** The collection's columns that the source lacks. */
  public List<TableColumn> uncompared(CollectionSchema schema) {
    return schema.columns().stream()
        .filter(column ->
            !fields.contains(column.name()) && !schema.key().names().contains(column.name()))
        .toList();
  }

  /** The columns that the source lacks, and that a repair does not embed either. */
  List<TableColumn> unwritten(CollectionSchema schema) {
    return uncompared(schema).stream()
        .filter(column -> !texts.containsKey(column.name()))
        .filter(column -> !(ChunkDigest.isIn(schema) && column.name().equals(Chunking.DIGEST)))
        .toList();
  }

  /** The vector fields that the source lacks, and that may embed any of the compared strings. */
  List<String> vectorsOfUnknownText(CollectionSchema schema) {
    if (Collections.disjoint(fields, stringColumns(schema))) {
      return List.of();
    }
    return unwritten(schema).stream()
        .filter(column -> !(column instanceof Attribute))
        .map(TableColumn::name)
        .filter(name -> declaredText(schema, name).isEmpty())
        .toList();
  }

  /** The text that a vector field of {@link #texts} embeds in a record. */
  Optional<String> text(CollectionSchema schema, String field, VectorRecord record) {
    String column = texts.get(field);
    Object value = schema.idColumn().equals(column) ? record.id() : record.attributes().get(column);
    return Optional.ofNullable(value).map(Object::toString);
  }

  /** What is hashed of the stored records. */
  public DigestJson ofStored() {
    return new DigestJson(fields, texts, null);
  }
}
