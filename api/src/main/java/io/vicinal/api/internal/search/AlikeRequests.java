package io.vicinal.api.internal.search;

import io.vicinal.api.DenseVector;
import io.vicinal.api.SearchRequest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the requests that differ in nothing but their dense query vectors. */
public final class AlikeRequests {
  private static final DenseVector ANY = DenseVector.of();

  private AlikeRequests() {}

  /** The positions of each group's requests. A request with another kind of query is alone. */
  public static List<List<Integer>> group(List<SearchRequest> requests) {
    if (requests.size() == 1) {
      return List.of(List.of(0));
    }
    Map<Object, List<Integer>> groups = new LinkedHashMap<>();
    Object lastKey = ANY;
    List<Integer> last = new ArrayList<>();
    for (int i = 0; i < requests.size(); i++) {
      SearchRequest request = requests.get(i);
      Object key = request.query() instanceof DenseVector ? request.withQuery(ANY) : i;
      // A long filter is slow to hash, and quick to compare with itself.
      if (!key.equals(lastKey)) {
        last = groups.computeIfAbsent(key, each -> new ArrayList<>());
        lastKey = key;
      }
      last.add(i);
    }
    return List.copyOf(groups.values());
  }
}
