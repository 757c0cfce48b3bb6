package io.vicinal.protocol;

import io.vicinal.api.ErrorCode;
import io.vicinal.api.VicinalException;
import io.vicinal.arrow.digest.RangeDigests;
import io.vicinal.protocol.json.Required;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Asks a scan for digests in place of records: {@code {"fields": ["title", "embedding"]}}.
 *
 * @param fields the columns whose values are hashed after the id, in this order
 * @param embedded text columns by vector field. The digest of the vectors changes where a record
 *     has the text and lacks the vector
 * @param ranges the key ranges for which the digest of each record is wanted; one digest for each
 *     range if absent
 */
public record DigestJson(
    List<String> fields, SortedMap<String, String> embedded, @Nullable List<Integer> ranges) {
  /** Refuses a JSON object without fields, a repeated column, and a range that does not exist. */
  public DigestJson {
    fields = distinct(Required.present(fields, "fields"), "fields");
    embedded =
        Collections.unmodifiableSortedMap(
            embedded == null ? new TreeMap<>() : new TreeMap<>(embedded));
    Required.elements(new ArrayList<>(embedded.values()), "embedded");
    if (ranges != null) {
      ranges = distinct(ranges, "ranges");
      ranges.forEach(DigestJson::checkRange);
    }
  }

  private static <T> List<T> distinct(List<T> values, String key) {
    List<T> elements = Required.elements(values, key);
    if (new HashSet<>(elements).size() < elements.size()) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT, "key '" + key + "' repeats an element; expected each once");
    }
    return elements;
  }

  private static void checkRange(int range) {
    if (range < 0 || range >= RangeDigests.RANGES) {
      throw new VicinalException(
          ErrorCode.INVALID_ARGUMENT,
          "key 'ranges' has " + range + "; expected 0.." + (RangeDigests.RANGES - 1));
    }
  }

  /** The same request for the digest of each record in some ranges. */
  public DigestJson ofRecordsIn(BitSet chosen) {
    return new DigestJson(fields, embedded, chosen.stream().boxed().toList());
  }
}
