package io.vicinal.arrow.digest;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.IdType;
import io.vicinal.api.RecordId;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.WriteBatches;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.SortedMap;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/** Hashes chosen columns of a batch of records, until the batch changes. For one thread. */
public final class HashedBatch {
  private final IdType idType;
  private final FieldVector ids;
  private final @Nullable FieldVector versions;
  private final ColumnHash key;
  private final ColumnHash attributes;
  private final ColumnHash vectors;

  /**
   * Binds to a batch that has the ids, the chosen columns and any version field of a schema.
   *
   * @param fields the columns whose values count, in this order
   * @param embedded text columns by vector field. The digest of the vectors changes where a record
   *     has the text and lacks the vector
   */
  public HashedBatch(
      CollectionSchema schema,
      List<String> fields,
      SortedMap<String, String> embedded,
      VectorSchemaRoot batch) {
    this.idType = schema.idType();
    this.ids = batch.getVector(schema.idColumn());
    this.versions = schema.versionField().map(batch::getVector).orElse(null);
    this.key = ColumnHash.of(ids);
    List<ColumnHash> ofAttributes = new ArrayList<>(List.of(key));
    List<ColumnHash> ofVectors = new ArrayList<>();
    for (String name : fields) {
      FieldVector column = batch.getVector(name);
      if (schema.findVectorField(name).isPresent()) {
        ofVectors.add(ColumnHash.ofVectors(schema.vectorField(name), column));
      } else if (schema.findSparseField(name).isPresent()) {
        ofVectors.add(ColumnHash.of(column));
      } else {
        ofAttributes.add(ColumnHash.of(column));
      }
    }
    embedded.forEach((field, text) ->
        ofVectors.add(ColumnHash.ofMismatch(batch.getVector(field), batch.getVector(text))));
    this.attributes = ColumnHash.chain(ofAttributes);
    this.vectors = ColumnHash.chain(ofVectors);
  }

  public int rows() {
    return ids.getValueCount();
  }

  public RecordId id(int row) {
    return ColumnValues.readId(idType, ids, row);
  }

  /** The key range of a row, which the leading bits of its id's hash select. */
  public int range(int row) {
    return (int) (key.hash(row, 0) >>> (Long.SIZE - RangeDigests.RANGE_BITS));
  }

  public RecordHash hash(int row) {
    return new RecordHash(
        attributes.hash(row, 0),
        vectors.hash(row, 0),
        versions == null ? OptionalLong.empty() : WriteBatches.version(versions, row));
  }
}
