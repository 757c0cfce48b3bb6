package io.vicinal.kafka.embed;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.error.Invalid;
import io.vicinal.formats.mapping.ColumnRoles;
import io.vicinal.kafka.consumer.Arrival;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds the texts to embed in the changes of one collection.
 *
 * <p>Messages are decoded for a {@linkplain #messageSchema schema} in which every text is an
 * attribute, also one that the collection does not store. So a text is read as any string is: in
 * every format, by any letter case or path, and left out of a patch if Debezium sent its
 * placeholder. A vector follows its text: it is computed, removed or kept with it.
 */
public final class TextFields {
  private static final Logger LOG = LoggerFactory.getLogger(TextFields.class);

  /** A text that so many records in a row lack is more likely misspelled than rare. */
  private static final int RECORDS_BEFORE_WARNING = 100;

  private final CollectionSchema schema;

  /** For each computed vector field, the column of its text. */
  private final Map<String, String> columns = new LinkedHashMap<>();

  /** The texts that the collection has no column for. */
  private final List<String> unstored = new ArrayList<>();

  /** The computed fields that the collection declares, for which a message's vector is replaced. */
  private final Set<String> declared;

  private final Set<String> unseen = new TreeSet<>();
  private long records;

  /** Refuses a text whose column is of another type. The vector fields must exist. */
  public TextFields(Map<String, String> texts, CollectionSchema schema) {
    this(texts, Set.of(), schema);
  }

  TextFields(Map<String, String> texts, Set<String> declared, CollectionSchema schema) {
    this.declared = Set.copyOf(declared);
    this.schema = schema;
    texts.forEach((vector, text) -> columns.put(vector, column(text)));
    unseen.addAll(columns.values());
  }

  private String column(String text) {
    List<TableColumn> alike =
        schema.columns().stream().filter(each -> each.name().equalsIgnoreCase(text)).toList();
    TableColumn column =
        alike.stream()
            .filter(each -> alike.size() == 1 || each.name().equals(text))
            .findFirst()
            .orElse(null);
    if (column == null) {
      if (!unstored.contains(text)) {
        unstored.add(text);
      }
      return text;
    }
    if (column instanceof Attribute attribute
        && (attribute.type() == ScalarType.STRING
            || attribute.type() instanceof AttributeType.Text)) {
      return column.name();
    }
    throw Invalid.configuration(
        "column '%s' holds no text to embed; expected a string, or a field that is not stored"
            .formatted(column.name()));
  }

  /** Whether a field of messages is a text to embed. */
  public boolean isText(String field) {
    return columns.containsValue(field);
  }

  /** The texts that the collection has no column for. */
  public List<String> unstored() {
    return List.copyOf(unstored);
  }

  /** What messages are decoded for: with all texts, and with no need of the computed vectors. */
  public CollectionSchema messageSchema() {
    CollectionSchema messages =
        withNullable(schema, columns.keySet())
            .withAttributes(
                unstored.stream().map(name -> new Attribute(name, ScalarType.STRING)).toList());
    return ColumnRoles.withTexts(
        ColumnRoles.withComputed(messages, columns.keySet()), columns.values());
  }

  /** The same schema, in which a record may lack some vectors. */
  public static CollectionSchema withNullable(CollectionSchema schema, Set<String> vectorFields) {
    List<VectorField> vectors =
        schema.vectorFields().stream()
            .map(field -> vectorFields.contains(field.name()) ? field.asNullable() : field)
            .toList();
    return new CollectionSchema(
        schema.idType(),
        vectors,
        schema.sparseFields(),
        schema.attributes(),
        schema.versionField(),
        schema.layout());
  }

  /**
   * Parts a change for the {@link #messageSchema} into one for the collection, and its texts.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_RECORD}, which names the message's place
   */
  public Unembedded split(Arrival<?> arrival, Mutation change) {
    if (columns.isEmpty() || change instanceof Mutation.Delete) {
      return new Unembedded(change, Map.of());
    }
    if (change instanceof Mutation.Partial patch) {
      return patch(arrival, patch);
    }
    VectorRecord record = ((Mutation.Upsert) change).record();
    Map<String, String> texts = texts(arrival, record, values(record));
    for (String vector : columns.keySet()) {
      if (!texts.containsKey(vector)) {
        requireNullable(arrival, vector);
      }
    }
    note(texts);
    return new Unembedded(new Mutation.Upsert(stored(record), change.condition()), texts);
  }

  /** The columns of the key may be texts, too. */
  private Map<String, Object> values(VectorRecord record) {
    Map<String, Object> values = new HashMap<>(schema.withKeyColumns(record).attributes());
    if (record.id() instanceof RecordId.Text id) {
      values.put(schema.idColumn(), id.value());
    }
    return values;
  }

  private Unembedded patch(Arrival<?> arrival, Mutation.Partial patch) {
    boolean mayInsert = patch instanceof Mutation.Merge;
    VectorRecord changes = patch.changes();
    Map<String, String> texts =
        texts(arrival, changes, mayInsert ? values(changes) : changes.attributes());
    Set<String> removed = new HashSet<>(patch.removed());
    unstored.forEach(removed::remove);
    removed.removeAll(columns.keySet());
    Set<String> changed = patch.fields();
    columns.forEach((vector, column) -> {
      if (changes.vectors().containsKey(vector) && !changed.contains(column)) {
        throw invalid(
            arrival,
            "a vector for '%s' without its source '%s'; expected that text"
                .formatted(vector, column));
      }
      if (changed.contains(column) && !texts.containsKey(vector)) {
        requireNullable(arrival, vector);
        removed.add(vector);
      } else if (mayInsert && !texts.containsKey(vector)) {
        requireNullable(arrival, vector);
      }
    });
    note(texts);
    return new Unembedded(patch.with(stored(changes), removed), texts);
  }

  /** A blank text is none: its vector would be a neighbour of every other blank one. */
  private Map<String, String> texts(
      Arrival<?> arrival, VectorRecord record, Map<String, Object> values) {
    Map<String, String> texts = new HashMap<>();
    columns.forEach((vector, column) -> {
      if (record.vectors().containsKey(vector) && !declared.contains(vector)) {
        throw invalid(
            arrival,
            ("a vector of an unknown model for '%s', which is computed from '%s'; expected"
                    + " none, or another vector field to embed into")
                .formatted(vector, column));
      }
      if (values.get(column) instanceof String text && !text.isBlank()) {
        texts.put(vector, text);
      }
    });
    return texts;
  }

  private void requireNullable(Arrival<?> arrival, String vector) {
    if (!schema.vectorField(vector).nullable()) {
      throw invalid(
          arrival,
          ("field '%s' is missing, null or blank; expected a text to embed, or the vector field"
                  + " '%s' to be created as nullable")
              .formatted(columns.get(vector), vector));
    }
  }

  private VectorRecord stored(VectorRecord record) {
    if (unstored.isEmpty() && declared.isEmpty()) {
      return record;
    }
    Map<String, Object> attributes = new LinkedHashMap<>(record.attributes());
    unstored.forEach(attributes::remove);
    Map<String, DenseVector> vectors = new HashMap<>(record.vectors());
    declared.forEach(vectors::remove);
    return new VectorRecord(record.id(), vectors, record.sparseVectors(), attributes);
  }

  private void note(Map<String, String> texts) {
    texts.keySet().forEach(vector -> unseen.remove(columns.get(vector)));
    records++;
    if (!unseen.isEmpty() && (records == 1 || records == RECORDS_BEFORE_WARNING)) {
      LOG.warn("none of {} messages had a text to embed in {}", records, unseen);
    }
  }

  private static VicinalException invalid(Arrival<?> arrival, String problem) {
    return Invalid.record(arrival.place() + ": " + problem);
  }
}
