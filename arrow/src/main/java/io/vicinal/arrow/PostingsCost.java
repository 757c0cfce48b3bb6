package io.vicinal.arrow;

import io.vicinal.api.CollectionSchema;
import io.vicinal.api.SparseField;
import io.vicinal.api.internal.request.RequestMeter;
import java.util.BitSet;
import org.apache.arrow.vector.IntVector;
import org.apache.arrow.vector.VectorSchemaRoot;
import org.apache.arrow.vector.complex.ListVector;
import org.apache.arrow.vector.complex.StructVector;

/**
 * Charges a write for the heap that its sparse vectors take once they are indexed. With indices
 * that are all different that is eleven times their size in the batch, and a write that is logged
 * cannot be refused any more.
 */
final class PostingsCost {
  /** Of a list of a growing segment, beside its postings. */
  private static final long LIST_BYTES = 80;

  /** Eight bytes, in an array of which up to half is free. */
  private static final long POSTING_BYTES = 16;

  private PostingsCost() {}

  /** Charges the current request for a write batch, which need not be valid. */
  static void charge(CollectionSchema collection, VectorSchemaRoot batch) {
    RequestMeter meter = RequestMeter.current();
    if (meter.equals(RequestMeter.none())) {
      return;
    }
    for (SparseField field : collection.sparseFields()) {
      StructVector vectors = (StructVector) batch.getVector(field.name());
      ListVector lists = (ListVector) vectors.getChild(ArrowSchemas.INDICES);
      IntVector indices = (IntVector) lists.getDataVector();
      meter.take(POSTING_BYTES * indices.getValueCount());
      meter.take(LIST_BYTES * distinct(indices));
    }
  }

  /** By their hashes, with eight bits for each: collisions hide about 6 % at most. */
  private static int distinct(IntVector indices) {
    int count = indices.getValueCount();
    long bits = Math.min(Integer.MAX_VALUE, (long) Byte.SIZE * count);
    BitSet seen = new BitSet((int) bits);
    for (int i = 0; i < count; i++) {
      long hash = IntVector.get(indices.getDataBuffer(), i) * 0x9e3779b97f4a7c15L;
      hash = (hash ^ (hash >>> 32)) * 0x9e3779b97f4a7c15L;
      seen.set((int) (((hash >>> 32) * bits) >>> 32));
    }
    return seen.cardinality();
  }
}
