package io.vicinal.kafka.documents;

import io.vicinal.api.Attribute;
import io.vicinal.api.AttributeType;
import io.vicinal.api.AttributeType.Struct;
import io.vicinal.api.Chunking;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.DocumentKey;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.ListType;
import io.vicinal.api.Mutation;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScalarType;
import io.vicinal.api.SparseVector;
import io.vicinal.api.TableColumn;
import io.vicinal.api.VectorField;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.internal.rules.ChunkingProperties;
import io.vicinal.api.internal.rules.ReplaceRules;
import io.vicinal.formats.mapping.ColumnRoles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns a message with a {@link ChunkList} into the replacement of its document. Immutable.
 *
 * <p>Messages are decoded for a {@linkplain #messageSchema schema} in which the list is an
 * attribute. So it is read as any list is: in every format, and left out of a patch if Debezium
 * sent its placeholder. A chunk gets the document's value of each column that it lacks.
 */
public final class ListedChunks {
  private static final String INDICES = "indices";
  private static final String VALUES = "values";
  private static final AttributeType DENSE = new ListType(ScalarType.FLOAT32);
  private static final AttributeType SPARSE =
      new Struct(
          List.of(
              new Struct.Field(INDICES, new ListType(ScalarType.INT32), false, Optional.empty()),
              new Struct.Field(VALUES, DENSE, false, Optional.empty())));

  private final ChunkList list;
  private final CollectionSchema chunks;
  private final Optional<Chunking> chunking;
  private final DocumentKey key;

  /** Refuses a collection that keeps no documents, or has no column for the list's texts. */
  public ListedChunks(ChunkList list, CollectionSchema chunks) {
    this.list = list;
    this.chunks = chunks;
    this.chunking = Chunking.in(chunks);
    this.key = DocumentKey.of(chunks);
    if (list.element() == ChunkList.Element.TEXT && chunking.isEmpty()) {
      throw new VicinalException(
          ErrorCode.INVALID_CONFIGURATION,
          "Cannot store the texts of '%s'; set the collection's property '%s' to their column"
              .formatted(list.field(), ChunkingProperties.TEXT));
    }
  }

  /** The columns that a whole document can have, each nullable, and the list. */
  public CollectionSchema messageSchema() {
    CollectionSchema documents = chunking.map(each -> each.documents(chunks)).orElse(chunks);
    List<String> ids = key.ofDocuments().names();
    Set<String> leftOut = new HashSet<>(List.of(list.field(), key.chunkColumn().name()));
    chunking.ifPresent(each -> leftOut.add(each.text()));
    List<TableColumn> columns = new ArrayList<>();
    for (TableColumn column : documents.columns()) {
      if (!leftOut.contains(column.name())) {
        columns.add(ids.contains(column.name()) ? column : nullable(column));
      }
    }
    columns.add(new Attribute(list.field(), AttributeType.Array.of(elementType(), false)));
    CollectionSchema table = CollectionSchema.ofTable(columns, ids);
    table = table.withLayout(table.layout().withProperties(documents.layout().properties()));
    // The objects of the list may bring any column.
    List<String> ofChunks =
        list.element() == ChunkList.Element.TEXT
            ? List.of(chunking.orElseThrow().vector())
            : table.layout().order();
    table = ColumnRoles.withTexts(ColumnRoles.withComputed(table, ofChunks), List.of(list.field()));
    return chunks.versionField().map(table::withVersionField).orElse(table);
  }

  private static TableColumn nullable(TableColumn column) {
    if (column instanceof Attribute attribute) {
      return new Attribute(attribute.name(), attribute.type());
    }
    return column instanceof VectorField field ? field.asNullable() : column;
  }

  private AttributeType elementType() {
    if (list.element() == ChunkList.Element.TEXT) {
      return ScalarType.STRING;
    }
    return new Struct(
        chunks.columns().stream()
            .filter(column -> !key.ofDocuments().names().contains(column.name()))
            .map(column -> new Struct.Field(column.name(), typeInObject(column)))
            .toList());
  }

  private static AttributeType typeInObject(TableColumn column) {
    if (column instanceof Attribute attribute) {
      return attribute.type();
    }
    return column instanceof VectorField ? DENSE : SPARSE;
  }

  /** The former names of columns also hold in the list's objects. */
  public Map<List<String>, Map<String, String>> withObjects(
      Map<List<String>, Map<String, String>> aliases) {
    Map<List<String>, Map<String, String>> all = new HashMap<>(aliases);
    aliases.forEach((path, names) ->
        all.put(Stream.concat(Stream.of(list.field()), path.stream()).toList(), names));
    all.computeIfPresent(
        List.of(),
        (top, names) -> {
          Map<String, String> others = new HashMap<>(names);
          others.remove(list.field());
          return others;
        });
    return all;
  }

  /**
   * The replacement for an upsert. A delete, and a patch without the list, stay as they are.
   *
   * @throws VicinalException if the message is at fault
   */
  public Mutation expand(Mutation change) {
    if (change instanceof Mutation.Upsert upsert) {
      return replacement(upsert.record());
    }
    if (change instanceof Mutation.Merge
        || (change instanceof Mutation.Patch patch && patch.fields().contains(list.field()))) {
      throw new VicinalException(
          ErrorCode.INVALID_RECORD,
          ("Cannot write document %s: '%s' replaces it, and the message has only some of its"
                  + " columns; expected write-mode=upsert, and from PostgreSQL a table with REPLICA"
                  + " IDENTITY FULL")
              .formatted(change.id(), list.field()));
    }
    return change;
  }

  private Mutation.Replace replacement(VectorRecord message) {
    Map<String, Object> shared = new LinkedHashMap<>(message.attributes());
    List<?> elements = (List<?>) Objects.requireNonNullElse(shared.remove(list.field()), List.of());
    VectorRecord document = message.withAttributes(shared);
    List<VectorRecord> records = new ArrayList<>();
    for (int i = 0; i < elements.size(); i++) {
      if (elements.get(i) instanceof Map<?, ?> object) {
        records.add(chunk(document, i, object));
      } else if (elements.get(i) instanceof String text && !text.isBlank()) {
        records.add(chunk(document, i, Map.of(chunking.orElseThrow().text(), text)));
      }
    }
    return records.isEmpty()
        ? new Mutation.Replace(
            key.chunk(document.id(), 0), List.of(), ReplaceRules.version(chunks, document))
        : Mutation.Replace.by(records);
  }

  private VectorRecord chunk(VectorRecord document, int position, Map<?, ?> own) {
    Map<String, DenseVector> dense = new HashMap<>(document.vectors());
    Map<String, SparseVector> sparse = new HashMap<>(document.sparseVectors());
    Map<String, Object> attributes = new LinkedHashMap<>(document.attributes());
    own.forEach((field, value) -> {
      String column = (String) field;
      if (chunks.findSparseField(column).isPresent()) {
        sparse.put(column, sparse((Map<?, ?>) value));
      } else if (chunks.findVectorField(column).isEmpty()) {
        attributes.put(column, value);
      } else if (value instanceof List<?> components && !components.isEmpty()) {
        dense.put(column, DenseVector.of(floats(components)));
      }
    });
    Object number = attributes.remove(key.chunkColumn().name());
    return new VectorRecord(id(document.id(), position, number), dense, sparse, attributes);
  }

  private RecordId id(RecordId document, int position, @Nullable Object number) {
    if (number == null) {
      return key.chunk(document, position);
    }
    List<Object> values = new ArrayList<>(key.ofDocuments().values(document));
    values.add(number);
    return chunks.key().id(values);
  }

  private static SparseVector sparse(Map<?, ?> parts) {
    List<?> indices = (List<?>) Objects.requireNonNull(parts.get(INDICES));
    return SparseVector.of(
        indices.stream().mapToInt(Integer.class::cast).toArray(),
        floats((List<?>) Objects.requireNonNull(parts.get(VALUES))));
  }

  private static float[] floats(List<?> components) {
    float[] floats = new float[components.size()];
    for (int i = 0; i < floats.length; i++) {
      floats[i] = (Float) components.get(i);
    }
    return floats;
  }
}
