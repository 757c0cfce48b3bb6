package io.vicinal.core.key;

import io.vicinal.api.Attribute;
import io.vicinal.api.CollectionSchema;
import io.vicinal.api.ErrorCode;
import io.vicinal.api.PrimaryKey;
import io.vicinal.api.RecordId;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.VicinalException;
import io.vicinal.api.filter.FieldReference;
import io.vicinal.api.filter.Filter;
import io.vicinal.api.filter.NamedIds;
import io.vicinal.arrow.ColumnValues;
import io.vicinal.arrow.WriteBatches;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntToLongFunction;
import java.util.stream.LongStream;
import org.apache.arrow.vector.FieldVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.jspecify.annotations.Nullable;

/**
 * The key by which {@link KeyShards} places a record. Fixed for ever: the files on disk depend on
 * it. Immutable.
 *
 * <p>It is the {@linkplain Keys key} of the record's id. With a partition key, it is that of the id
 * which the record would have if that column were its primary key. A value that makes no id (null,
 * empty, or more than 1,024 bytes of text) has the key 0.
 */
public final class ShardKeys {
  private static final long OF_NO_ID = 0;

  private final PrimaryKey primaryKey;

  /** The columns that are hashed. */
  private final PrimaryKey hashed;

  private final boolean isId;

  /** Where the partition key is among the columns of the primary key; -1 if it is not. */
  private final int position;

  private ShardKeys(PrimaryKey primaryKey, PrimaryKey hashed) {
    this.primaryKey = primaryKey;
    this.hashed = hashed;
    this.isId = hashed.equals(primaryKey);
    this.position = primaryKey.columns().indexOf(hashed.columns().get(0));
  }

  /** Those of a collection. */
  public static ShardKeys of(CollectionSchema schema) {
    // A partition key that is no attribute is the id.
    return new ShardKeys(
        schema.key(),
        schema
            .partitionKey()
            .flatMap(schema::findAttribute)
            .map(column -> new PrimaryKey(List.of(column)))
            .orElse(schema.key()));
  }

  /** Whether each is the key of its record's id. */
  public boolean areThoseOfIds() {
    return isId;
  }

  /**
   * The key of the record with that id.
   *
   * @throws VicinalException {@link ErrorCode#INVALID_ARGUMENT} if the partition key is mutable
   */
  public long key(RecordId id) {
    if (position < 0) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "the shard of id %s depends on the partition key '%s'; expected the whole record"
              .formatted(id, column().name()));
    }
    return isId ? Keys.of(id) : ofValue(primaryKey.values(id).get(position));
  }

  /** The key of a whole record. */
  public long key(VectorRecord record) {
    return position < 0 ? ofValue(record.attributes().get(column().name())) : key(record.id());
  }

  /** The key of each row of a write batch, or of a segment's chunk. */
  public IntToLongFunction in(VectorSchemaRoot batch) {
    FieldVector ids = WriteBatches.ids(batch);
    if (isId) {
      return row -> Keys.of(ids, row);
    }
    if (position >= 0) {
      // Deletes and patches have the value only in their id.
      return row -> key(Keys.id(ids, row));
    }
    FieldVector values = batch.getVector(column().name());
    return row ->
        ofValue(values.isNull(row) ? null : ColumnValues.read(column().type(), values, row));
  }

  /** The keys of all records that can pass a filter; empty where it allows any. */
  public Optional<LongStream> namedIn(Filter filter) {
    return named(filter).map(values -> values.stream().mapToLong(Keys::of));
  }

  /** Selects the whole partitions whose records can pass a filter; empty where it allows any. */
  public Optional<Filter> partitionsOf(Filter filter) {
    return named(filter)
        .map(values -> values.stream().map(id -> hashed.values(id).get(0)).toList())
        .map(values -> new Filter.In(FieldReference.of(column().name()), values));
  }

  private Optional<Set<RecordId>> named(Filter filter) {
    return new NamedIds(hashed.idType(), hashed).in(filter);
  }

  private Attribute column() {
    return hashed.columns().get(0);
  }

  private long ofValue(@Nullable Object value) {
    try {
      return value == null ? OF_NO_ID : Keys.of(hashed.id(List.of(value)));
    } catch (VicinalException emptyOrLong) {
      return OF_NO_ID;
    }
  }
}
