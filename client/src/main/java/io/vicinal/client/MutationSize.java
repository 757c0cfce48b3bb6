package io.vicinal.client;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.DenseVector;
import io.vicinal.api.Mutation;
import io.vicinal.api.VectorRecord;
import io.vicinal.api.internal.size.WireSize;

/** The bytes that a change takes in a batch, but for bitmaps and offsets. */
public final class MutationSize {

  private MutationSize() {}

  /** The bytes of a change. */
  public static long of(Mutation mutation) {
    long bytes = 1 + WireSize.VALUES.ofId(mutation.id());
    if (mutation instanceof Mutation.Upsert upsert) {
      return bytes + fields(upsert.record());
    }
    if (mutation instanceof Mutation.Replace replace) {
      return bytes
          + replace.chunks().stream().mapToLong(each -> of(new Mutation.Upsert(each))).sum();
    }
    return mutation instanceof Mutation.Partial patch ? bytes + fields(patch.changes()) : bytes;
  }

  /** The bytes of the dense vectors of a record. */
  public static long ofVectors(CollectionSchema schema) {
    return WireSize.ofVectors(schema);
  }

  private static long fields(VectorRecord record) {
    long bytes = WireSize.VALUES.ofFields(record);
    for (DenseVector vector : record.vectors().values()) {
      bytes += (long) Float.BYTES * vector.dimension();
    }
    return bytes;
  }

  /** The bytes of the value of an attribute. */
  public static long ofValue(Object value) {
    return WireSize.VALUES.ofValue(value);
  }
}
