package io.vicinal.spark.write.job;

import io.vicinal.api.RecordId;
import io.vicinal.core.key.Keys;
import java.io.Serializable;
import java.util.List;
import java.util.stream.LongStream;

/** Holds ids of one type, in a form that is small and that travels. Immutable. */
public final class IdList implements Serializable {
  private static final long serialVersionUID = 1L;

  private final long[] keys;

  /** Empty for integer ids, which are their keys. */
  private final String[] texts;

  private IdList(long[] keys, String[] texts) {
    this.keys = keys;
    this.texts = texts;
  }

  /** Some integer ids. */
  public static IdList of(LongStream ids) {
    return new IdList(ids.toArray(), new String[0]);
  }

  /** Some ids of either type. */
  public static IdList of(List<RecordId> ids) {
    return new IdList(
        ids.stream().mapToLong(Keys::of).toArray(),
        ids.stream()
            .filter(RecordId.Text.class::isInstance)
            .map(id -> ((RecordId.Text) id).value())
            .toArray(String[]::new));
  }

  public int size() {
    return keys.length;
  }

  /** The {@linkplain Keys key} of an id. */
  public long key(int index) {
    return keys[index];
  }

  public RecordId id(int index) {
    return texts.length == 0 ? RecordId.of(keys[index]) : RecordId.of(texts[index]);
  }
}
