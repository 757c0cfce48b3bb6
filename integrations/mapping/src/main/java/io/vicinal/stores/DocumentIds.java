package io.vicinal.stores;

import io.vicinal.api.Attribute;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.Projection;
import io.vicinal.api.RecordCursor;
import io.vicinal.api.RecordId;
import io.vicinal.api.ScanRequest;
import io.vicinal.api.VectorCollection;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Maps the ids of documents to primary keys.
 *
 * <p>The id of a composite key is its JSON array, such as {@code ["acme","7"]}. Any other id is a
 * <em>plain id</em>, which stands for the last key column that is not the partition key.
 */
final class DocumentIds {
  private static final int IDS_PER_SCAN = 500;

  private final VectorCollection collection;
  private final PrimaryKey key;
  private final Attribute plainColumn;

  DocumentIds(VectorCollection collection) {
    this.collection = collection;
    this.key = collection.schema().key();
    Optional<String> partitionKey = collection.schema().partitionKey();
    this.plainColumn =
        key.columns().stream()
            .filter(column -> !partitionKey.equals(Optional.of(column.name())))
            .reduce((earlier, later) -> later)
            .orElse(key.columns().get(0));
  }

  /**
   * Returns the key of a document to store. The columns complete a plain id.
   *
   * @param columns the converted values of the metadata keys that have columns
   */
  RecordId assign(String id, Map<String, Object> columns) {
    RecordId assigned = whole(id).orElseGet(() -> complete(id, columns));
    List<Object> parts = key.values(assigned);
    for (int i = 0; i < parts.size(); i++) {
      String name = key.names().get(i);
      Object stated = columns.get(name);
      if (stated != null && !assigned.equals(withPart(parts, i, stated))) {
        throw MetadataValues.refused(
            id,
            name,
            "is part of the key, and holds %s; expected %s, or another id"
                .formatted(MetadataValues.describe(stated), MetadataValues.describe(parts.get(i))));
      }
    }
    return assigned;
  }

  private RecordId withPart(List<Object> parts, int index, Object part) {
    List<Object> changed = new ArrayList<>(parts);
    changed.set(index, part);
    return key.id(changed);
  }

  private RecordId complete(String id, Map<String, Object> columns) {
    List<Object> parts = new ArrayList<>();
    for (Attribute column : key.columns()) {
      Object part = column.equals(plainColumn) ? part(id, column, id) : columns.get(column.name());
      if (part == null) {
        throw MetadataValues.refused(
            id,
            column.name(),
            "is missing, and the key needs it; add it, or give the id as a JSON array of "
                + key.names());
      }
      parts.add(part);
    }
    return key.id(parts);
  }

  /**
   * Returns the keys of these ids. It looks for plain ids in all shards, and skips those that no
   * document has.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if documents share a plain id
   */
  List<RecordId> resolve(Collection<String> ids) {
    List<RecordId> keys = new ArrayList<>();
    List<Object> plain = new ArrayList<>();
    for (String id : ids) {
      whole(id).ifPresentOrElse(keys::add, () -> plain.add(part(id, plainColumn, id)));
    }
    for (int start = 0; start < plain.size(); start += IDS_PER_SCAN) {
      keys.addAll(find(plain.subList(start, Math.min(plain.size(), start + IDS_PER_SCAN))));
    }
    return keys;
  }

  private Collection<RecordId> find(List<Object> plainIds) {
    Filter among = new Filter.In(FieldReference.of(plainColumn.name()), plainIds);
    int position = key.columns().indexOf(plainColumn);
    Map<Object, RecordId> found = new LinkedHashMap<>();
    try (RecordCursor records =
        collection.scan(ScanRequest.ALL.where(among).returning(Projection.ID_ONLY))) {
      while (records.hasNext()) {
        RecordId id = records.next().id();
        Object plainId = key.values(id).get(position);
        RecordId other = found.put(plainId, id);
        if (other != null) {
          throw new VicinalException(
              ErrorCode.INVALID_ARGUMENT,
              "Cannot use the id '%s': the documents %s and %s both have it; pass one of these"
                  .formatted(plainId, other, id));
        }
      }
    }
    return found.values();
  }

  /** Empty for a plain id, which lacks the other parts of a composite key. */
  private Optional<RecordId> whole(String id) {
    if (key.columns().size() == 1) {
      return Optional.of(key.id(List.of(part(id, plainColumn, id))));
    }
    return PlainJson.array(id).map(elements -> ofElements(id, elements));
  }

  private RecordId ofElements(String id, List<?> elements) {
    if (elements.size() != key.columns().size()) {
      throw invalid(id, "expected a JSON array of " + key.names());
    }
    List<Object> parts = new ArrayList<>();
    for (int i = 0; i < elements.size(); i++) {
      parts.add(part(id, key.columns().get(i), elements.get(i)));
    }
    return key.id(parts);
  }

  private static Object part(String id, Attribute column, @Nullable Object value) {
    String subject = "the key column '" + column.name() + "' ";
    if (value == null) {
      throw invalid(id, subject + "is null; expected a value");
    }
    return ColumnValues.toColumn(column, value, problem -> invalid(id, subject + problem));
  }

  private static VicinalException invalid(String id, String problem) {
    return new VicinalException(
        ErrorCode.INVALID_ARGUMENT, "Cannot use the id '%s': %s".formatted(id, problem));
  }
}
