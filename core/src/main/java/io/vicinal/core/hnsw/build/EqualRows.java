package io.vicinal.core.hnsw.build;

import io.vicinal.core.vector.IndexVectors;
import io.vicinal.core.vector.RowPlace;
import io.vicinal.core.vector.SharedWork;
import io.vicinal.core.vector.VectorQuery;
import java.util.Arrays;
import java.util.function.IntConsumer;

/** Finds rows whose vector duplicates that of an earlier row, by sorting hashes. */
final class EqualRows {
  /** Different vectors of one hash that a row is compared with; more were made to collide. */
  private static final int MOST_COMPARED = 8;

  /** Rows that a thread takes at a time. */
  private static final int SHARE = 1024;

  private static final long MIX = 0x9E3779B97F4A7C15L;

  private EqualRows() {}

  /**
   * For each of some ascending rows the first of them with its vector, which may be itself.
   *
   * @param before called with a row before work for it and some others
   */
  static int[] firsts(IndexVectors vectors, int[] rows, SharedWork work, IntConsumer before) {
    long[] hashed = new long[rows.length];
    work.each(
        0,
        (rows.length + SHARE - 1) / SHARE,
        share -> {
          before.accept(rows[share * SHARE]);
          RowPlace place = new RowPlace();
          for (int i = share * SHARE; i < Math.min(rows.length, (share + 1) * SHARE); i++) {
            vectors.locate(rows[i], place);
            hashed[i] = ((long) hash(place, vectors.width()) << Integer.SIZE) | i;
          }
        });
    Arrays.sort(hashed);
    int[] firsts = rows.clone();
    int[] different = new int[MOST_COMPARED];
    int count = 0;
    VectorQuery query = vectors.newQuery();
    for (int i = 0; i < hashed.length; i++) {
      int index = (int) hashed[i];
      if (i > 0 && (hashed[i] >> Integer.SIZE) != (hashed[i - 1] >> Integer.SIZE)) {
        count = 0;
      }
      for (int j = 0; j < count && firsts[index] == rows[index]; j++) {
        firsts[index] =
            query.ofRow(different[j]).isEqualTo(rows[index]) ? different[j] : rows[index];
      }
      if (firsts[index] == rows[index] && count < MOST_COMPARED) {
        different[count++] = rows[index];
      }
    }
    return firsts;
  }

  private static int hash(RowPlace place, int width) {
    float[] vector = place.array();
    long hash = 0;
    for (int i = place.offset(); i < place.offset() + width; i += 2) {
      // Adding zero turns -0 into +0, which is equal.
      long pair =
          ((long) Float.floatToRawIntBits(vector[i] + 0f) << Integer.SIZE)
              + Float.floatToRawIntBits(vector[i + 1] + 0f);
      hash = (Long.rotateLeft(hash, 23) ^ pair) * MIX;
    }
    return (int) (((hash ^ (hash >>> 29)) * MIX) >>> Integer.SIZE);
  }
}
